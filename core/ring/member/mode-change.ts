/**
 * Refuses another `mode` for a ticket that somebody may hold: a manual holder has no lease that the others
 * could wait for, and automatic members give promises that a manual holder does not ask for.
 */
import { type Instant, instantOf } from '../../base/instant.ts';
import type { MemberId } from '../../base/address.ts';
import { problem, type Problem } from '../../base/problem.ts';
import type { TicketConfig } from '../config/model.ts';
import { liveHolder } from '../ticket/holders.ts';
import { leftMs } from '../ticket/lease-times.ts';
import {
  countedAnew,
  initialState,
  type DurableTicket,
  type TicketState,
} from '../ticket/state.ts';
import { isLeaseless } from '../wire/leaseless.ts';
import type { MemberSetup, Recollection } from './model.ts';
import { secondsText } from '../../base/span.ts';

type Mode = TicketConfig['mode'];

/** Who may hold the ticket. A manual ticket has no lease: its holder keeps it until a revoke. */
export function holderIn(state: TicketState, mode: Mode, now: Instant): MemberId | null {
  const { holder } = state;
  if (mode === 'automatic')
    return (
      (state.sole === undefined ? undefined : state.gate.declarations.find(isLeaseless)?.site) ??
      liveHolder(state, now)
    );
  return holder.kind === 'member' && !holder.isReleased ? holder.id : null;
}

/** Why the member cannot start: booth.conf changed the mode while the daemon was down. */
export function modeObstacles(
  { config, self }: Pick<MemberSetup, 'config' | 'self'>,
  { tickets, isSameBoot }: Pick<Recollection, 'tickets' | 'isSameBoot'>,
  now: Instant,
): readonly Problem[] {
  return config.tickets.flatMap(({ name, mode }) => {
    const found = tickets.get(name);
    const before = found?.isManual === true ? 'manual' : 'automatic';
    if (found === undefined || before === mode) return [];
    // What was promised before this boot ends by its length after the boot, however late the daemon starts.
    const record = isSameBoot ? found : countedAnew(found, instantOf(0));
    const id = holderIn({ ...initialState, ...record }, before, now);
    if (id === null) return [];
    const site = config.members.find((member) => member.id === id)?.address.text;
    const who = id === self.id ? 'this site' : (site ?? 'another site');
    const message =
      `ticket ${name} cannot change its mode to ${mode} yet: ${who} may hold it ${untilText(record, before, now)}; ` +
      `set mode = ${before} again, start, revoke the ticket (geo revoke ${name}), then change the mode`;
    return [problem('mode-of-held-ticket', message)];
  });
}

function untilText({ promise, lease, sole }: DurableTicket, mode: Mode, now: Instant): string {
  if (sole !== undefined) return 'until the ring has a quorum again';
  if (mode === 'manual') return 'until an operator revokes it';
  const left = Math.max(leftMs(promise?.until ?? null, now), leftMs(lease?.until ?? null, now));
  return `for up to ${secondsText(left, Math.ceil)}`;
}
