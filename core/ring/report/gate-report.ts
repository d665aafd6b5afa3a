/** Reads from the gate of a ticket what people need to know: whether failover is paused, and what a start waits for. */
import type { MemberId } from '../../base/address.ts';
import { msBetween } from '../../base/instant.ts';
import type { Member, Moment, TicketSlot } from '../member/model.ts';
import { declarationOf } from '../ticket/declarations.ts';
import { assumedOverrunMs, isAtGate, mayStillServe, pausedBy, waitAtGate } from '../ticket/gate.ts';
import { contextOf } from '../member/run-ticket.ts';
import { shownHolder } from '../ticket/holders.ts';
import { unreachableMs, shortestLeaseMs } from '../ticket/lease-times.ts';
import type { TicketState } from '../ticket/state.ts';
import type { StartWait } from './start-wait.ts';
import type { TicketDocument } from './ring-documents.ts';

const sceneOf = ({ setup, counted }: Member, { config }: TicketSlot, { now }: Moment) => ({
  config,
  self: setup.self,
  members: counted.members,
  now,
});

const addressOf = ({ setup }: Member, id: MemberId): string =>
  setup.config.members.find((one) => one.id === id)?.address.text ?? 'a former member';

/** What a failover would have to wait for, as far as this member has heard. */
export function failoverOf(
  member: Member,
  slot: TicketSlot,
  moment: Moment,
): Pick<TicketDocument, 'pause' | 'overrunMs'> {
  const { state, config } = slot;
  const scene = sceneOf(member, slot, moment);
  if (config.mode === 'manual' || state.frozen !== null) return {};
  // The gate of a site ignores its own declaration, but every other site obeys it.
  const own = declarationOf(state.gate, scene.self.id);
  const isOwnPause =
    own?.state === 'stuck' || (own?.overrunMs === Infinity && own.state !== 'stopped');
  const by = pausedBy(state, scene) ?? (isOwnPause ? own : undefined);
  if (by !== undefined) {
    const cause = by.overrunMs === Infinity ? 'cannot-stop' : 'stuck';
    return { pause: { site: addressOf(member, by.site), cause } };
  }
  const holder = shownHolder(state, { self: scene.self.id, now: scene.now });
  if (holder === null) return {};
  const declared = declarationOf(state.gate, holder.id);
  const isDeclared = declared !== undefined && declared.state !== 'assumed';
  const overrunMs = isDeclared ? declared.overrunMs : assumedOverrunMs(state.gate, scene);
  return overrunMs > 0 && overrunMs < Infinity ? { overrunMs } : {};
}

/** What this site waits for after it has won the ticket, or would wait for after a move to it; null: nothing. */
export function startWaitOf(member: Member, slot: TicketSlot, moment: Moment): StartWait | null {
  const { state, config } = slot;
  const scene = sceneOf(member, slot, moment);
  if (config.mode === 'manual' || (state.lease !== null && !isAtGate(state))) return null;
  const holder = shownHolder(state, { self: scene.self.id, now: scene.now });
  if (holder === null) return null;
  const wait = waitAtGate(isAtGate(state) ? state : afterMove(state, holder.id), scene);
  if (wait === null) return null;
  const { until, by } = wait;
  const leftMs = until === null ? null : Math.round(msBetween(scene.now, until));
  if (by === null) return { site: null, cause: 'silent', leftMs };
  return { site: addressOf(member, by.site), cause: causes[by.state], leftMs };
}

/** The other sites that say that they still stop the service. Each repetition extends the wait of a new holder. */
export const stoppingSites = (member: Member, { state }: TicketSlot, { now }: Moment): string[] =>
  state.gate.declarations
    .filter(mayStillServe)
    .filter(({ site, until }) => site !== member.setup.self.id && until > now)
    .map(({ site }) => addressOf(member, site));

/** If the holder died now: how long a new one would wait because of what this member knows; null: for ever. */
export function takeoverWaitMs(member: Member, slot: TicketSlot, moment: Moment): number | null {
  const { state, config } = slot;
  const scene = sceneOf(member, slot, moment);
  const { overrunMs = 0 } = failoverOf(member, slot, moment);
  const leaseMs = Math.max(shortestLeaseMs(config), state.promise?.spanMs ?? 0) + overrunMs;
  const { until = scene.now } = waitAtGate({ ...state, round: null }, scene) ?? {};
  // The dead holder cannot end an abstention early, and after its end a forgotten lease may still have an overrun.
  const forgottenMs =
    state.abstainUntil === null
      ? 0
      : msBetween(scene.now, state.abstainUntil) + assumedOverrunMs(state.gate, scene);
  // A grant that is pending here would win the election, and then wait for the silent holder (R10).
  const { since = null } = state.grantRequest ?? {};
  const grantMs =
    since === null
      ? 0
      : msBetween(scene.now, since) + unreachableMs(contextOf(member, moment, slot));
  return until === null
    ? null
    : Math.ceil(Math.max(leaseMs, forgottenMs, grantMs, msBetween(scene.now, until)));
}

/** A site whose last word was that it holds the ticket has not been heard since it lost it. */
const causes = {
  held: 'silent',
  stopped: 'silent',
  assumed: 'undeclared',
  stopping: 'stopping',
  stuck: 'stuck',
  unknown: 'unread',
} as const;

/** The holder has stopped, and a move does not wait for sites that declare nothing. */
function afterMove(state: TicketState, holder: MemberId): TicketState {
  const declarations = state.gate.declarations.filter(
    (one) => one.site !== holder && one.state !== 'assumed',
  );
  return { ...state, gate: { ...state.gate, declarations, unnamedUntil: null } };
}
