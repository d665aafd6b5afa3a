/** Gives the role the password in force, and ends the sessions that anybody but the sites has opened with a former one. */
import { lookup } from 'node:dns/promises';
import { BlockList, isIPv6 } from 'node:net';
import type { RingRecord } from '../decide/ring-record.ts';
import { sessionsOfSites } from '../decide/secrets.ts';
import type { Keyring } from '../documents/secrets.ts';
import { connectLocally, using, type SqlConnection } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';
import { ROLE } from '../server/replication-settings.ts';
import {
  acceptsPassword,
  readRolePassword,
  setPasswordStatement,
} from '../server/role-password.ts';
import { sqlText, type Server } from '../server/server.ts';

/** A login that has begun before the change shows only when it is complete, so the sessions are checked for a while. */
export interface Sweep {
  /** Sessions that have begun before this time of the server may have used a former password. */
  readonly before: string;
  readonly untilMs: number;
  readonly spared: Set<number>;
}

/** Twice PostgreSQL's default for `authentication_timeout`. */
const SWEEP_MS = 120_000;
const STATEMENT_MS = 10_000;
const END_MS = 3000;

export interface RoleCheck {
  readonly ring: RingRecord;
  readonly isPrimary: boolean;
  readonly keyring: Keyring;
  readonly sweep: Sweep | null;
  readonly say: (text: string) => void;
}

const familyOf = (address: string): 'ipv4' | 'ipv6' => (isIPv6(address) ? 'ipv6' : 'ipv4');

async function addressesOfSites({ self, others }: RingRecord): Promise<BlockList> {
  const names = [self, ...others].flatMap(({ isRemoved, address, note }) =>
    isRemoved ? [] : [address, note?.host ?? address, ...(note?.access?.sources ?? [])],
  );
  const found = await Promise.all(names.map((name) => lookup(name, { all: true }).catch(() => [])));
  const list = new BlockList();
  for (const { address } of found.flat()) list.addAddress(address, familyOf(address));
  return list;
}

const newSweep = async ({ run }: SqlConnection): Promise<Sweep> => ({
  before: String(await run('select extract(epoch from clock_timestamp())::text')),
  untilMs: performance.now() + SWEEP_MS,
  spared: new Set(),
});

/** True: there was one to end. */
async function endSessions(
  { rows, run }: SqlConnection,
  { before, spared }: Sweep,
  check: RoleCheck,
): Promise<boolean> {
  const from = `from pg_stat_activity where usename = '${ROLE}'`;
  const found = await rows(
    `select pid, application_name, host(client_addr), extract(epoch from backend_start) <= ${sqlText(before)}::numeric ${from}`,
  );
  const isDoubted = ([pid, , , isOld]: readonly string[]): boolean =>
    isOld === 't' && !spared.has(Number(pid));
  if (!found.some(isDoubted)) return false;
  const sites = await addressesOfSites(check.ring);
  const sessions = found.map(([pid, name = '', address = '']) => ({
    pid: Number(pid),
    name,
    isFromSite: address !== '' && sites.check(address, familyOf(address)),
  }));
  for (const { pid } of sessionsOfSites(sessions, check)) spared.add(pid);
  for (const [pid, , address] of found.filter(isDoubted)) {
    const [session, origin] = [`${from} and pid = ${String(Number(pid))}`, address || 'this host'];
    await run(`select pg_terminate_backend(pid, ${String(END_MS)}) ${session}`);
    if ((await run(`select true ${session}`)) === true)
      throw new PostgresFailure(`a session of the role ${ROLE} from ${origin} does not end`);
    check.say(
      `a session of the role ${ROLE} from ${origin} was ended, because the password has changed`,
    );
  }
  return found.some(isDoubted);
}

/** The commit must not wait for a standby, which may need the new password to connect. */
const SETTINGS = ['synchronous_commit=local', 'default_transaction_read_only=off'];

/** `serial`: of the role's password afterwards; null: the role does not exist. */
export const checkRole = (
  server: Server,
  check: RoleCheck,
): Promise<{ readonly serial: number | null; readonly sweep: Sweep | null }> =>
  using(connectLocally(server, { timeoutMs: STATEMENT_MS, settings: SETTINGS }), async (sql) => {
    const { current, clearedSerial } = check.keyring;
    let { sweep } = check;
    const role = await readRolePassword(sql);
    if (role === null) return { serial: null, sweep };
    const isOutdated = check.isPrimary && role.serial < current.serial;
    const isCleared = role.serial === clearedSerial;
    if (isOutdated || !isCleared) sweep = await newSweep(sql);
    if (sweep === null) return { serial: role.serial, sweep };
    // This comes first, because such a session could lock the role, or read the new verifier from the WAL.
    const hasEnded = await endSessions(sql, sweep, check);
    // A role that has gone back is noted first, so that a failure after its change cannot look like a finished one.
    const isDue = role.serial === current.serial ? hasEnded || !isCleared : isOutdated && isCleared;
    if (!check.isPrimary || !isDue) return { serial: role.serial, sweep };
    // A role may change its own password, so the change counts only if it has outlasted the sessions.
    for (let attempts = 0; attempts < 3; attempts += 1) {
      const now = await readRolePassword(sql);
      if (now?.serial === current.serial && acceptsPassword(now, current.password))
        return { serial: current.serial, sweep };
      await sql.run(setPasswordStatement(current));
      check.say(`the role ${ROLE} has got the password in force`);
      sweep = { ...(await newSweep(sql)), spared: sweep.spared };
      await endSessions(sql, sweep, check);
    }
    throw new PostgresFailure(`something keeps changing the password of the role ${ROLE}`);
  });
