/**
 * The first step of a shutdown. If the whole host shuts down, the site stops its resources and gives its tickets to other
 * sites, while the member still renews their leases. If only the daemon is stopped, the resources keep running.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isHostStopping } from '../../host/host-shutdown.ts';
import type { Service } from '../../host/systemd-notify.ts';
import type { ShutdownStep } from '../../host/shutdown.ts';
import type { Member, TicketSlot } from '../../ring/member/model.ts';
import type { OpenedCluster } from '../settings.ts';

export interface HostLeaving {
  readonly cluster: OpenedCluster | null;
  readonly member: Member;
  readonly service: Pick<Service, 'extend'>;
}

/** The step needs no short limit: each stop has a timeout. */
const LONGEST_MS = 24 * 3_600_000;
/** systemd kills a daemon that needs longer than `TimeoutStopSec=` and does not ask for more time. */
const EXTENSION_MS = 60_000;
const EXTEND_EVERY_MS = 10_000;
const LOOK_MS = 50;

export const leaveStep = (leaving: HostLeaving): ShutdownStep => ({
  name: 'resources',
  boundMs: LONGEST_MS,
  run: () => leave(leaving),
});

async function leave({ cluster, member, service }: HostLeaving): Promise<void> {
  if (cluster?.leave === undefined || !(await isHostStopping())) return;
  const extend = (): void => {
    service.extend(EXTENSION_MS);
  };
  const timer = setInterval(extend, EXTEND_EVERY_MS);
  extend();
  await cluster.leave();
  await untilTaken(member);
  clearInterval(timer);
}

/** Waits until another site has taken each ticket that was given away, for at most its `timeout`. */
async function untilTaken(member: Member): Promise<void> {
  const { self } = member.setup;
  const begunAtMs = performance.now();
  const isOffered = ({ config, state: { holder, isSteppingDown } }: TicketSlot): boolean => {
    const isFree = holder.kind === 'member' && holder.id === self.id && holder.isReleased;
    return (isSteppingDown || isFree) && performance.now() - begunAtMs < config.timeoutMs;
  };
  while ([...member.tickets.values()].some(isOffered)) await sleep(LOOK_MS);
}
