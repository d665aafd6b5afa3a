/** Fits texts into a terminal of 80 columns. */

const COLUMNS = 80;

/** Wraps the last line of the text between words, before `end` if possible, and indents the rest of it. */
export function folded(text: string, indent: number, end = ''): string {
  const lines = text.split('\n');
  const last = lines.pop() ?? '';
  let rest = last;
  while (rest.length > COLUMNS) {
    const cut = outsideQuotes(rest, rest.lastIndexOf(' ', COLUMNS - end.length), indent);
    if (cut <= indent) break;
    lines.push(`${rest.slice(0, cut).trimEnd()}${end}`);
    rest = `${' '.repeat(indent)}${rest.slice(cut + 1)}`;
  }
  return [...lines, rest].join('\n');
}

/** Messages quote commands, and one that is on two lines cannot be copied. One that is too long for any line is cut. */
function outsideQuotes(line: string, cut: number, indent: number): number {
  const opening = /(?<= )"[^"]*$/.exec(line.slice(0, cut))?.index ?? 0;
  return opening - 1 > indent ? opening - 1 : cut;
}

/** The same for a command, which still works when it is copied. */
export const foldedCommand = (text: string, indent: number): string => folded(text, indent, ' \\');
