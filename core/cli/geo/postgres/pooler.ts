/** Runs `geo postgres pooler add|remove|list`, which manage the PgBouncer instances that hold the clients during a move. */
import { isIPv6 } from 'node:net';
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { KeeperTask } from '../../../api/postgres-notes.ts';
import type { PoolerRecord, Pooler } from '../../../api/postgres-poolers.ts';
import { poolerName, isLoopbackHost } from '../../../api/postgres-poolers.ts';
import { withPort } from '../../../base/address.ts';
import { assert } from '../../../base/assert.ts';
import { readBounded } from '../../../host/bounded-file.ts';
import { PostgresFailure, waitFor } from '../../../host/postgres/server.ts';
import { printable, tell, printJson } from '../../terminal/terminal.ts';
import { tableOf } from '../status/status-table.ts';
import { noteAt, type KeeperAt, orderTask, allKeepers } from './keepers.ts';
import { postgresCommand, warnOf, type Session } from './session.ts';

const USUAL_PORT = 6432;
const PASSWORD_BYTES_MAX = 1024;
const SPREAD_MS = 5000;

const refusal = (message: string): PostgresFailure =>
  new PostgresFailure(message, 'postgres-pooler');

export function placeOfPooler(word = ''): Pick<Pooler, 'host' | 'port'> {
  const [, bracketed, plain, port = USUAL_PORT] =
    /^(?:\[([\da-f:.]+)\]|([\w.-]+))(?::(\d{1,5}))?$/i.exec(isIPv6(word) ? `[${word}]` : word) ??
    [];
  const host = bracketed ?? plain;
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535)
    throw refusal(`name the PgBouncer as HOST or HOST:PORT after the ticket, found "${word}"`);
  return { host: host.toLowerCase(), port: Number(port) };
}

export function passwordInFile(path: string | undefined): string {
  if (path === undefined)
    throw refusal('name the file with the password of the console: --password-file FILE');
  const bytes = readBounded(path, {
    bytesMax: PASSWORD_BYTES_MAX,
    isSecret: true,
    mayBePipe: true,
  });
  if (!bytes.ok) throw refusal(`the password file ${bytes.error.message}`);
  const text = new TextDecoder().decode(bytes.value).replace(/[\r\n]+$/, '');
  if (text === '' || /[\r\n\0\uFFFD]/.test(text))
    throw refusal(`${path} must have only the password, as one line of UTF-8 text`);
  return text;
}

async function recordAt(keeper: KeeperAt): Promise<PoolerRecord> {
  const { poolers } = await noteAt(keeper);
  if (poolers === undefined)
    throw refusal(
      `the keeper at ${keeper.at} is from a release before 0.5.0; upgrade that site first`,
    );
  return poolers;
}

function ownKeeper(session: Session): KeeperAt {
  const own = allKeepers(session).find(({ at }) => at === session.self);
  assert(own !== undefined, 'the command runs at a site');
  return own;
}

type ListChange = Extract<KeeperTask, { pooler: Pooler }>;

/** Of two changes at different sites at the same time, one is overwritten and has to be repeated. */
async function changeList(session: Session, task: ListChange, what: string): Promise<void> {
  if (session.call.flags.has('--dry-run')) return tell(session.terminal, 'info', `would ${what}`);
  for (let tries = session.copies.sites.length; tries > 0; tries -= 1)
    if (await spreadChange(session, task)) return showPoolers(session);
  throw refusal(
    `cannot ${what}, because other commands keep changing the poolers; run this one again`,
  );
}

async function spreadChange(session: Session, task: ListChange): Promise<boolean> {
  const own = ownKeeper(session);
  const { remark } = await orderTask(own, task);
  if (remark !== undefined) warnOf(session, remark);
  for (const keeper of allKeepers(session)) {
    const agrees = (): Promise<boolean> =>
      Promise.all([recordAt(keeper), recordAt(own)]).then(
        ([theirs, ours]) => isDeepStrictEqual(theirs.poolers, ours.poolers),
        () => false,
      );
    if (!(await waitFor(agrees, SPREAD_MS, 100)))
      warnOf(
        session,
        `the keeper at ${keeper.at} does not answer; it gets the change when it is back`,
      );
  }
  const found = (await recordAt(own)).poolers.find(
    (one) => poolerName(one) === poolerName(task.pooler),
  );
  return task.kind === 'remove-pooler'
    ? found === undefined
    : isDeepStrictEqual(found, { ...found, ...task.pooler });
}

/** Without the keeper of this site, nobody would redirect or resume the poolers on its host. */
export async function refuseWithOwnPoolers(session: Session): Promise<void> {
  const record = await recordAt(ownKeeper(session)).catch(() => null);
  const own = record?.poolers.find(({ site }) => site === session.self);
  if (own !== undefined)
    throw refusal(
      `PgBouncer ${poolerName(own)} depends on this site; first run: geo postgres pooler remove ${session.ticket} ${withPort(own.host, own.port)}`,
    );
}

export const poolerAdd = postgresCommand(
  async (session) => {
    const {
      call: {
        words: [, word, ...databases],
        flags,
      },
      self,
    } = session;
    const [place, include] = [placeOfPooler(word), flags.get('--include')];
    const pooler: Pooler = {
      ...place,
      user: flags.get('--admin-user') ?? 'pgbouncer',
      password: passwordInFile(flags.get('--password-file')),
      databases,
      ...(include !== undefined || isLoopbackHost(place.host) ? { site: self } : {}),
      ...(include === undefined ? {} : { include: resolve(include) }),
    };
    const keepers = allKeepers(session);
    await Promise.all(keepers.map(recordAt));
    // Any site may have to look after a pooler on another host.
    for (const keeper of keepers.filter(({ at }) => (pooler.site ?? at) === at))
      await orderTask(keeper, { kind: 'check-pooler', pooler });
    await changeList(
      session,
      { kind: 'add-pooler', pooler },
      `add PgBouncer ${poolerName(pooler)}`,
    );
  },
  { takesMore: true },
);

export const poolerRemove = postgresCommand(
  async (session) => {
    const [, word, site = session.self, surplus] = session.call.words;
    if (surplus !== undefined) throw refusal('name one PgBouncer');
    const name = poolerName({ ...placeOfPooler(word), site });
    const pooler = (await recordAt(ownKeeper(session))).poolers.find(
      (one) => poolerName(one) === name,
    );
    if (pooler === undefined)
      throw refusal(
        `ticket "${session.ticket}" has no PgBouncer ${name}; see "geo postgres pooler list ${session.ticket}"`,
      );
    await changeList(session, { kind: 'remove-pooler', pooler }, `remove PgBouncer ${name}`);
  },
  { takesMore: true },
);

export const poolerList = postgresCommand(showPoolers);

async function showPoolers(session: Session): Promise<void> {
  const { call, terminal, ticket } = session;
  const { poolers } = await recordAt(ownKeeper(session));
  if (call.format === 'json')
    return printJson(terminal, {
      ticket,
      poolers: poolers.map(({ password: _password, listed: _listed, ...shown }) => shown),
    });
  const rows = poolers.map((one) => [
    poolerName(one),
    one.user,
    one.databases.join(', ') || 'all',
    one.include ?? 'its balancer',
  ]);
  terminal.out(
    printable(
      rows.length === 0
        ? `Ticket "${ticket}" has no PgBouncer.\n`
        : tableOf(['PgBouncer', 'User', 'Databases', 'Follows through'], rows),
    ),
  );
}
