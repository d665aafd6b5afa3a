/**
 * After the faults: what was held has one holder again within the bound that the plan gives
 * (`healingMs`), every member names it, no other cluster has it granted still (R16), nobody stands for what
 * was revoked (R15), and no daemon ever ended by itself.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { isLeaving, type PlanItem } from '../../../site/simulation/plan.ts';
import { automaticTickets, type CheckerKind } from './checker.ts';
import { createForgetfulMajority } from './forgetful-majority.ts';
import { createNewWitness } from './new-witness.ts';
import { createOperatorBook } from './operator-book.ts';

/** The part of the time behind the faults in which members may find out how things stand. */
const COMING_TO_REST = 3 / 4;

const isHeartbeat = (
  seen: Observation,
): seen is Extract<Observation, { kind: 'sent' | 'arrived' }> =>
  (seen.kind === 'sent' || seen.kind === 'arrived') && seen.message.command === 'heartbeat';

const harmsJournal = (item: PlanItem): item is Extract<PlanItem, { host: string }> =>
  ['forget', 'damage', 'restore', 'other-node', 'full-disk', 'failing-disk'].includes(item.kind);

type Logged = Extract<Observation, { kind: 'logged' }>;
const keyOf = ({ host, event }: Logged): string => `${host} ${String(event.fields['ticket'])}`;

