/** Decides what the differences between the hosts mean for the readiness of this site, for a move and for a promotion. */
import type { HostProfile } from '../documents/host.ts';
import {
  differencesOfPrimary,
  differencesOfStandby,
  withInstalled,
  type HostDifference,
  type HostFacts,
} from './host-differences.ts';
import { sendersNeeded } from './host-needs.ts';
import type { KeeperFinding, KeeperRound } from './round.ts';

export const CHECKING = 'the keeper is still checking what the databases need from this host';

/** A report has room for a dozen findings. */
const SHOWN_MAX = 6;

const unaccepted = (
  { record, accepted }: Pick<HostFacts, 'record' | 'accepted'>,
  isPrimary: boolean,
): readonly HostDifference[] =>
  (isPrimary ? differencesOfPrimary : differencesOfStandby)(record).filter(
    ({ id }) => !accepted.includes(id),
  );

/** Members of earlier releases reject an answer with a code that they do not know, so this uses one that they do. */
const findingOf = (
  { setup }: KeeperRound,
  { id, problem, remedy }: HostDifference,
): KeeperFinding => ({
  code: 'database-differs',
  message: `${problem}; ${remedy}; to accept the difference, run there: geo postgres accept ${setup.ticket} ${id}`,
});

/** null: writes on this host would corrupt nothing, or an operator has forced the ticket here. */
export function objectionToHost(round: KeeperRound): KeeperFinding | null {
  const { host, ring, server } = round;
  if (host === undefined || server?.role === 'primary') return null;
  if (ring?.isWaived === true || ring?.isForced === true) return null;
  const { own, primary } = host.record;
  if (own === null && (host.failure !== null || Object.keys(primary?.orders ?? {}).length > 0))
    return {
      code: 'database-differs',
      message: `the collations of this host have not been compared with those of the primary, because ${host.failure ?? 'no check has ended'}`,
    };
  const found = unaccepted(host, false).find(({ effect }) => effect === 'corrupts');
  return found === undefined ? null : findingOf(round, found);
}

export function findHostTroubles(round: KeeperRound): void {
  const { host, server, obstacles } = round;
  if (host === undefined) return;
  const isPrimary = server?.role === 'primary';
  const isUnknown = host.record.own === null || (host.isChecking && host.failure === null);
  if (server?.role === 'standby' && isUnknown && obstacles.length === 0)
    obstacles.push({ code: 'database-starting', message: CHECKING });
  if (!isPrimary || !host.isChecking)
    reportDifferences(round, unaccepted(host, isPrimary), isPrimary);
  findOwnTroubles(round, host);
}

/** The differences of a standby are obstacles, so that ready sites go first and a move needs force. */
function reportDifferences(
  round: KeeperRound,
  all: readonly HostDifference[],
  isPrimary: boolean,
): void {
  const { obstacles, warnings, setup } = round;
  for (const difference of all.slice(0, SHOWN_MAX)) {
    const finding = findingOf(round, difference);
    if (!obstacles.some(({ message }) => message === finding.message))
      (isPrimary || difference.effect === 'doubt' ? warnings : obstacles).push(finding);
  }
  const rest = all.slice(SHOWN_MAX);
  if (rest.length > 0)
    (isPrimary || rest.every(({ effect }) => effect === 'doubt') ? warnings : obstacles).push({
      code: 'database-differs',
      message: `this host has ${String(rest.length)} further differences`,
      next: `geo postgres accept ${setup.ticket}`,
    });
}

/** The host of the primary was upgraded while it ran. Why it must not start again; null: it may. */
export function refusalOfRestart(round: KeeperRound): string | null {
  const { host, server } = round;
  if (host === undefined || server?.role !== 'primary') return null;
  const record = withInstalled(host.record, host.installed);
  const found = unaccepted({ ...host, record }, false).find(({ effect }) => effect === 'corrupts');
  return found === undefined ? null : `after a restart, ${findingOf(round, found).message}`;
}

function findOwnTroubles(round: KeeperRound, host: HostFacts): void {
  const { warnings, setup, ring, inspection } = round;
  const sites = 1 + (ring?.others.filter(({ isRemoved }) => !isRemoved).length ?? 0);
  // The configuration omits a value that is the default of PostgreSQL.
  if (Number(inspection?.configuration?.settings['max_wal_senders'] ?? 10) < sendersNeeded(sites))
    warnings.push({
      code: 'database-misconfigured',
      message: `max_wal_senders is too low to copy the data to one of ${String(sites)} sites; raise it to at least ${String(sendersNeeded(sites))}`,
    });
  const message = host.isChecking ? null : refusalOfRestart(round);
  if (message !== null) warnings.push({ code: 'database-differs', message });
  if (host.failure !== null)
    warnings.push({
      code: 'keeper-failing',
      message: `the keeper cannot check the host: ${host.failure}`,
    });
  if (host.pendingVariables.length > 0)
    warnings.push({
      code: 'restart-pending',
      message: `the server needs a restart for its environment: ${host.pendingVariables.join(', ')}`,
      next: `geo postgres restart ${setup.ticket}`,
    });
}

/** The target of a move checks again, because an extension may have been created a moment ago. null: nothing holds the move back. */
export function hostBeforeMove(
  round: KeeperRound,
  move: string,
): { readonly state: 'busy' | 'failed'; readonly text: string } | null {
  const { host } = round;
  if (host === undefined) return null;
  if (host.checkedFor !== move)
    return { state: 'busy', text: 'checks what the databases need from its host' };
  if (host.failure !== null)
    return { state: 'failed', text: `cannot check its host: ${host.failure}` };
  const found = unaccepted(host, false).find(({ effect }) => effect !== 'doubt');
  return found === undefined
    ? null
    : { state: 'failed', text: `is not ready: ${findingOf(round, found).message}` };
}

/** Only the primary's profile is of use to the others. */
export function profileIn({ host, server }: KeeperRound): { readonly profile?: HostProfile } {
  const profile = server?.role === 'primary' ? host?.record.primary : null;
  return profile ? { profile } : {};
}
