/** The program geobooth-postgres, which is the agent `ocf:geobooth:postgres` and its keeper. */
import { OCF } from '../../core/cluster/transition/operation.ts';
import { killAll } from '../io/kill/kill-all.ts';
import { type Action, FailedPrimary, demote, monitor, promote, start, stop } from './actions.ts';
import { KEEP } from './keeper-process.ts';
import { lostProcesses } from './lost-server.ts';
import { InvalidParameter, placeOf, readNote, resourceOf } from './resource.ts';

const DEFAULT_LIMIT_MS = 20_000;

const actions = new Map<string, Action>([
  ['start', start],
  ['promote', promote],
  ['demote', demote],
  ['stop', stop],
  ['monitor', monitor],
  ['validate-all', () => Promise.resolve(OCF.success)],
  [KEEP, async (resource) => (await import('./keeper.ts')).runKeeper(resource)],
]);

function fail(code: number, reason: string): number {
  process.stderr.write(`${process.env['OCF_EXIT_REASON_PREFIX'] ?? 'ocf-exit-reason:'}${reason}\n`);
  return code;
}

async function main(name: string): Promise<number> {
  const action = actions.get(name);
  if (action === undefined) return OCF.unimplemented;
  try {
    const place = placeOf(process.env);
    const lost = lostProcesses(place);
    if (name === 'stop' || name === 'demote') killAll(() => [...lost, ...lostProcesses(place)]);
    // A standby that the keeper restarts removes its lock file just before it exits.
    else if (lost.length > 0 && readNote(place, 'phase') !== 'restarting')
      return fail(OCF.generic, `the server still runs, but ${place.pgdata}/postmaster.pid is gone`);
    const resource = resourceOf(process.env);
    const limitMs = Number(process.env['OCF_RESKEY_CRM_meta_timeout']) || DEFAULT_LIMIT_MS;
    if (resource !== null) return await action(resource, limitMs);
    // Pacemaker also probes the nodes that do not have the database.
    if (name === 'stop' || name === 'monitor')
      return name === 'stop' ? OCF.success : OCF.notRunning;
    return fail(
      OCF.notInstalled,
      `the data directory ${process.env['OCF_RESKEY_pgdata'] ?? ''} does not exist`,
    );
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    if (thrown instanceof InvalidParameter) return fail(OCF.notConfigured, reason);
    return fail(thrown instanceof FailedPrimary ? OCF.failedPromoted : OCF.generic, reason);
  }
}

void main(process.argv[2] ?? '').then((code) => process.exit(code));
