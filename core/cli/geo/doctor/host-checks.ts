/** Checks this host for `geo doctor`: state directory, disk, journal, history, guard, watchdog, event targets. */
import { X509Certificate } from 'node:crypto';
import { accessSync, constants, statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import type { MemberRole } from '../../../base/role.ts';
import type { LocalConfig, RingConfig } from '../../../ring/config/model.ts';
import { errnoCode, errnoText } from '../../../host/errno.ts';
import { readGuardTrouble } from '../../../client/here/status-files.ts';
import { watchdogDoubts } from '../../../client/here/watchdog-doubts.ts';
import { identityPath } from '../../../daemon/http/load-certificate.ts';
import { readHistory } from '../../../daemon/history/read-history.ts';
import type { ReadJournal } from '../../../daemon/journal/journal-format.ts';
import { isFromEarlierBoot, NOT_SINCE_BOOT, readJournalFile } from '../cib-access/stored-state.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { nodeFiles } from '../../../host/node-files.ts';
import { bad, good, ofProblem, type Diagnosis } from '../../../base/diagnosis.ts';
import { statePath } from '../../../host/state-files.ts';
import { readText } from '../../../host/owned-files.ts';

/** The checks that need no other member. */
export function hostChecks(
  stateDir: string,
  role: MemberRole | null,
  local: Pick<LocalConfig, 'cluster' | 'watchdog' | 'selfFence'>,
  tickets: RingConfig['tickets'],
): readonly Diagnosis[] {
  const isEmbedded = role !== 'arbitrator' && local.cluster === 'embedded';
  const state = stateCheck(stateDir);
  return [
    state,
    diskCheck(state.severity === 'good' ? stateDir : existingAbove(stateDir)),
    journalCheck(statePath(stateDir, 'journal')),
    ...certificateCheck(identityPath(stateDir)),
    ...(isEmbedded ? [guardCheck(stateDir), lastResortCheck(local, tickets)] : []),
  ];
}

function stateCheck(stateDir: string): Diagnosis {
  try {
    const { mode } = statSync(stateDir);
    accessSync(stateDir, constants.W_OK);
    if ((mode & 0o077) === 0)
      return good('state', `${stateDir} exists, and only its owner can open it`);
    const message = `other users can open ${stateDir}`;
    return bad('state', 'warning', message, `chmod 700 ${stateDir}`);
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') {
      return bad('state', 'notice', `${stateDir} does not exist: no daemon has run here yet`);
    }
    return bad('state', 'error', `${stateDir}: ${errnoText(thrown)}`);
  }
}

function existingAbove(path: string): string {
  try {
    statSync(path);
    return path;
  } catch {
    return path === dirname(path) ? path : existingAbove(dirname(path));
  }
}

const MIB = 1 << 20;
/** A member that cannot write its journal does not vote. */
const ROOM_MIB = { error: 16, warning: 256 } as const;

function diskCheck(folder: string): Diagnosis {
  const { bavail, bsize, files, ffree } = statfsSync(folder);
  const freeMib = Math.floor((bavail * bsize) / MIB);
  const message = `${String(freeMib)} MiB free at ${folder}`;
  if (files > 0 && ffree < 100)
    return bad('disk', 'error', `only ${String(ffree)} inodes free at ${folder}`);
  if (freeMib >= ROOM_MIB.warning) return good('disk', message);
  const severity = freeMib < ROOM_MIB.error ? 'error' : 'warning';
  return bad(
    'disk',
    severity,
    `${message}: a member with a full disk does not vote`,
    'free disk space',
  );
}

function journalCheck(path: string): Diagnosis {
  let journal: ReadJournal;
  try {
    journal = readJournalFile(path);
  } catch (thrown) {
    if (errnoCode(thrown) === 'ENOENT') return bad('journal', 'notice', 'there is no journal yet');
    return bad('journal', 'error', `${path}: ${errnoText(thrown)}`);
  }
  const { end } = journal;
  // A record that is being written looks like a torn one, so "torn" is no error.
  if (end.kind === 'whole' || end.kind === 'torn') {
    return good('journal', `${path} is intact`);
  }
  const what =
    end.kind === 'corrupt' ? `damaged at byte ${String(end.atByte)}` : 'from a newer release';
  const message = `${path} is ${what}; at its next start the daemon keeps a copy, begins a new journal, and does not vote for a while`;
  return bad('journal', 'error', message, 'geo booth restart');
}

/** geo compares the certificate itself, so only other clients notice that it has expired. */
export function certificateCheck(path: string): readonly Diagnosis[] {
  let endEpochMs: number;
  let address: string;
  try {
    const { validTo, subjectAltName = '' } = new X509Certificate(readText(path));
    endEpochMs = Date.parse(validTo);
    [, address = 'ADDRESS-OF-THIS-HOST'] = /IP Address:([^,\s]+)/.exec(subjectAltName) ?? [];
  } catch {
    // The daemon tells of a certificate that it cannot use.
    return [];
  }
  if (endEpochMs > Date.now()) return [];
  const message = `the HTTPS certificate of this host expired at ${localTimeText(endEpochMs)}: curl and load balancers may refuse it; geo still accepts it; create a new one, then run on each other member, with a token of this host from "geo token create --right administer": geo host auth ${address}`;
  const remedy = `rm ${path} && geo booth restart`;
  return [bad('certificate', 'warning', message, remedy)];
}

/** The daemon also logs a damaged history, but only when it starts. */
export async function historyCheck(stateDir: string): Promise<Diagnosis> {
  const whole = await readHistory(nodeFiles, stateDir);
  if (!whole.ok) return ofProblem('history', whole.error);
  const [fault, ...more] = whole.value.faults;
  if (fault === undefined) return good('history', `the history in ${stateDir} is intact`);
  const others = more.length === 0 ? '' : ` (and ${String(more.length)} more)`;
  const remedy = 'compare with the other members: geo history --node NODE';
  return bad('history', 'warning', `${ofProblem('history', fault).message}${others}`, remedy);
}

function guardCheck(stateDir: string): Diagnosis {
  if (isFromEarlierBoot(stateDir))
    return bad('guard', 'notice', `no guard runs: ${NOT_SINCE_BOOT}`);
  const trouble = readGuardTrouble(stateDir);
  return trouble === null
    ? good('guard', 'the guard, which stops resources if the daemon hangs, has no known problem')
    : bad('guard', 'error', `the guard does not work: ${trouble}`);
}

function lastResortCheck(
  { watchdog, selfFence }: Pick<LocalConfig, 'watchdog' | 'selfFence'>,
  tickets: RingConfig['tickets'],
): Diagnosis {
  const path = watchdog ?? selfFence?.[0] ?? null;
  if (path === null) {
    const message =
      'if a resource fails to stop when a lease expires, nothing resets this host to end it';
    const remedy = 'set watchdog or self-fence in NAME.local.conf';
    return bad('watchdog', 'notice', message, remedy);
  }
  try {
    // Only checks the access rights, because opening a watchdog would arm it.
    accessSync(path, watchdog === null ? constants.X_OK : constants.W_OK);
    const [doubt] = watchdogDoubts({ watchdog }, tickets);
    return doubt === undefined
      ? good('watchdog', `${path} can be used`)
      : ofProblem('watchdog', doubt);
  } catch (thrown) {
    return bad('watchdog', 'error', `${path} cannot be used: ${errnoText(thrown)}`);
  }
}
