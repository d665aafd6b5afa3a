/** Decides whether a standby is ready and whether a restart could help, and finds what the operator should know. */
import { differingSettings, haveSameRules } from '../documents/notes.ts';
import { namesIn } from '../../../../core/ring/report/named-state.ts';
import { actionTable } from './actions.ts';
import { STALLED_MS } from './commit-wait.ts';
import type { Data, RunningServer } from './facts.ts';
import { findRepair, newCopyCommand } from './repair.ts';
import { isAsynchronous } from './nearby.ts';
import { lastedMs, type FollowerRound, type KeeperRound } from './round.ts';
import { isResting } from './standby.ts';
import { findVolumeFaultsOfStandby } from './volumes.ts';
import { stillMs } from './wal-history.ts';

/** A server that ignores connections for this long on a working disk is restarted. */
const HUNG_MS = 30_000;
/** Most failures of actions end with the next attempt. */
const PERSISTENT_MS = 5000;

/** Why the cluster has to restart the resource; null: that would not help. */
export function failureOfServer(round: KeeperRound, isPromoting: boolean): string | null {
  const { server, memory, intent, needsHigherLimits } = round;
  if (memory.running.main !== undefined) return null;
  if (server === null)
    return (memory.expectsServer && !needsHigherLimits) || (intent === 'primary' && !isPromoting)
      ? 'the server has ended'
      : null;
  if (!isPromoting && server.role !== intent)
    return 'the server was started or promoted without geobooth';
  return isHung(round, server) ? 'the server does not answer' : null;
}

const isHung = (round: KeeperRound, { login }: RunningServer): boolean =>
  login?.kind === 'silent' &&
  round.diskSilentMs === 0 &&
  stillMs(round.memory.history, round.nowMs) > 0 &&
  lastedMs(round, 'hung') >= HUNG_MS;

/** Whatever the keeper cannot do or cannot see. */
export function findTroubles(round: KeeperRound): void {
  const { server, inspection, obstacles, warnings, setup } = round;
  const { configError = null, pendingRestart = [] } = inspection ?? {};
  findFailedStandby(round);
  if (configError !== null)
    obstacles.push({
      code: 'database-misconfigured',
      message: `the configuration of PostgreSQL does not load: ${configError}`,
    });
  const login = server?.login;
  if (login?.kind === 'refused')
    obstacles.push({
      code: 'keeper-locked-out',
      message: `the keeper cannot log in: ${login.why}; pg_hba.conf must let the owner of the server in over the local socket, with the method peer`,
    });
  if (login?.kind === 'silent' && login.forMs >= STALLED_MS)
    obstacles.push({
      code: 'keeper-locked-out',
      message: `the server accepts no new connection: ${login.why}`,
    });
  if (server?.session?.isCommitSafe === false && !isAsynchronous(setup))
    warnings.push({
      code: 'database-misconfigured',
      message:
        'synchronous_commit is neither on nor remote_apply, so no standby of this server can be current',
    });
  if (pendingRestart.length > 0)
    warnings.push({
      code: 'restart-pending',
      message: `the server needs a restart for: ${pendingRestart.join(', ')}`,
      next: `geo postgres restart ${setup.ticket}`,
    });
  findFailingActions(round);
}

/** The cluster learns of the failure only with its next monitor. */
function findFailedStandby({ memory: { failure }, intent, obstacles }: KeeperRound): void {
  if (failure !== null && intent === 'standby')
    obstacles.push({ code: 'keeper-failing', message: `the standby has failed: ${failure}` });
}

function findFailingActions(round: KeeperRound): void {
  const { memory, warnings, obstacles, inspectionFailure = null } = round;
  if (inspectionFailure !== null)
    obstacles.push({
      code: 'keeper-failing',
      message: `the keeper cannot inspect the server: ${inspectionFailure}`,
    });
  for (const kind of namesIn(memory.failures)) {
    const failure = memory.failures[kind];
    // A promotion reads the archive only once.
    if (
      failure !== undefined &&
      (failure.lastMs - failure.firstMs >= PERSISTENT_MS || kind === 'find-timeline')
    )
      warnings.push({
        code: 'keeper-failing',
        message: `the keeper cannot ${actionTable[kind][1]}: ${failure.why}`,
      });
  }
}

export function findTroublesOfPrimary({ inspection, ring, warnings, setup }: KeeperRound): void {
  const unsynced = isAsynchronous(setup) ? [] : (inspection?.unsynced ?? []);
  if (unsynced.length > 0)
    warnings.push({
      code: 'commits-unsynced',
      message: `synchronous_commit is lowered for ${unsynced.join(', ')}, so a failover can lose those commits`,
    });
  if (inspection?.configuration?.settings['default_transaction_read_only'] === 'on')
    warnings.push({
      code: 'database-misconfigured',
      message: 'default_transaction_read_only is on, so clients cannot write',
    });
  if (inspection?.hasUnlogged === true)
    warnings.push({
      code: 'lost-in-move',
      message: 'a move or a failover empties the unlogged tables',
    });
  if (ring?.takesFloor === false && !ring.isProvisional)
    warnings.push({
      code: 'floor-unsupported',
      message:
        'the ring cannot recognise a site that returns with old data until all members run geobooth 0.4.0 or later',
    });
}

export function findTroublesOfStandby(round: FollowerRound, data: Data): void {
  const [{ server, obstacles }, { followProblem }] = [round, round.state];
  if (followProblem?.kind === 'ahead')
    obstacles.push({
      code: 'data-ahead',
      message: `${followProblem.why}; save what you need from it, and then run there: ${newCopyCommand(round)}`,
    });
  if (followProblem?.kind === 'unusable')
    obstacles.push({
      code: 'copy-unusable',
      message: followProblem.why,
      next: newCopyCommand(round),
    });
  findRepair(round);
  findVolumeFaultsOfStandby(round);
  // A standby that streams can be promoted, although it may not open until a large transaction has ended.
  if (server === null ? !isResting(round, data) : !server.isOpen && !server.isStreaming)
    obstacles.push({ code: 'database-starting', message: 'the server is starting' });
  else if (
    server?.isOpen === true &&
    server.session === null &&
    server.login?.kind !== 'refused' &&
    lastedMs(round, 'blocked') >= STALLED_MS
  )
    obstacles.push({ code: 'database-stalled', message: 'the server does not answer' });
  findDifferences(round);
}

/** Memory, costs, logging and the pace of background work may well differ with the hardware. The check of the host compares TLS. */
const TUNING =
  /^(?:log(?:ging)?_|syslog_|track_|autovacuum_|vacuum_|bgwriter_|checkpoint_|effective_|jit|io_|huge_|max_parallel_|max_standby_|dynamic_shared_)|_(?:mem|buffers|cost|concurrency|wal_size|flush_after)$|^(?:hot_standby_feedback|ssl)$/;

function findDifferences({ ring, inspection, warnings, setup }: KeeperRound): void {
  const [own, theirs] = [inspection?.configuration, ring?.holder?.note?.configuration];
  if (!own || !theirs) return;
  const names = [
    ...(haveSameRules([own, theirs]) ? [] : ['pg_hba.conf']),
    ...differingSettings([own, theirs]).filter((name) => !TUNING.test(name)),
  ];
  if (names.length > 0)
    warnings.push({
      code: 'database-differs',
      message: `the configuration differs from that of the primary: ${names.join(', ')}`,
      next: `geo postgres config ${setup.ticket}`,
    });
}
