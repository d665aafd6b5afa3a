/** The connection of a simulated keeper to its daemon. Like `keeper/ring-link.ts`, it keeps one request open, which news ends. */
import { stableReportText, type KeeperReport } from '../../../core/ring/member/keeper-report.ts';
import type { KeeperView } from '../../../core/ring/member/keeper-requests.ts';
import type { RequestContent, WantedCopy } from '../../../core/ring/wire/extended-requests.ts';
import type { ClientAnswer } from '../../../core/ring/wire/message.ts';
import { ringRecordOf, type RingRecord } from '../../../site/data/postgres/decide/ring-record.ts';
import type { KeeperNote } from '../../../site/data/postgres/documents/notes.ts';
import { chance, skewed } from '../../../site/simulation/engine/streams.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { createClients } from '../clients.ts';
import type { SimulatedKeeper } from './keeper.ts';
import type { DatabaseSite, DatabaseWorld } from './server.ts';

export type AskDaemon = (
  site: Pick<DatabaseSite, 'name'>,
  request: RequestContent | { command: 'keeper'; text: string },
  done: (answer: ClientAnswer | null) => void,
) => void;

const ANSWER_MS = 5000;
const POLL_MS = 500;

export const isWorking = ({ isAlive, isHung }: SimulatedKeeper): boolean => isAlive && !isHung;

/** Calls `done` once: with the first value, or with `late` when the time has run out. */
export function once<T>(
  { ring: { time } }: Pick<DatabaseWorld, 'ring'>,
  done: (value: T) => void,
  late: NoInfer<T>,
  limitMs = ANSWER_MS,
): (value: T) => void {
  const due = time.after(limitMs, () => finish(late));
  const finish = (value: T): void => {
    if (due.call === null) return;
    time.cancel(due);
    done(value);
  };
  return finish;
}

export function daemonAsker(world: Pick<DatabaseWorld, 'ring' | 'ticket'>): AskDaemon {
  const { ring, ticket } = world;
  const open = new Map<number, (answer: ClientAnswer | null) => void>();
  const clients = createClients(ring, ({ connection, answer }) => {
    const finish = open.get(connection);
    open.delete(connection);
    ring.time.after(0, () => finish?.(answer));
  });
  return ({ name }, request, done) => {
    const host = hostOf(ring, name);
    const sender = { ticket, from: host.member.id };
    const client = clients.send(name, { ...request, ...sender }, host);
    const limitMs = request.command === 'keeper' ? 2 * ANSWER_MS : ANSWER_MS;
    if (client === null) ring.time.after(1, () => done(null));
    else open.set(client.connection, once(world, done, null, limitMs));
  };
}

export type SimulatedLink = ReturnType<typeof linkToRing>;

export function linkToRing(
  world: DatabaseWorld,
  site: DatabaseSite,
  ask: AskDaemon,
  keeper: SimulatedKeeper,
) {
  const { ring, random, ticket } = world;
  let [record, version]: [RingRecord | null, string] = [null, ''];
  let unsent: KeeperReport | undefined;
  let [sent, accepted, essence] = [0, 0, ''];
  const accept = (answer: ClientAnswer | null): void => {
    const view = answer?.form === 'text' ? (JSON.parse(answer.text) as KeeperView) : null;
    if (view === null) essence = '';
    if ((view?.version ?? '') === version) return;
    version = view?.version ?? '';
    record = view && ringRecordOf(view, (text) => JSON.parse(text) as KeeperNote);
    keeper.wake();
  };
  const exchange = (isWaiting: boolean, done?: () => void): void => {
    if (!isWorking(keeper)) return;
    const number = (sent += 1);
    const text = JSON.stringify({ ticket, report: unsent, known: isWaiting ? version : undefined });
    unsent = undefined;
    ask(site, { command: 'keeper', text }, (answer) => {
      if (number >= accepted) accept(answer);
      accepted = Math.max(accepted, number);
      done?.();
      if (number !== sent) return;
      // On a busy host, news of the ring arrives late.
      const lateMs = chance(random, 0.2) ? skewed(random, 10, 1500) : 0;
      ring.time.after(answer === null ? POLL_MS : lateMs, () => number === sent && exchange(true));
    });
  };
  return {
    record: () => record,
    refresh: (done: () => void) => exchange(false, done),
    publish: (report: KeeperReport, note: KeeperNote): void => {
      const before = essence;
      unsent = { ...report, summary: { ...report.summary, note: JSON.stringify(note) } };
      essence = stableReportText(unsent);
      if (essence !== before && record !== null) exchange(true);
    },
    /** The record shows the effect of the change when `done` is called. */
    change: (wanted: WantedCopy, token: number, done: (isStored: boolean) => void): void =>
      ask(site, { command: 'change-copy', wanted, token }, (answer) =>
        exchange(false, () => done(answer?.form === 'ticket' && answer.result === 'success')),
      ),
  };
}
