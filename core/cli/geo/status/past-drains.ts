/** Reports when and why this site stopped the resources of a ticket, and how long that took. */
import type { TicketDrain } from '../../../cluster/cib/cluster-report.ts';
import { localTimeText } from '../../../host/local-time.ts';
import type { Origin, Readiness } from '../../../ring/view/explanation.ts';
import { nameOf } from '../../../ring/view/member-names.ts';
import { folded } from '../../terminal/wrap-lines.ts';
import type { ClusterState } from '../ring-queries/shown-status.ts';

interface Known extends Pick<Readiness, 'memberNames'> {
  readonly tickets: readonly Pick<Readiness['tickets'][number], 'ticket' | 'since'>[];
}

/** `site`: this one. `known` is null if the daemon does not answer. */
export const pastDrains = (
  cluster: ClusterState,
  site: string,
  known: Known | null = null,
): readonly string[] =>
  cluster.drains.flatMap((drain) => {
    const inRing = known?.tickets.find(({ ticket }) => ticket === drain.ticket);
    if (known !== null && inRing === undefined) return [];
    const since = inRing?.since ?? null;
    if (drain.tookMs === null || isPast(drain, cluster) || isFollowed(drain, site, since))
      return [];
    const { ticket, lostEpochMs, tookMs } = drain;
    const began = `${nameOf(known?.memberNames ?? {}, site)} began to stop the resources of ${ticket} at ${localTimeText(lostEpochMs)}`;
    return [
      folded(`  ${began}${causeIn(site, since)}; that took ${(tookMs / 1000).toFixed(1)} s`, 4),
    ];
  });

/** A loss before the present run, or before an act of the guard, would read like one of now. */
const isPast = (
  { ticket, lostEpochMs }: TicketDrain,
  { resources, guard }: ClusterState,
): boolean =>
  resources.some(({ state, tickets }) => state !== 'stopped' && tickets.includes(ticket)) ||
  guard?.acts.some((act) => act.ticket === ticket && act.atEpochMs > lostEpochMs) === true;

/** Another site has lost the ticket since. */
const isFollowed = ({ lostEpochMs }: TicketDrain, site: string, since: Origin | null): boolean =>
  since !== null && since.event !== 'grant' && since.site !== site && since.epochMs > lostEpochMs;

function causeIn(site: string, since: Origin | null): string {
  if (since?.site !== site) return '';
  if (since.event === 'revoke') return ', because the ticket was revoked';
  return since.by === 'expiry' ? ', because the lease was not renewed' : '';
}
