/** Answers `held-here` and `up-here`, by which load balancers find the site that runs a service. */
import { keptFor } from '../../host/timed-cache.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { ClusterTicketReport } from '../../ring/report/member-report.ts';
import { isUp } from '../../ring/report/resource-report.ts';
import type { UpDocument } from '../../ring/report/ring-documents.ts';
import { heldDocument } from '../../ring/report/ring-snapshot.ts';
import { withKeeper } from '../../ring/report/with-keeper.ts';
import type { OpenedCluster } from '../settings.ts';

/** Resolves with null if the ring has no such ticket. */
export type UpCheck = (ticket: string) => Promise<UpDocument | null>;

/** Anybody may ask, so the cluster is read at most this often. */
const KEPT_MS = 200;

export function upCheck(
  member: Member,
  moment: () => Moment,
  cluster: Pick<OpenedCluster, 'report'> | null,
): UpCheck {
  const reports = keptFor(KEPT_MS, async () => cluster?.report([...member.tickets.keys()]));
  return async (ticket) => {
    const isHeld = heldDocument(member, ticket, moment())?.isHeldHere === true;
    const report = isHeld ? (await reports())?.get(ticket) : undefined;
    // The lease may have ended while the cluster was read.
    const held = heldDocument(member, ticket, moment());
    const slot = member.tickets.get(ticket);
    return (
      held && {
        ...held,
        isUpHere:
          held.isHeldHere &&
          report !== undefined &&
          slot !== undefined &&
          isServing(withKeeper(report, member, slot, moment())),
      }
    );
  };
}

const isServing = ({ resources, standby }: ClusterTicketReport): boolean =>
  resources.length > 0 && resources.every(isUp) && standby?.isOn !== true;
