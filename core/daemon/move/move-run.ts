/** Carries out one move: observes both sites for `moveProcedure`, and sends its requests. */
import type { Dial } from '../../client/dial.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { KeeperRequest } from '../../ring/member/keeper-requests.ts';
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
import { moveReadiness } from '../../ring/move/plan.ts';
import { preparingKeepers } from '../../ring/move/preparation.ts';
import { needsOtherVoters } from '../../ring/move/voters.ts';
import { isReady } from '../../ring/readiness/site-readiness.ts';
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
    order: Pick<MoveOrder, 'ticket' | 'user'> & {
      readonly successor: RingMember;
      readonly isUnlessRevoked: boolean;
      /** Of a standby: the site shall pass the ticket on by itself. */
      readonly passesOn: boolean;
    },
    site: RingMember,
  ) => Promise<Answer>;
  /** Saves the state of all moves; resolves also when that fails. */
  readonly keep: () => Promise<void>;
  readonly defer: Defer;
  readonly dial: Dial;
}

export type MoveRun = RunningProcedure<MoveState>;

export function runMove(first: MoveState, ports: MovePorts): MoveRun {
  const { ticket, id, from, to } = first.order;
  const asked = new Set<string>();
  const observerFor = reusingTarget(ports);
  const run: MoveRun = driveProcedure(moveProcedure, first, {
    observe: async (state) => {
      const facts = await observeMove(state, { ...ports, observe: observerFor(state) });
      if (state.stage.kind === 'check' && isReady(moveReadiness(state.order, facts)))
        for (const [site] of preparingKeepers(state.order, facts)) {
          asked.add(site);
          void tellKeeper(site, { ticket, move: { id, from, to } }, ports);
        }
      if (state.order.isForced && hasOtherHost(facts.to)) {
        asked.add(to);
        void tellKeeper(to, { ticket, forcedMove: id }, ports);
      }
      return facts;
    },
    save: ports.keep,
    defer: ports.defer,
    send: async ({ change, site }) => {
      const at = memberAt(ports.member, first.order[site]);
      // A site that has left the ring is nobody's successor, so this one keeps its claim.
      const next = memberAt(ports.member, site === 'from' ? to : from) ?? at;
      if (at === null || next === null) return null;
      const { handsOver: isUnlessRevoked, passesOn, returning } = run.state();
      const how = { isUnlessRevoked, passesOn: passesOn === true && returning === null };
      return ports.ask(change, { ...first.order, successor: next, ...how }, at);
    },
  });
  void run.ended.then(() =>
    Promise.all([...asked].map((site) => tellKeeper(site, { ticket, endedMove: id }, ports))),
  );
  return run;
}

const TARGET_VALID_MS = 1000;

/** Between the stop and the grant, a move only needs to know that its target answers, and each request would prolong the downtime. */
function reusingTarget({ observe, moment }: MovePorts): (state: MoveState) => ObserveSite {
  let last: { readonly seen: MoveFacts['to']; readonly atMs: number } | null = null;
  return ({ order, stage, returning }) =>
    async (site, ticket) => {
      if (site.address.text !== order.to) return observe(site, ticket);
      const atMs = moment().now;
      const isLeaving = returning === null && ['standby', 'revoke', 'drain'].includes(stage.kind);
      if (!isLeaving || last?.seen.kind !== 'report' || atMs - last.atMs >= TARGET_VALID_MS)
        last = { seen: await observe(site, ticket), atMs };
      return last.seen;
    };
}

/** Its keeper may decline to run the service unless it knows that the move is forced. */
const hasOtherHost = (site: MoveFacts['to']): boolean =>
  site.kind === 'report' && site.ticket.obstacles.some(({ code }) => code === 'database-differs');

const PREPARE_MS = 2000;

/** The progress shows in the site's report. A lost request is repeated after the next observation. */
async function tellKeeper(
  site: string,
  request: KeeperRequest,
  { member, dial }: MovePorts,
): Promise<void> {
  const at = memberAt(member, site);
  if (at === null) return;

  const conversation = dial(at, {
    command: 'keeper',
    from: member.setup.self.id,
    text: JSON.stringify(request),
  });
  await conversation.next(PREPARE_MS);
  conversation.close();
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
  const { config, state } = member.tickets.get(order.ticket) ?? {};
  const isContested = (state?.claims.length ?? 0) > 1;
  const quorum = config?.mode === 'manual' ? 0 : quorumOf(members);
  const needsOthers =
    stage.kind === 'check' && (isContested || needsOtherVoters(order, { from, to, quorum }));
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
