/** Carries out one move: observes both sites, lets `stepMove` decide, sends its request, and repeats. */
import type { RingMember } from '../../ring/config/model.ts';
import { shownHolding } from '../../ring/member/booth-list-text.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type {
  Answer,
  KnownHolder,
  MoveOrder,
  MoveState,
  MoveFacts,
  SiteRequest,
} from '../../ring/move/model.ts';
import { sendHome } from '../../ring/move/return-home.ts';
import { canVote } from '../../ring/move/voters.ts';
import { quorumOf } from '../../ring/ticket/quorum.ts';
import { stepMove } from '../../ring/move/step.ts';
import type { Decision } from '../../ring/move/progress.ts';
import { shownRevoke } from '../../ring/ticket/state.ts';
import { newBell } from './wake-up.ts';
import type { ObserveSite } from './observe-site.ts';

export interface MovePorts {
  readonly member: Member;
  readonly moment: () => Moment;
  readonly observe: ObserveSite;
  /** Sends the request to the site and waits for the outcome. */
  readonly ask: (
    request: SiteRequest['change'],
    order: Pick<MoveOrder, 'ticket' | 'user'>,
    site: RingMember,
  ) => Promise<Answer>;
  /** Saves the state of all moves; resolves also when that fails. */
  readonly keep: () => Promise<void>;
}

export interface MoveRun {
  readonly state: () => MoveState;
  readonly ended: Promise<void>;
  /** Returns the ticket to the site it came from. */
  readonly cancel: (reason: string) => void;
}

/** The service is down while a step waits, and most steps are short. So the first observations follow each other quickly. */
const OBSERVE_MS = { min: 50, max: 500 } as const;

const observeAgainMs = ({ stageSinceMs }: MoveState, { now }: Moment): number =>
  Math.min(OBSERVE_MS.max, Math.max(OBSERVE_MS.min, (now - stageSinceMs) / 5));

/** Starts at once; `ended` never rejects. */
export function runMove(first: MoveState, ports: MovePorts): MoveRun {
  const bell = newBell();
  let state = first;
  /** Each request has its own inbox, so that a late answer cannot count for a later request. */
  let inbox: { answer: Answer | null } = { answer: null };
  let cancelReason: string | null = null;
  const send = ({ change, site }: SiteRequest): void => {
    const own: typeof inbox = { answer: null };
    inbox = own;
    const at = memberAt(ports.member, state.order[site]);
    if (at === null) return;
    void ports.ask(change, state.order, at).then((answer) => {
      own.answer = answer;
      bell.ring();
    });
  };
  const decide = (facts: Omit<MoveFacts, 'answer'>): Decision => {
    if (cancelReason !== null) {
      const reason = cancelReason;
      cancelReason = null;
      return sendHome(state, { cause: 'called-off', reason }, facts);
    }
    const { answer } = inbox;
    inbox.answer = null;
    return stepMove(state, { ...facts, answer });
  };
  const run = async (): Promise<void> => {
    while (state.stage.kind !== 'ended') {
      const before = state.stage;
      const decision = decide(await observeMove(state, ports));
      ({ state } = decision);
      if (decision.request !== null) {
        await ports.keep();
        send(decision.request);
      }
      if (decision.request !== null || state.stage === before)
        await bell.wait(observeAgainMs(state, ports.moment()));
    }
    await ports.keep();
  };
  return {
    state: () => state,
    ended: run(),
    cancel: (reason) => {
      cancelReason = reason;
      bell.ring();
    },
  };
}

/** Observes both sites, the other voters if the move needs them, and who holds the ticket as far as this member knows. */
export async function observeMove(
  { order, stage }: Pick<MoveState, 'order' | 'stage'>,
  { member, moment, observe }: Pick<MovePorts, 'member' | 'moment' | 'observe'>,
): Promise<Omit<MoveFacts, 'answer'>> {
  const seen = (address: string) => {
    const site = memberAt(member, address);
    if (site !== null) return observe(site, order.ticket);
    return { kind: 'silent', reason: 'it is no longer a member of the ring' } as const;
  };
  const [from, to] = await Promise.all([seen(order.from), seen(order.to)]);
  const { members } = member.setup.config;
  const config = member.tickets.get(order.ticket)?.config;
  const quorum = config?.mode === 'manual' ? 0 : quorumOf(members);
  const needsOthers = stage.kind === 'check' && [from, to].filter(canVote).length < quorum;
  const others = await Promise.all(
    (needsOthers ? members : [])
      .map(({ address }) => address.text)
      .filter((address) => address !== order.from && address !== order.to)
      .map(async (address) => ({ address, seen: await seen(address) })),
  );
  const { now, epochMs } = moment();
  const timing = config ?? { expireMs: 0, acquireAfterMs: 0 };
  const holder = holderOf(member, order.ticket, moment());
  return { nowMs: now, epochMs, timing, holder, from, to, quorum, others };
}

const memberAt = (member: Member, address: string): RingMember | null =>
  member.setup.config.members.find((one) => one.address.text === address) ?? null;

/** The holder that `booth list` shows, with the term. */
export function holderOf(member: Member, ticket: string, { now }: Moment): KnownHolder {
  const slot = member.tickets.get(ticket);
  if (slot === undefined) return { kind: 'unknown' };
  const { config, self } = member.setup;
  const shown = shownHolding(slot, { self: self.id, now });
  if (shown === null) return shownRevoke(slot.state) ?? { kind: 'unknown' };
  const address = config.members.find(({ id }) => id === shown.id)?.address.text;
  return address === undefined ? { kind: 'unknown' } : { kind: 'site', address, term: shown.term };
}