export const liveness: CheckerKind = {
  name: 'liveness',
  create: ({ plan, nowMs, hosts, report }) => {
    const book = createOperatorBook(nowMs, {});
    const tickets = automaticTickets(plan);
    const witness = createNewWitness(plan);
    const forgetfulMajority = createForgetfulMajority(plan);
    const holdersOf = (ticket: string) =>
      hosts.filter((host) => host.resource(ticket) === 'running');
    const addressOf = (name: string): string =>
      `192.0.2.${String(11 + plan.hosts.findIndex((host) => host.name === name))}`;
    let healedAtMs = 0;
    /**
     * An operator may have to grant these again: they left a booth.conf for a while. */
    const doubtful = new Set(
      plan.items.flatMap((item) =>
        item.kind === 'reload' && item.values === null ? item.ticket : [],
      ),
    );
    const forgetful = new Set<string>();
    /** R15: journals were lost, and no member that is left has on disk that the ticket was granted after its last revoke. */
    const isGrantForgotten = (ticket: string): boolean => {
      const records = hosts
        .filter(({ name }) => !isLeaving(plan, name))
        .flatMap((host) => host.durableRecord(ticket).read()?.holder ?? []);
      const lastTerm = (kind: string): number =>
        Math.max(
          -1,
          ...records.flatMap((one) => (one.kind === kind && 'term' in one ? one.term : [])),
        );
      return forgetful.size > 1 && lastTerm('member') <= lastTerm('nobody');
    };
    /** `B db`: the member has been told of a holder since it last started without a whole journal. */
    const informed = new Set<string>();
    /** R15: no site that is left knows whether the ticket was revoked, and too few others can say that it was not. */
    const isPastUnknown = (ticket: string): boolean => {
      const sure = hosts.filter(
        ({ name }) => !isLeaving(plan, name) && informed.has(`${name} ${ticket}`),
      );
      return sure.every(({ isSite }) => !isSite) && hosts.length - sure.length > hosts.length / 2;
    };
    /** Only these may say that their journal is not whole. */
    const harmed = new Set(plan.items.flatMap((item) => (harmsJournal(item) ? item.host : [])));
    /** The members in each changed booth.conf. */
    const lists = new Map<string, readonly string[]>();
    /** A member does not take a site that it has removed for a holder. */
    const isRefused = (seen: Observation): boolean =>
      seen.kind === 'arrived' && lists.get(seen.host)?.includes(seen.from) === false;
    const inform = (seen: Observation): void => {
      if (isHeartbeat(seen) && !isRefused(seen))
        informed.add(`${seen.host} ${seen.message.ticket}`);
      if (seen.kind !== 'logged' || !harmed.has(seen.host)) return;
      if (seen.event.event === 'abstaining' && seen.event.level === 'warning')
        informed.delete(keyOf(seen));
    };
    /** Tickets that a site could not stop when it was removed. They wait for a forced grant. */
    const abandoned = new Set<string>();
    const noteRemoval = (name: string): void => {
      const site = hosts.find((one) => one.name === name);
      for (const { name: ticket } of tickets)
        if (
          site !== undefined &&
          site.resource(ticket) !== 'stopped' &&
          (site.hasStopFailed(ticket) || site.isInMaintenance())
        )
          abandoned.add(ticket);
    };
    const endAbandonment = (seen: Observation): void => {
      if (seen.kind === 'resource' && seen.state === 'running' && !isLeaving(plan, seen.host))
        abandoned.delete(seen.ticket);
    };
    /** When each site last stood for each ticket. */
    const stoodAtMs = new Map<string, number>();
    const judgeRevoked = (ticket: string): void => {
      const calmAtMs = healedAtMs + (nowMs() - healedAtMs) * COMING_TO_REST;
      for (const { name } of hosts)
        if ((stoodAtMs.get(`${name} ${ticket}`) ?? 0) > calmAtMs)
          report(`long after healing ${name} still stands for ${ticket}, which is revoked`);
    };
    const mayWait = (ticket: string): boolean =>
      doubtful.has(ticket) ||
      abandoned.has(ticket) ||
      isGrantForgotten(ticket) ||
      isPastUnknown(ticket) ||
      forgetfulMajority.blocks(ticket) ||
      witness.blocks(ticket, false);
    const judgeEnd = (): void => {
      for (const { name, prerequisite } of tickets) {
        if (book.belief(name) === 'revoked') judgeRevoked(name);
        const holders = holdersOf(name);

        const isHeld = holders.length === 1 || (holders.length === 0 && mayWait(name));
        if (book.belief(name) === 'held' && prerequisite === null && !isHeld)
          report(`after healing ${name} is held at ${String(holders.length)} sites`);
        for (const host of hosts)
          if (host.isGranted(name) && !holders.includes(host) && !isLeaving(plan, host.name))
            report(
              `after healing ${host.name} still has ${name} granted, and runs nothing under it`,
            );
      }
    };
    /**
     * They take another member for two: it lost its count of starts while messages of the run before were under way for
     * minutes. No member can tell that from a copy, so it counts again only after ten leases.
     */
    const estranged = new Set<string>();
    const canBeMistaken =
      plan.items.some(({ kind }) => kind === 'restore' || kind === 'forget') &&
      plan.items.some(({ kind }) => kind === 'weather');
    /** No operator has cleared their freeze: one who tried may have found the daemon down, or its disk failing. */
    const frozen = new Set<string>();
    const isBrokenOnPurpose = plan.items.some(({ kind }) => kind === 'break-ticket');
    const onLogged = (seen: Logged): void => {
      const { event } = seen.event;
      if (canBeMistaken && event === 'member-runs-twice') estranged.add(seen.host);
      const isFrozen =
        event === 'ticket-frozen' || (event === 'still-frozen' && harmed.has(seen.host));
      if (isFrozen && isBrokenOnPurpose) frozen.add(keyOf(seen));
      if (event === 'ticket-unfrozen') frozen.delete(keyOf(seen));
    };
    /** `C db`: the last change of that member's booth.conf removed the ticket. */
    const removed = new Set<string>();
    const onFault = (item: PlanItem): void => {
      if (item.kind === 'members') lists.set(item.host, item.ring);
      if (item.kind === 'members' && item.ring.length === 0) noteRemoval(item.host);
      if (item.kind !== 'reload') return;
      removed[item.values === null ? 'add' : 'delete'](`${item.host} ${item.ticket}`);
    };
    const judgeList = (host: string, text: string): void => {
      if (estranged.has(host)) return;
      for (const { name } of tickets) {
        const holder = holdersOf(name)[0];
        if (holder === undefined || frozen.has(`${host} ${name}`)) continue;
        // A member follows no site that it has removed. Such a site may run the service only while it has not left the ring, or
        // if it has left in maintenance mode.
        const mayStillRun = !isLeaving(plan, holder.name) || holder.isInMaintenance();
        if (lists.get(host)?.includes(holder.name) === false && mayStillRun) continue;
        const line = text.split('\n').find((one) => one.startsWith(`ticket: ${name},`));
        if (line === undefined && removed.has(`${host} ${name}`)) continue;
        if (line?.includes(`leader: ${addressOf(holder.name)}`) !== true)
          report(
            `after healing ${host} does not know that ${holder.name} holds ${name}: ${line ?? 'no line'}`,
          );
      }
    };
    return {
      observe: (seen) => {
        book.observe(seen);
        witness.observe(seen);
        forgetfulMajority.observe(seen);
        if (seen.kind === 'forgot') forgetful.add(seen.host);
        if (seen.kind === 'logged') onLogged(seen);
        endAbandonment(seen);
        if (seen.kind === 'fault' && !seen.isOver) onFault(seen.item);
        inform(seen);
        if (seen.kind === 'healed') healedAtMs = nowMs();
        if (seen.kind === 'sent' && seen.message.command === 'req-vote')
          stoodAtMs.set(`${seen.host} ${seen.message.ticket}`, nowMs());
        if (seen.kind === 'ended') judgeEnd();
        if (seen.kind === 'listed') judgeList(seen.host, seen.text);
        if (seen.kind === 'process' && seen.what === 'crashed')
          report(`the daemon of ${seen.host} crashed: ${seen.why}`);
      },
    };
  },
};
