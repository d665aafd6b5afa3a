/** Carries out one move: observes both sites for `moveProcedure`, and sends its requests. */
import type { RingMember } from '../../ring/config/model.ts';
import type { Member, Moment } from '../../ring/member/model.ts';
import type { Defer } from '../../ring/member/ports.ts';
import { holderOf } from '../../ring/move/known-holder.ts';
import type {
  Answer,
  MoveOrder,
  MoveState,
  MoveFacts,
  SiteRequest,
} from '../../ring/move/model.ts';
import { moveProcedure } from '../../ring/move/move-procedure.ts';
import { canVote } from '../../ring/move/voters.ts';
import { quorumOf } from '../../ring/ticket/quorum.ts';
import { driveProcedure, type RunningProcedure } from './drive-procedure.ts';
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
  readonly defer: Defer;
}

export type MoveRun = RunningProcedure<MoveState>;

export const runMove = (first: MoveState, ports: MovePorts): MoveRun =>
  driveProcedure(moveProcedure, first, {
    observe: (state) => observeMove(state, ports),
    save: ports.keep,
    defer: ports.defer,
    send: async ({ change, site }) => {
      const at = memberAt(ports.member, first.order[site]);
      return at === null ? null : ports.ask(change, first.order, at);
    },
  });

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
  const { config, state } = member.tickets.get(order.ticket) ?? {};
  const isContested = (state?.claims.length ?? 0) > 1;
  const quorum = config?.mode === 'manual' ? 0 : quorumOf(members);
  const needsOthers =
    stage.kind === 'check' && (isContested || [from, to].filter(canVote).length < quorum);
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
