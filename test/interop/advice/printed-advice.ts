// Reads the commands that `geo status` and `geo doctor` print, as an operator would copy them from the screen.

export interface PrintedStep {
  /** As printed. `there` is the member that the problem is about; null: the text names no host. */
  readonly host: string | null;
  readonly command: string;
}

const PROGRAMS = 'geo|pcs|crm_ticket|booth-keygen|chronyc|chmod|df|kill|ping|poweroff|rm|sudo';
const STEP = new RegExp(`^(?:(.*?)(?:: |→ ))??((?:${PROGRAMS}) .*)$`);
const BEGINS_STEP = new RegExp(
  `^(?:→ |(?:or, instead of the move, )?on (?:any member|this host|\\S+): |(?:${PROGRAMS}) )`,
);

/** Splits an output into its entries, each of which begins with a line that has exactly this indentation. */
export const entriesOf = (output: string, indent: number): string[] =>
  output
    .replaceAll(/ \\\n */g, ' ')
    .split(new RegExp(`\\n(?= {0,${indent}}\\S)`))
    .filter((entry) => entry.search(/\S/) === indent);

/** A command ends with its line, so one that is folded without a backslash is cut off, as it would be in a shell. */
export function stepsIn(entry: string): PrintedStep[] {
  const clauses: string[] = [];
  let text = '';
  for (const line of entry.split('\n').map((one) => one.trim())) {
    if (BEGINS_STEP.test(line) && !text.endsWith(':') && !/^geo /.test(line)) text = '';
    const parts = `${text} ${line}`.trim().split(/;(?: |$)/);
    text = STEP.test(parts.at(-1) ?? '') ? '' : (parts.pop() ?? '');
    clauses.push(...parts);
  }
  const quoted = [...entry.matchAll(/"(ping [^"\n]*)"/g)].map(([, command = '']) => command);
  return [...clauses, ...quoted].flatMap((clause) => {
    const [, lead = '', command] = STEP.exec(clause) ?? [];
    const named =
      /\bon (any member|this host|\S+)$|\b(?:run|undo it) (there)$|\b(?:at|on) ((?:a|the) (?:member|host|copy|holder|primary))\b/.exec(
        lead,
      );
    const host = named?.slice(1).find(Boolean) ?? null;
    return command === undefined ? [] : { host, command };
  });
}
