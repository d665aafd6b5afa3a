/**
 * Carries out moves of tickets requested over HTTP. A move continues when its client disconnects. Moves under
 * way are saved, so that a restarted daemon finishes them.
 */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { findMember } from '../../ring/config/own-member.ts';
import type { Defer, Log } from '../../ring/member/ports.ts';
import { holderOf } from '../../ring/move/known-holder.ts';
import type { MoveState } from '../../ring/move/model.ts';
import { readRecord, recordOf, resumeMove, type MoveRecord } from '../../ring/move/record.ts';
import { newMove } from '../../ring/move/step.ts';
import type { ChangeNotices } from '../change-notices.ts';
import { planChange } from '../grant/dry-run.ts';
import { reachable, type ChangeSettings } from '../grant/send-to-site.ts';
import { logMoveEnd, logMoveStart, moveDocument } from './describe-move.ts';
import { apiLimits } from '../http/limits.ts';
import type { Begun, Moves, WantedMove } from '../http/world.ts';
import { orderMove, planDocument, type PlanWorld } from './plan-move.ts';
import { moveRequests } from './move-requests.ts';
import { runMove, type MoveRun } from './move-run.ts';
import { savedList, type ListFile, type SavedList } from './saved-under-way.ts';

export interface MoveWorld extends PlanWorld {
  /** The settings in force; read them at each use. */
  readonly settings: ChangeSettings;
  readonly log: Log;
  readonly file: ListFile;
  readonly changes: ChangeNotices;
  readonly defer: Defer;
}

/** Continues the moves that an earlier daemon has left; resolves when they are read. */
export async function ringMoves(world: MoveWorld): Promise<Moves> {
  const file = savedList(world, readRecord);
  const book: Book = { world, runs: new Map(), beginning: new Set(), file };
  world.changes.listen(() => {
    for (const run of underWay(book)) run.changed();
  });
  for (const record of await file.read()) {
    const { now, epochMs } = world.moment();
    start(book, resumeMove(record, { nowMs: now, epochMs }));
  }
  return {
    plan: async (wanted) => {
      const order = await orderMove(world, { ...wanted, user: '' });
      return order.ok ? ok(await planDocument(world, order.value)) : order;
    },
    planChange: (wanted) => planChange(world, wanted),
    begin: (wanted) => begin(book, wanted),
    since: (epochMs) =>
      [...book.runs.values()]
        .map((run) => moveDocument(run.state()))
        .filter((move) => (move.steps?.at(-1)?.endedEpochMs ?? Infinity) >= epochMs)
        .toReversed(),
    underWay: () => underWay(book).map((run) => moveDocument(run.state())),
    find: (id) => {
      const run = book.runs.get(id);
      return run === undefined ? null : moveDocument(run.state());
    },
    cancel: (id, reason) => {
      const run = book.runs.get(id);
      if (run === undefined) return null;
      run.cancel(reason);
      return moveDocument(run.state());
    },
  };
}

/** All moves of this daemon. */
interface Book {
  readonly world: MoveWorld;
  /** By id, including the last ended ones. */
  readonly runs: Map<string, MoveRun>;
  /** Tickets whose move is being saved before it starts. */
  readonly beginning: Set<string>;
  readonly file: SavedList<MoveRecord>;
}

async function begin(book: Book, wanted: WantedMove): Promise<Result<Begun, Problem>> {
  const before = findOther(book, wanted);
  if (before !== null) return before;
  const order = await orderMove(book.world, wanted);
  if (!order.ok) return order;
  // Another request may have started a move meanwhile.
  const other = findOther(book, wanted);
  if (other !== null) return other;
  if (!makeRoom(book)) {
    const message = `${String(apiLimits.operationsMax)} moves are still in progress: try again when one has ended`;
    return err(problem('change-too-many', message));
  }
  const state = newMove(order.value, book.world.moment().now);
  const records = [...recordsOf(book), recordOf(state)];
  book.beginning.add(wanted.ticket);
  const written = await book.file.write(records);
  book.beginning.delete(wanted.ticket);
  return written.ok ? ok(begunOf(start(book, state))) : written;
}

/** The ticket's move under way if it has the same target, or why there can be no second one; null: none. */
function findOther(book: Book, { ticket, site }: WantedMove): Result<Begun, Problem> | null {
  const run = underWay(book).find((one) => one.state().order.ticket === ticket);
  if (run === undefined) {
    const message = `another move of ${ticket} is just starting: try again in a moment`;
    return book.beginning.has(ticket) ? err(problem('move-under-way', message)) : null;
  }
  const { order, returning } = run.state();
  const { config, self } = book.world.member.setup;
  const to = site === undefined ? ok(null) : findMember(config.members, site, self);
  if (!to.ok) return to;
  const isSame = to.value === null || to.value.address.text === order.to;
  if (isSame && returning === null) return ok(begunOf(run));
  const way = returning === null ? `to ${order.to}` : `back to ${order.from}`;
  const message = `${ticket} is already being moved ${way} (operation ${order.id}): wait until that has ended, or cancel it`;
  return err(problem('move-under-way', message));
}

const underWay = ({ runs }: Book): readonly MoveRun[] =>
  [...runs.values()].filter((run) => run.state().stage.kind !== 'ended');

/** Drops the oldest ended moves; false: too many are still under way. */
function makeRoom(book: Book): boolean {
  const active = new Set(underWay(book));
  const ended = [...book.runs].filter(([, run]) => !active.has(run));
  for (const [id] of ended.slice(0, -apiLimits.operationsKeptMax)) book.runs.delete(id);
  return active.size < apiLimits.operationsMax;
}

function start(book: Book, state: MoveState): MoveRun {
  const { log, member, moment, settings } = book.world;
  const { order } = state;
  const run = runMove(state, {
    ...book.world,
    ask: moveRequests(settings, log),
    dial: (site, request) => settings.dial(reachable(settings, site), request),
    keep: () => book.file.keep(() => recordsOf(book)),
  });
  book.runs.set(order.id, run);
  logMoveStart(log, state);
  book.world.changes.note();
  void run.ended.then(() => {
    const holder = holderOf(member, order.ticket, moment());
    const known = member.tickets.get(order.ticket)?.state.term ?? null;
    logMoveEnd(log, run.state(), holder.kind === 'site' ? holder.term : known);
    book.world.changes.note();
  });
  return run;
}

const recordsOf = (book: Book): readonly MoveRecord[] =>
  underWay(book).map((run) => recordOf(run.state()));

const begunOf = (run: MoveRun): Begun => ({
  now: () => moveDocument(run.state()),
  ended: run.ended,
});
