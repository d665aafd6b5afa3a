// Reads the table of docs/security.md that says who can do what.
import { readFileSync } from 'node:fs';

export interface RightsRow {
  readonly what: string;
  /** Routes such as `GET /ring`, and requests on the ring's port such as `grant`. */
  readonly requests: readonly string[];
  readonly allowed: readonly string[];
}

const cellsOf = (line: string) =>
  line
    .split('|')
    .slice(1, -1)
    .map((cell) => cell.trim());

export function rightsTable(): { parties: readonly string[]; rows: readonly RightsRow[] } {
  const [, section = ''] = readFileSync('docs/security.md', 'utf8').split('## Who can do what');
  const [head = [], , ...body] = (/^\|.*Requests \|(?:\n\|.*)*/m.exec(section)?.[0] ?? '')
    .split('\n')
    .map(cellsOf);
  const parties = head.slice(1, -1).map((cell) => cell.replaceAll(/[*`]/g, ''));
  const rows = body.map(([what = '', ...cells]) => ({
    what,
    requests: [...(cells.at(-1) ?? '').matchAll(/`([^`]+)`/g)].map(([, request = '']) => request),
    allowed: parties.filter((_, index) => cells[index] === 'yes'),
  }));
  return { parties, rows };
}

/** The table writes `T` for a ticket, and other parameters in capitals. */
export const routeName = (method: string, url: string): string =>
  `${method} ${url.replace(':ticket', 'T').replaceAll(/:(\w+)/g, (_, name: string) => name.toUpperCase())}`;
