/**
 * What can be said of a ticket where the daemon of this host does not explain it: from the list that everybody may ask
 * for, or, if the daemon does not answer at all, from what its cluster and its guard have left.
 */
import type { Explanation, Verdict } from './explanation.ts';
import { withNames, type MemberNames } from './member-names.ts';

export interface ListedHolder {
  readonly state: 'granted' | 'nobody' | 'unknown';
  readonly leader: string | null;
}

/** Without the reports of the members, it is unknown what runs. */
export function listedVerdict({ state, leader }: ListedHolder): Verdict {
  if (leader !== null) {
    const text = `held by ${leader}; unknown whether its resources run`;
    return { state: 'up', weight: 'notice', text };
  }
  return state === 'nobody'
    ? { state: 'nobody', weight: 'notice', text: 'nobody holds it: it was revoked' }
    : { state: 'unknown', weight: 'warning', text: 'unknown here: this host knows of no holder' };
}

/** The resources of a ticket on a host whose daemon does not answer. Times are texts. */
export interface LeftAlone {
  /** No daemon has run since this host booted. */
  readonly isFromEarlierBoot: boolean;
  /** All resources that are tied to it. */
  readonly tied: readonly string[];
  /** Those that run, by what the daemon has written last. */
  readonly running: readonly string[];
  /** Those that the daemon may have started after that. */
  readonly unknown: readonly string[];
  /** The process of the daemon, if it is stopped (SIGSTOP); null: it does not run, or hangs. */
  readonly stoppedPid: number | null;
  /** When the guard stops them; null: unknown. */
  readonly stopsAt: string | null;
  /** The newest act of the guard for this ticket; null: none. */
  readonly act: {
    readonly at: string;
    readonly stopped: readonly string[];
    readonly failed: readonly string[];
    readonly fenceFailure?: string;
  } | null;
}

export function verdictLeftAlone(left: LeftAlone): Verdict {
  const { tied, running, stoppedPid, stopsAt, act } = left;
  if (left.isFromEarlierBoot) {
    const text =
      'not started here: the daemon has not run since this host booted; another site may hold the ticket';
    return { state: 'unknown', weight: 'error', text };
  }
  const daemon =
    stoppedPid === null
      ? 'the daemon of this host does not answer'
      : `the daemon of this host is stopped (SIGSTOP, process ${String(stoppedPid)})`;
  const [resource = ''] = act?.failed ?? [];
  if (act !== null && resource !== '') {
    const fence =
      act.fenceFailure === undefined
        ? ''
        : `, nor fence this host (${act.fenceFailure}): switch it off by hand`;
    const text = `stopping here: ${resource} may still run; the guard could not stop it at ${act.at}${fence}`;
    return { state: 'stopping', weight: 'error', text };
  }
  const unstopped = stopsAt === null ? [...running, ...left.unknown] : running;
  if (unstopped.length > 0) return stillRunning(unstopped.join(', '), stopsAt, daemon);
  // The ticket was held here, and what has started since the last write is unknown.
  if (act === null && stopsAt !== null && tied.length > 0) {
    const text = `may still run here until ${stopsAt} (${tied.join(', ')}): ${daemon}`;
    return { state: 'unknown', weight: 'error', text };
  }
  const stop = act === null ? '' : `: the guard stopped ${act.stopped.join(', ')} at ${act.at}`;
  const text = `nothing runs here${stop}; ${daemon}; another site may hold the ticket`;
  return { state: 'unknown', weight: 'error', text };
}

function stillRunning(resources: string, stopsAt: string | null, daemon: string): Verdict {
  if (stopsAt !== null) {
    const text = `still runs here until ${stopsAt} (${resources}): ${daemon}`;
    return { state: 'up', weight: 'error', text };
  }
  const text = `may still run here (${resources}), and no guard is about to stop it: ${daemon}`;
  return { state: 'unknown', weight: 'error', text };
}

/** `on 192.0.2.11: geo resource cleanup web`; the same words on every surface. */
export const stepText = (
  { member, command }: NonNullable<Explanation['next']>,
  names: MemberNames = {},
): string => withNames(names, `on ${member ?? 'any member'}: ${command}`);
