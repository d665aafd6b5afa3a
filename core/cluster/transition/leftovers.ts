/**
 * Checks an agent's claim that a resource is stopped against the processes that the resource has left, and decides when those get
 * which signal (R14). The daemon, the guard and the simulator all end their operations with it.
 */
import type { LogEvent } from '../../base/log-event.ts';
import { OCF, type AgentOperation, type OperationOutcome } from './operation.ts';

export interface OwnedProcess {
  /** 0: it has no number any more, because it is ending. */
  readonly pid: number;
  readonly parentPid: number;
  /** As the kernel knows it, with at most 15 characters. */
  readonly name: string;
}

export type EndSignal = 'SIGTERM' | 'SIGKILL';

/** All times count from the beginning of the operation. */
export interface LeftoverCheck {
  readonly agentOutcome: OperationOutcome;
  readonly isStop: boolean;
  /** The result of `pidsBefore`. */
  readonly earlierPids: readonly number[];
  readonly termAtMs: number;
  readonly killAtMs: number;
  readonly endAtMs: number;
  /** The last signal, and the processes that were found before the first one; null: none was sent. */
  readonly sent: { readonly signal: EndSignal; readonly to: string } | null;
}

export type CheckStep =
  | { readonly kind: 'done'; readonly outcome: OperationOutcome }
  | {
      readonly kind: 'wait';
      readonly check: LeftoverCheck;
      readonly signal: EndSignal | null;
      /** The next step is due then, or as soon as the processes have ended. */
      readonly untilMs: number;
    };

/** The helpers of an agent, such as `runuser` or `logger`, end a moment after it. They are not worth a signal or a record. */
const HELPERS_MS = 1000;
/** The share of the remaining time in which a service may shut down cleanly. The kernel may need the rest to free a large process. */
const GRACEFUL_SHARE = 2 / 3;
/** A killed process runs no more of its code, so even a late SIGKILL gets this long before the stop counts as failed. */
const DYING_MS = 1000;

/**
 * The processes that cannot be helpers of a probe, because they exist before it begins. The probe does not wait for them: it may be
 * all that delays the stop of a resource whose ticket is gone. Recurring monitors are too frequent to read the group each time.
 */
export const pidsBefore = (
  { action, intervalMs }: AgentOperation,
  readGroup: () => readonly OwnedProcess[],
): readonly number[] =>
  action === 'monitor' && intervalMs === 0 ? readGroup().flatMap(({ pid }) => pid || []) : [];

export interface CheckStart {
  /** Since the operation began. */
  readonly nowMs: number;
  /** How much of the declared time an earlier stop has used. */
  readonly spentMs?: number | undefined;
  readonly earlierPids?: readonly number[];
}

/** Call it when the agent has ended. null: the outcome stands, because the agent does not say that the resource is stopped. */
export function beginCheck(
  operation: AgentOperation,
  agentOutcome: OperationOutcome,
  { nowMs, spentMs = 0, earlierPids = [] }: CheckStart,
): LeftoverCheck | null {
  if (!saysStopped(operation, agentOutcome)) return null;
  const leftMs = Math.max(0, operation.timeoutMs - spentMs - nowMs);
  return {
    agentOutcome,
    isStop: operation.action === 'stop',
    earlierPids,
    termAtMs: nowMs + Math.min(HELPERS_MS, (leftMs * GRACEFUL_SHARE) / 2),
    killAtMs: nowMs + leftMs * GRACEFUL_SHARE,
    endAtMs: operation.timeoutMs,
    sent: null,
  };
}

