/** Reads the notes of the keepers at all sites, and gives them orders. */
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import type { KeeperNote, KeeperOrder, KeeperTask } from '../documents/notes.ts';
import { err, ok, problem, type Problem, type Result } from '../../../../core/base/problem.ts';
import { askKeeperDesk, readCopies, type CopyAsker } from '../../../../core/client/ask-copies.ts';
import { REQUEST_MS } from '../../../../core/client/dial.ts';
import { secretWith, serialOfSealed, type Keyring } from '../documents/secrets.ts';
import { keyringOf, readRecord } from '../server/record.ts';
import { openNote, sealForKeepers } from '../server/sealed-notes.ts';
import { waitFor } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import { SEALED_MAX } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperRequest } from '../../../../core/ring/member/keeper-requests.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { must, openDatabase } from './database.ts';
import { stoppedServer, type StoppedServer } from './stopped-server.ts';

export interface KeeperAt extends CopyAsker {
  readonly at: string;
  /** They may change while a command runs. */
  readonly secrets: { keyring: Keyring; readonly fetchAgain: () => Promise<Keyring> };
}

/** null: the daemon has no recent note of the keeper. */
async function exchange(
  keeper: KeeperAt,
  content: Pick<KeeperRequest, 'order'>,
): Promise<Result<KeeperNote | null, Problem>> {
  const view = await askKeeperDesk(keeper, content);
  if (!view.ok) return view;
  const { note } =
    view.value.sites[view.value.copies.sites.findIndex(({ isSelf }) => isSelf)] ?? {};
  if (note === undefined) return ok(null);
  const [{ secrets }, serial] = [keeper, serialOfSealed(note)];
  const isUnknown = (): boolean => secretWith(secrets.keyring, serial) === undefined;
  if (isUnknown() && serial > secrets.keyring.current.serial)
    secrets.keyring = await secrets.fetchAgain();
  return isUnknown()
    ? err(problem('keeper-silent', 'that site and this one do not have the same password yet'))
    : ok(openNote(note, secrets.keyring));
}

/** The keeper of a stopped resource takes no orders, but still keeps the list of poolers. */
export async function noteAt(keeper: KeeperAt, mayBeStopped = false): Promise<KeeperNote> {
  const note = await exchange(keeper, {});
  if (note.ok && note.value !== null) {
    if (mayBeStopped || note.value.isResourceStopped !== true) return note.value;
    throw new PostgresFailure(
      `the resource of the database is stopped at ${keeper.at}, so its keeper takes no orders; start it first, see "geo status ${keeper.ticket}"`,
      'keeper-silent',
    );
  }
  throw new PostgresFailure(
    `the keeper at ${keeper.at} does not answer${note.ok ? '' : ` (${note.error.message})`}; see "geo status ${keeper.ticket}"`,
    'keeper-silent',
  );
}

/** The keepers of one database, as an operation sees them. The functions throw if a keeper is silent or refuses. */
export interface Keepers {
  readonly ticket: string;
  readonly self: string;
  readonly holder: string | null;
  /** The standbys first. */
  readonly sites: readonly { readonly site: string; readonly isBehind: boolean }[];
  readonly note: (site: string, mayBeStopped?: boolean, timeoutMs?: number) => Promise<KeeperNote>;
  /** `signal` ends only the wait. The keeper finishes an order that it has taken. */
  readonly order: (site: string, task: KeeperTask, signal?: AbortSignal) => Promise<Reply>;
  /** The daemon of that site reports that the database is not set up there. */
  readonly hasNoServer?: (site: string) => Promise<boolean>;
  /** The server of this host if it is down. */
  readonly stoppedServer?: () => Promise<StoppedServer | null>;
  /** Whether the holder considers that site current. */
  readonly isCurrent: (holder: string, site: string) => Promise<boolean>;
  /** False after `limitMs`. */
  readonly until: (
    isDone: () => Promise<boolean>,
    limitMs: number,
    signal?: AbortSignal,
  ) => Promise<boolean>;
}

/** An operation calls it in its survey, when the ring is locked. */
export type OpenKeepers = () => Promise<Keepers>;

