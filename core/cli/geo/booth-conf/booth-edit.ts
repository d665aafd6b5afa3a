/** Runs the commands that edit booth.conf: `geo booth ticket add|update|remove`, `enable-authfile[-clean]`. */
import {
  authFileIn,
  cleanEnableAuthFile,
  enableAuthFile,
} from '../../../ring/config/edit/authfile.ts';
import { addTicket, removeTicket, updateTicket } from '../../../ring/config/edit/ticket.ts';
import { warning, type Problem } from '../../../base/problem.ts';
import { readAuthFile, readConfigBytes } from '../../../client/here/config-file.ts';
import { loadKey } from '../../../ring/wire/authentication.ts';
import { readPairs } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { boothPlace } from '../../terminal/booth-place.ts';
import { changeConfig } from './edit-config.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { ringWords, tell, type Terminal, tellErrors, tellReload } from '../../terminal/terminal.ts';

/** Adds a ticket with its options. */
export async function ticketAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [name, ...rest] = call.words;
  if (name === undefined) return misusedBecause(call, terminal, 'missing ticket');
  const options = readPairs(rest);
  if (!options.ok) return misused(call, terminal, options.error);
  const exit = await changeConfig(call, terminal, (file) =>
    addTicket(file, { name, options: options.value }, call.flags.has('--force')),
  );
  return withReload(exit, call, terminal);
}

/** Changes options of a ticket. */
export async function ticketUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [name, ...rest] = call.words;
  if (name === undefined || rest.length === 0)
    return misusedBecause(call, terminal, 'name a ticket, and at least one option');
  const options = readPairs(rest);
  if (!options.ok) return misused(call, terminal, options.error);
  const exit = await changeConfig(call, terminal, (file) =>
    updateTicket(file, { name, options: options.value }, call.flags.has('--force')),
  );
  return withActivation(exit, call, terminal);
}

export function withActivation(exit: ExitCode, call: Call, terminal: Terminal): ExitCode {
  const next = `all members use the change after "geo booth sync --activate${ringWords(call.flags)}"`;
  if (exit === exitCode.success && isInUse(call)) tell(terminal, 'info', next);
  return exit;
}

const isInUse = ({ flags }: Call): boolean => !flags.has('--dry-run') && !flags.has('--booth-conf');

/** Tells the operator to reload, if a daemon may use the changed file. */
function withReload(exit: ExitCode, call: Call, terminal: Terminal): ExitCode {
  if (exit === exitCode.success && isInUse(call)) tellReload(call, terminal);
  return exit;
}

/** Removes one ticket. */
export async function ticketRemove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [name, surplus] = call.words;
  if (name === undefined || surplus !== undefined) {
    return misusedBecause(call, terminal, 'name one ticket');
  }
  const exit = await changeConfig(call, terminal, (file) => removeTicket(file, name));
  return withReload(exit, call, terminal);
}

/** Sets `enable-authfile = yes`, then warns if the key cannot be used. */
export async function authFileEnable(call: Call, terminal: Terminal): Promise<ExitCode> {
  const exit = await changeConfig(call, terminal, enableAuthFile);
  if (exit === exitCode.success) tellErrors(terminal, await keyFindings(call));
  return exit;
}

export const authFileClean = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  changeConfig(call, terminal, cleanEnableAuthFile);

/** `enable-authfile` has no effect without a valid key. */
async function keyFindings(call: Call): Promise<readonly Problem[]> {
  const place = boothPlace(call);
  if (!place.ok) return [];
  const path = place.value.configPath;
  const read = readConfigBytes(path);
  const authFile = read.ok ? authFileIn(read.value, path) : null;
  if (authFile === null) {
    const message =
      'enable-authfile has no effect, because the configuration names no key: add authfile = FILE';
    return [warning('booth-authfile-not-used', message, { file: path })];
  }
  const bytes = await readAuthFile(authFile);
  const key = bytes.ok ? loadKey(bytes.value, authFile) : bytes;
  return key.ok ? [] : [{ ...key.error, severity: 'warning' }];
}
