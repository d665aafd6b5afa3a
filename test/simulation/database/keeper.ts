/** Runs the shipped `stepKeeper` against the model of a server, and against the simulated daemon of its site. */
import type { KeeperNote, KeeperOrder } from '../../../site/data/postgres/documents/notes.ts';
import type { KeeperView } from '../../../core/ring/member/keeper-requests.ts';
import type { RequestContent } from '../../../core/ring/wire/extended-requests.ts';
import type { ClientAnswer } from '../../../core/ring/wire/message.ts';
import type {
  ActionResult,
  KeeperAction,
  Outcome,
} from '../../../site/data/postgres/decide/actions.ts';
import type { KeeperFacts } from '../../../site/data/postgres/decide/facts.ts';
import { newKeeperMemory } from '../../../site/data/postgres/decide/memory.ts';
import { ringRecordOf, type RingRecord } from '../../../site/data/postgres/decide/ring-record.ts';
import { stepKeeper, type KeeperStep } from '../../../site/data/postgres/decide/step.ts';
import { resourceOf } from '../../../site/simulation/engine/embedded/site-document.ts';
import { skewed } from '../../../site/simulation/engine/streams.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { createClients } from '../clients.ts';
import { timelineAt } from './records.ts';
import {
  applyToModel,
  carry,
  observeModel,
  walOf,
  type DatabaseSite,
  type DatabaseWorld,
} from './server.ts';

export type AskDaemon = (
  site: DatabaseSite,
  request: RequestContent | { command: 'keeper'; text: string },
  done: (answer: ClientAnswer | null) => void,
) => void;

const ANSWER_MS = 5000;

function once<T>(
  world: DatabaseWorld,
  done: (value: T) => void,
  late: NoInfer<T>,
): (value: T) => void {
  let isDone = false;
  const finish = (value: T): void => {
    if (isDone) return;
    isDone = true;
    done(value);
  };
  world.ring.time.after(ANSWER_MS, () => finish(late));
  return finish;
}

export function daemonAsker(world: DatabaseWorld): AskDaemon {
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
    if (client === null) ring.time.after(1, () => done(null));
    else open.set(client.connection, once(world, done, null));
  };
}

export interface SimulatedKeeper {
  isAlive: boolean;
  intent: KeeperFacts['intent'];
  order: KeeperOrder | null;
  last: KeeperStep | null;
}

export function startKeeper(
  world: DatabaseWorld,
  site: DatabaseSite,
  ask: AskDaemon,
  intent: KeeperFacts['intent'],
): SimulatedKeeper {
  const {
    ring: { time },
    random,
    ticket,
  } = world;
  const keeper: SimulatedKeeper = { isAlive: true, intent, order: null, last: null };
  const setup = {
    run: String(random.nextU32()),
    resource: hostOf(world.ring, site.name).pacemaker === null ? resourceOf(ticket) : ticket,
    ticket,
    maxLagBytes: null,
    keepWalBytes: 1 << 30,
  };
  const finished: Outcome[] = [];
  let [ring, version, steps]: [RingRecord | null, string, number] = [null, '', 0];
  const decide = (outcomes: Outcome[]): void => {
    if (!keeper.isAlive) return;
    const facts = {
      nowMs: time.nowMs(),
      setup,
      intent: keeper.intent,
      order: keeper.order,
      ring,
      outcomes,
      needsHigherLimits: false,
      diskSilentMs: 0,
      isDiskFull: false,
      ...observeModel(world, site),
    };
    const step = (keeper.last = stepKeeper(keeper.last?.memory ?? newKeeperMemory, facts));
    for (const action of step.actions)
      perform({ world, site, ask, keeper }, action, (result) =>
        finished.push({ action, ...result }),
      );
    time.after(
      step.actions.length > 0 ? Math.min(step.pauseMs, 150) : Math.max(step.pauseMs, 100),
      observe,
    );
  };
  const observe = (): void => {
    const outcomes = finished.splice(0);
    steps += 1;
    // News of the ring may arrive late, except for the effect of the keeper's own change.
    if (
      !keeper.isAlive ||
      (steps % 3 !== 1 && !outcomes.some(({ action }) => action.kind === 'change-record'))
    )
      return decide(outcomes);
    const report = keeper.last && {
      ...keeper.last.report,
      summary: { ...keeper.last.report.summary, note: JSON.stringify(keeper.last.note) },
    };
    ask(
      site,
      { command: 'keeper', text: JSON.stringify({ ticket, report: report ?? undefined }) },
      (answer) => {
        const view = answer?.form === 'text' ? (JSON.parse(answer.text) as KeeperView) : null;
        if (view?.version !== version)
          [version, ring] = [
            view?.version ?? '',
            view && ringRecordOf(view, (text) => JSON.parse(text) as KeeperNote),
          ];
        decide(outcomes);
      },
    );
  };
  time.after(skewed(random, 50, 500), observe);
  return keeper;
}

interface Performer {
  readonly world: DatabaseWorld;
  readonly site: DatabaseSite;
  readonly ask: AskDaemon;
  readonly keeper: SimulatedKeeper;
}

function perform(
  { world, site, ask, keeper }: Performer,
  action: KeeperAction,
  done: (result: ActionResult) => void,
): void {
  if (action.kind === 'ask-primary')
    return askPrimary(world, site, action.site, once(world, done, { failure: 'no answer' }));
  if (action.kind !== 'change-record' || action.wanted.kind !== 'next-floor')
    world.ledger.trace(site, JSON.stringify(action).slice(0, 160));
  if (action.kind === 'change-record')
    return ask(
      site,
      { command: 'change-copy', wanted: action.wanted, token: action.token },
      (answer) =>
        done(
          answer?.form === 'ticket' && answer.result === 'success' ? {} : { failure: 'not stored' },
        ),
    );
  const busyMs =
    action.kind === 'checkpoint'
      ? Math.max(0, site.untilMs.checkpointing - world.ring.time.nowMs())
      : 0;
  world.ring.time.after(busyMs + skewed(world.random, 5, 800), () => {
    if (!keeper.isAlive) return;
    applyToModel(world, site, action);
    done((action.kind === 'obey' ? site.obey?.(action.task) : undefined) ?? {});
  });
}

function askPrimary(
  world: DatabaseWorld,
  site: DatabaseSite,
  host: string,
  done: (result: ActionResult) => void,
): void {
  for (const there of world.sites.filter(({ address }) => address === host))
    carry(world, site, there, () => {
      const { process, disk } = there;
      const upstream = {
        host,
        wal: walOf(disk),
        oldestLsn: 0,
        isCheckpointed: process?.checkpointTimeline === timelineAt(disk.last),
      };
      const result = process?.role === 'primary' ? { upstream } : {};
      carry(world, there, site, () => done(result));
    });
}