/** `left`: the result of `leftoversAmong`. */
export function stepCheck(
  check: LeftoverCheck,
  left: readonly OwnedProcess[],
  nowMs: number,
): CheckStep {
  const { agentOutcome, sent, termAtMs, killAtMs, endAtMs } = check;
  if (left.length === 0) {
    const ended = sent === null ? {} : { leftovers: `${sent.to}, ended with ${sent.signal}` };
    return { kind: 'done', outcome: { ...agentOutcome, ...ended } };
  }
  const earlier = new Set(check.earlierPids);
  const mayBeHelpers = nowMs < termAtMs && !left.some(({ pid }) => earlier.has(pid));
  if (mayBeHelpers) return { kind: 'wait', check, signal: null, untilMs: termAtMs };
  if (!check.isStop)
    return failed(check, `its agent says that it is stopped, but it still has ${listed(left)}`);
  if (sent?.signal === 'SIGKILL' && nowMs >= endAtMs)
    return failed(check, `SIGKILL has not ended ${listed(left)}; look for a disk that hangs`);
  const to = sent?.to ?? listed(left);
  if (nowMs < killAtMs) {
    // A second SIGTERM makes some servers abort their shutdown.
    const signal = sent === null ? 'SIGTERM' : null;
    return {
      kind: 'wait',
      check: { ...check, sent: { signal: 'SIGTERM', to } },
      signal,
      untilMs: killAtMs,
    };
  }
  const untilMs = sent?.signal === 'SIGKILL' ? endAtMs : Math.max(endAtMs, nowMs + DYING_MS);
  const killed = { ...check, endAtMs: untilMs, sent: { signal: 'SIGKILL', to } } as const;
  return { kind: 'wait', check: killed, signal: 'SIGKILL', untilMs };
}

/** A probe that finds no agent, or wrong parameters, counts as stopped too. */
const PROBED_AS_STOPPED: readonly number[] = [OCF.notInstalled, OCF.notConfigured, OCF.arguments];

function saysStopped(
  { action, intervalMs }: AgentOperation,
  { status, returnCode }: OperationOutcome,
): boolean {
  if (status !== 'done' && status !== 'not-installed') return false;
  if (action === 'stop') return returnCode === OCF.success || returnCode === OCF.notRunning;
  return (
    action === 'monitor' &&
    (returnCode === OCF.notRunning || (intervalMs === 0 && PROBED_AS_STOPPED.includes(returnCode)))
  );
}

/** With this code, the cluster takes the resource for failed and still running. */
const failed = ({ agentOutcome }: LeftoverCheck, exitReason: string): CheckStep => ({
  kind: 'done',
  outcome: { ...agentOutcome, status: 'done', returnCode: OCF.generic, exitReason },
});

/**
 * Daemons that an agent or one of its tools starts on demand, and that then serve the whole host: for NFS, iSCSI, multipath, LVM,
 * RAID, Erlang, containers and Db2. mdmon renames itself to survive a shutdown.
 */
const SHARED_DAEMONS: ReadonlySet<string> = new Set([
  ...['rpcbind', 'rpc.statd', 'rpc.idmapd', 'rpc.gssd', 'blkmapd'],
  ...['iscsid', 'iscsiuio', 'multipathd', 'dmeventd', 'lvmpolld', 'mdmon', '@dmon'],
  ...['epmd', 'aardvark-dns', 'lxc-monitord', 'db2fmd', 'db2fmcd'],
]);

/** The processes of a resource, without shared daemons and their descendants. */
export function leftoversAmong(all: readonly OwnedProcess[]): readonly OwnedProcess[] {
  const shared = new Set(all.filter(({ name }) => SHARED_DAEMONS.has(name)).map(({ pid }) => pid));
  // A loop over a set also visits what is added meanwhile.
  for (const parent of shared)
    for (const { pid, parentPid } of all) if (parentPid === parent) shared.add(pid);
  return all.filter(({ pid }) => !shared.has(pid));
}

const LISTED_MAX = 5;

/** Such as `the processes nginx (812), nginx (813)`. A process chooses its own name, so control characters are replaced. */
function listed(left: readonly OwnedProcess[]): string {
  const names = left
    .slice(0, LISTED_MAX)
    .map(({ pid, name }) => `${name.replaceAll(/\p{C}/gu, '?')} (${String(pid || 'ending')})`);
  const more = left.length > LISTED_MAX ? ` and ${String(left.length - LISTED_MAX)} more` : '';
  return `the ${left.length === 1 ? 'process' : 'processes'} ${names.join(', ')}${more}`;
}

/** The text for the log and the history. `leftovers`: the field of that name in the outcome of a stop. */
export const leftoverText = (resource: string, leftovers: string): string =>
  `the stop of ${resource} left ${leftovers}`;

/** The history records it for the ticket; null: the resource has none. */
export const leftoverEvent = (
  ticket: string | null,
  resource: string,
  leftovers: string,
): LogEvent => ({
  level: 'warning',
  event: 'leftovers-ended',
  message: `${ticket === null ? '' : `${ticket}: `}${leftoverText(resource, leftovers)}`,
  fields: { ticket, resource },
});
