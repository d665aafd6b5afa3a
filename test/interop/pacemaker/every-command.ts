// Every command of geo's table on a live cluster, in one process there: a start of geo for each would take minutes.
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { changesCib } from '../../../core/cli/terminal/command.ts';
import { geo as geoTable } from '../../../site/geo-with-kinds.ts';
import { unsupportedCommands } from '../../../core/cli/geo/other-tools/unsupported-commands.ts';
import { accountLines } from '../../core/cli/geo/command/account-lines.ts';
import type { Host } from '../../lab/host.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

export interface Said {
  readonly line: string;
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

const program = `
import { readFileSync } from 'node:fs';
import { geoProgram } from '../../../site/geo-with-kinds.ts';
void (async () => {
  for (const line of JSON.parse(readFileSync(0, 'utf8'))) {
    const said = { line, code: 0, out: '', err: '' };
    const streams = { out: (part) => void (said.out += part), err: (part) => void (said.err += part) };
    const terminal = { ...streams, isWatched: false, isOutWatched: false };
    said.code = await geoProgram(line.split(' '), terminal);
    console.log(JSON.stringify(said));
  }
})();`;

const programOf = (host: Host): string => join(host.folder, 'every-command.cjs');

/** Runs lines behind `geo` there, one after the other; the host was prepared. */
export async function sayAll(host: Host, lines: readonly string[]): Promise<readonly Said[]> {
  const options = { input: JSON.stringify(lines), timeoutMs: 500_000 };
  const { stdout, stderr } = await host.exec(process.execPath, [programOf(host)], options);
  if (stderr !== '') throw new Error(stderr);
  return stdout
    .trimEnd()
    .split('\n')
    .map((text) => JSON.parse(text) as Said);
}

/** Resolves with the configuration that `accountLines` are about, in a file; nothing in it is started. */
export async function prepare(host: Host): Promise<string> {
  await bundleProgram(program, import.meta.dirname, programOf(host));
  const base = readFileSync(join(import.meta.dirname, '../../core/cli/geo/pcs/base.xml'), 'utf8');
  const still = '<nvpair id="still" name="maintenance-mode" value="true"/>';
  const path = join(host.folder, 'base.xml');
  await writeFile(path, base.replace('</cluster_property_set>', `${still}$&`));
  return path;
}

/** Each with what it changes, as `changesOf` has it. */
export const changingLines = accountLines.map(([line, ...changes]) => ({
  line: `${line} --output-format json`,
  changes,
}));

interface Account {
  readonly changes: readonly Readonly<Record<'kind' | 'name' | 'state', string>>[];
}

export const changesOf = ({ out }: Said): readonly string[] =>
  (JSON.parse(out) as Account).changes.map(({ kind, name, state }) => `${kind} ${name} ${state}`);

/** What follows the words of those that cannot stand alone. */
const behind: Readonly<Record<string, string>> = {
  'constraint ref': ' b',
  'resource describe': ' ocf:pacemaker:Dummy',
  'stonith describe': ' fence_lab',
  'resource debug-monitor': ' b',
};

/** Of the ring and of trust between hosts: tried where there is one; one of them serves until it is stopped. */
const ofRing =
  /^(?:booth|host|token|status|check|doctor|report|completion|metrics|ui|postgres|drbd|apply|diff|export|simulate ring)(?: |$)/;

/** All that change nothing. */
export const otherLines = geoTable.commands
  .filter((command) => !command.name.split('|').some((name) => ofRing.test(name)))
  .filter((command) => !changesCib(command))
  .map(({ name }) => name.split('|')[0] ?? '')
  .map((words) => ({
    line: `${words}${behind[words] ?? ''}`,
    isOffered: !words.startsWith('resource debug-'),
  }))
  .concat(unsupportedCommands.name.split('|').map((line) => ({ line, isOffered: false })));
