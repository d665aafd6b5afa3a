/** Reads the notes of the keepers at all sites, and gives them orders. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { KeeperNote, KeeperTask } from '../../../api/postgres-notes.ts';
import { ok, type Problem, type Result } from '../../../base/problem.ts';
import { askKeeperDesk, readCopies, type CopyAsker } from '../../../client/ask-copies.ts';
import { notesKey, openNote } from '../../../host/postgres/sealed-notes.ts';
import { PostgresFailure } from '../../../host/postgres/server.ts';
import { sealJson } from '../../../host/sealed-json.ts';
import { SEALED_MAX } from '../../../ring/member/keeper-report.ts';
import type { KeeperRequest } from '../../../ring/member/keeper-requests.ts';
import type { Session } from './session.ts';

export interface KeeperAt extends CopyAsker {
  readonly at: string;
  readonly password: string;
}

/** null: the daemon has no recent note of its keeper. */
async function exchange(
  keeper: KeeperAt,
  content: Pick<KeeperRequest, 'order'>,
): Promise<Result<KeeperNote | null, Problem>> {
  const view = await askKeeperDesk(keeper, content);
  if (!view.ok) return view;
  const { note } =
    view.value.sites[view.value.copies.sites.findIndex(({ isSelf }) => isSelf)] ?? {};
  return ok(note === undefined ? null : openNote(note, keeper.password));
}

export async function noteAt(keeper: KeeperAt): Promise<KeeperNote> {
  const note = await exchange(keeper, {});
  if (note.ok && note.value !== null) return note.value;
  throw new PostgresFailure(
    `the keeper at ${keeper.at} does not answer${note.ok ? '' : ` (${note.error.message})`}; see "geo status ${keeper.ticket}"`,
    'keeper-silent',
  );
}

/** The standbys first. */
export function allKeepers(session: Session): readonly KeeperAt[] {
  const { record, copies, ticket, ring } = session;
  if (record === null)
    throw new PostgresFailure(
      `this host has no PostgreSQL server for ticket "${ticket}"; run the command on a host that has one`,
      'postgres-wrong-site',
    );
  return copies.sites
    .map(({ address }) => ({ ring, ticket, at: address, password: record.offer.password }))
    .toSorted((a, b) => Number(a.at === copies.holder) - Number(b.at === copies.holder));
}

const ASK_EVERY_MS = 200;
/** A restart includes checkpoints of a large server. */
const ORDER_MS = 3_600_000;
const SILENT_MS = 30_000;

type Reply = NonNullable<KeeperNote['reply']>;

function accepted({ at }: KeeperAt, { kind }: KeeperTask, reply: Reply): Reply {
  if (reply.failure === undefined) return reply;
  throw kind === 'check'
    ? new PostgresFailure(
        `the configuration would not work at ${at}: ${reply.failure}; nothing was changed`,
        'postgres-settings',
      )
    : new PostgresFailure(`${at}: ${reply.failure}`, 'postgres-order-failed');
}

/** Throws if the keeper refuses the task, or if its outcome is unknown. */
export async function orderTask(keeper: KeeperAt, task: KeeperTask): Promise<Reply> {
  const { run, reply: last } = await noteAt(keeper);
  const id = randomUUID();
  const order = sealJson({ id, after: last?.id ?? run, task }, notesKey(keeper.password));
  if (order.length > SEALED_MAX)
    throw new PostgresFailure(
      'the settings have more than 25 kB after compression; change fewer at once',
      'postgres-settings',
    );
  const failed = (why: string): PostgresFailure =>
    new PostgresFailure(`${keeper.at}: ${why}`, 'postgres-order-failed');
  const startedMs = performance.now();
  for (
    let heardMs = startedMs;
    performance.now() - heardMs < SILENT_MS && heardMs - startedMs < ORDER_MS;
    await pause(ASK_EVERY_MS)
  ) {
    const note = await exchange(keeper, { order });
    if (!note.ok || note.value === null) continue;
    const { reply } = note.value;
    heardMs = performance.now();
    if (reply?.id === id) return accepted(keeper, task, reply);
    if (note.value.run !== run) break;
    if (reply?.id !== last?.id) throw failed('another command has come first; run this one again');
  }
  throw failed(
    `the keeper has not answered, so the outcome is unknown; see "geo status ${keeper.ticket}"`,
  );
}

/** Whether the holder considers that site current. */
export async function isCurrentAt(
  session: Session,
  holder: string,
  site: string,
): Promise<boolean> {
  const copies = await readCopies({ ...session, at: holder });
  return (
    copies.ok && copies.value.sites.some(({ address, isBehind }) => address === site && !isBehind)
  );
}