export const keepersOf =
  (context: OperationContext, ticket: string): OpenKeepers =>
  async () => {
    const database = await openDatabase(context, ticket);
    const { record, copies, ring, self } = database;
    if (record === null)
      throw new PostgresFailure(
        `this host has no PostgreSQL server for ticket "${ticket}"; run the command on a host that has one`,
        'postgres-wrong-site',
      );
    const { holder } = copies;
    const fetchAgain = async (): Promise<Keyring> =>
      Promise.resolve(keyringOf(readRecord(context.here().stateDir, ticket) ?? record));
    const secrets = { keyring: keyringOf(record), fetchAgain };
    const keeper = (at: string): KeeperAt => ({ ring, ticket, at, secrets });
    return {
      ticket,
      self,
      holder,
      sites: copies.sites
        .map(({ address, isBehind }) => ({ site: address, isBehind }))
        .toSorted((a, b) => Number(a.site === holder) - Number(b.site === holder)),
      note: (site, mayBeStopped, timeoutMs = REQUEST_MS) =>
        noteAt({ ...keeper(site), timeoutMs }, mayBeStopped),
      order: (site, task, signal) => orderTask(keeper(site), task, signal),
      hasNoServer: async (site) => {
        const view = must(await askKeeperDesk(database, {}));
        const index = view.copies.sites.findIndex(({ address }) => address === site);
        return view.sites[index]?.hasNoServer === true;
      },
      stoppedServer: () => stoppedServer(database, record),
      isCurrent: (at, site) => isCurrentAt(keeper(at), site),
      until: (isDone, limitMs, signal) => waitFor(isDone, limitMs, ASK_EVERY_MS, signal),
    };
  };

/** The keeper may have carried out the order. After any other failure, it has changed nothing. */
export class UnknownOutcome extends PostgresFailure {}

const ASK_EVERY_MS = 200;
/** A restart includes checkpoints of a large server. */
const ORDER_MS = 3_600_000;
const SILENT_MS = 30_000;

type Reply = NonNullable<KeeperNote['reply']>;

export function accepted<Answer extends Pick<Reply, 'failure'>>(
  at: string,
  { kind }: KeeperTask,
  reply: Answer,
): Answer {
  if (reply.failure === undefined) return reply;
  throw kind === 'check'
    ? new PostgresFailure(
        `the configuration would not work at ${at}: ${reply.failure}; nothing was changed`,
        'postgres-settings',
      )
    : new PostgresFailure(`${at}: ${reply.failure}`, 'postgres-order-failed');
}

/** Seals with the secret that the keeper has in force, and only once with each, because another text would wake the keeper. */
function orderSealer({ secrets }: KeeperAt, order: KeeperOrder): (note: KeeperNote) => string {
  const texts = new Map<number, string>();
  return (note) => {
    const { current } = secrets.keyring;
    const secret = secretWith(secrets.keyring, note.secrets?.current ?? current.serial) ?? current;
    const text = texts.get(secret.serial) ?? sealForKeepers(order, secret);
    texts.set(secret.serial, text);
    return text;
  };
}

/** Throws if the keeper refuses the task, or if its outcome is unknown. */
export async function orderTask(
  keeper: KeeperAt,
  task: KeeperTask,
  signal?: AbortSignal,
): Promise<Reply> {
  const first = await noteAt(keeper);
  const { run, reply: last } = first;
  const id = randomUUID();
  const sealFor = orderSealer(keeper, { id, after: last?.id ?? run, task });
  let order = sealFor(first);
  if (order.length > SEALED_MAX)
    throw new PostgresFailure(
      'the settings have more than 25 kB after compression; change fewer at once',
      'postgres-settings',
    );
  const startedMs = performance.now();
  for (
    let heardMs = startedMs;
    performance.now() - heardMs < SILENT_MS && heardMs - startedMs < ORDER_MS;
    await pause(ASK_EVERY_MS, undefined, { signal })
  ) {
    const note = await exchange(keeper, { order });
    if (!note.ok || note.value === null || note.value.isResourceStopped === true) continue;
    const { reply } = note.value;
    heardMs = performance.now();
    if (reply?.id === id) return accepted(keeper.at, task, reply);
    if (note.value.run !== run) break;
    order = sealFor(note.value);
    if (reply?.id !== last?.id)
      throw new PostgresFailure(
        `${keeper.at}: another command has come first; run this one again`,
        'postgres-order-failed',
      );
  }
  throw new UnknownOutcome(
    `${keeper.at}: the keeper has not answered, so the outcome is unknown; see "geo status ${keeper.ticket}"`,
    'postgres-order-failed',
  );
}

export async function isCurrentAt(holder: CopyAsker, site: string): Promise<boolean> {
  const copies = await readCopies(holder);
  return (
    copies.ok && copies.value.sites.some(({ address, isBehind }) => address === site && !isBehind)
  );
}
