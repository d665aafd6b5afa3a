/** Carries out the rules of `decide/secrets.ts`, beside the steps of the keeper. */
import { isDeepStrictEqual } from 'node:util';
import type { KeeperSummary } from '../../../../core/ring/member/keeper-report.ts';
import type { Resource } from '../agent/resource.ts';
import type { ActionResult } from '../decide/actions.ts';
import type { KeeperFacts } from '../decide/facts.ts';
import type { KeeperStep } from '../decide/step.ts';
import type { Observed, Watched } from './observe.ts';
import type { RingRecord } from '../decide/ring-record.ts';
import type { KeeperFinding } from '../decide/round.ts';
import {
  nextSerial,
  sourcesOfSecrets,
  stepKeyring,
  weaknessesOfSecrets,
  withFetched,
  withSecret,
} from '../decide/secrets.ts';
import { newestIn, type Keyring, type SecretsNote } from '../documents/secrets.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { storedPassword } from '../server/own-access.ts';
import { keyringOf } from '../server/record.ts';
import { writePasswordFile } from '../server/role-password.ts';
import { newSecret } from '../server/sealed-notes.ts';
import { hereOf, keepKeyring, ownSecrets, type OwnSecrets } from './own-secrets.ts';
import { checkRole, type Sweep } from './role-sessions.ts';

const JOBS = {
  store: 'store the secrets of the database',
  fetch: 'fetch the new replication password',
  role: 'change the password of the role geobooth',
} as const;
type Job = keyof typeof JOBS;

export interface SecretControl {
  readonly own: OwnSecrets;
  readonly wake: () => void;
  readonly say: (text: string) => void;
  readonly notBeforeMs: Record<Job, number>;
  readonly failures: Map<Job, { readonly why: string; readonly sinceMs: number }>;
  /** What is known of the server, as long as one process has one role. */
  server: { readonly subject: string; roleSerial: number | null; sweep: Sweep | null };
  /** The password file was last compared with this password. */
  filed: string | null;
}

export const newSecretControl = (
  resource: Resource,
  wake: () => void,
  say: (text: string) => void,
): SecretControl => ({
  own: ownSecrets(resource),
  wake,
  say,
  notBeforeMs: { store: 0, fetch: 0, role: 0 },
  failures: new Map(),
  server: { subject: '', roleSerial: null, sweep: null },
  filed: null,
});

export interface SecretsSeen {
  readonly ring: RingRecord | null;
  /** null: no server is open under this keeper. */
  readonly open: { readonly pid: number | null; readonly role: 'primary' | 'standby' } | null;
  /** The server answers the keeper. */
  readonly hasSession: boolean;
  readonly isRewinding: boolean;
}

/** The server of a stopped resource may have been handed back to its owner. */
export const secretsSeen = (
  { target }: Watched,
  { ring, intent }: Pick<KeeperFacts, 'ring' | 'intent'>,
  { server }: Observed,
  { memory }: KeeperStep,
): SecretsSeen => ({
  ring,
  open:
    intent !== 'stopped' && server?.isOpen === true
      ? { pid: target?.pid ?? null, role: server.role }
      : null,
  hasSession: Boolean(server?.session),
  isRewinding: memory.running.main?.kind === 'rewind',
});

export interface SecretsState {
  readonly note: { readonly secrets?: SecretsNote };
  readonly warnings: readonly KeeperFinding[];
  readonly weaknesses: NonNullable<KeeperSummary['weaknesses']>;
}

const RETRY_MS = { first: 500, last: 15_000 } as const;
const PERSISTENT_MS = 5000;
const SWEEP_EVERY_MS = 5000;

/** Starts the job unless it is running, or has failed a moment ago. `work` returns whether the next step has news. */
function attempt(control: SecretControl, job: Job, work: () => Promise<boolean>): void {
  const { notBeforeMs, failures, say, wake } = control;
  if (performance.now() < notBeforeMs[job]) return;
  notBeforeMs[job] = Infinity;
  work().then(
    (isNews) => {
      notBeforeMs[job] = isNews ? 0 : performance.now() + RETRY_MS.first;
      if (failures.delete(job) || isNews) wake();
    },
    (thrown: unknown) => {
      const [nowMs, why] = [performance.now(), `cannot ${JOBS[job]}: ${reasonOf(thrown)}`];
      const sinceMs = failures.get(job)?.sinceMs ?? nowMs;
      if (failures.get(job)?.why !== why) say(why);
      failures.set(job, { why, sinceMs });
      notBeforeMs[job] = nowMs + Math.min(RETRY_MS.last, RETRY_MS.first + (nowMs - sinceMs) / 2);
    },
  );
}

/** A missing password file stays missing, because that is how the keeper notices a release. */
function store(control: SecretControl, keyring: Keyring): void {
  const { own } = control;
  const { serial, password } = keyring.current;
  const isStored = own.record === null || isDeepStrictEqual(keyringOf(own.record), keyring);
  const isFiled = serial === 0 || control.filed === password || !own.resource.isPresent;
  if (isStored && isFiled) return void control.failures.delete('store');
  attempt(control, 'store', async () => {
    if (!isFiled && (storedPassword(own.resource) ?? password) !== password)
      writePasswordFile(own.resource, password);
    control.filed = password;
    if (!isStored) keepKeyring(own, keyring);
    return Promise.resolve(true);
  });
}

/** A secret is on disk before a note says that this site has it. */
async function fetchFrom({ own, say }: SecretControl, sites: readonly string[]): Promise<boolean> {
  const { fetchSecrets } = await import('./fetch-secrets.ts');
  const reasons: string[] = [];
  for (const site of sites) {
    try {
      const offered = await fetchSecrets(hereOf(own.resource), own.resource.ticket, site);
      const keyring = withFetched(own.keyring ?? offered, offered);
      if (keyring === own.keyring) throw new PostgresFailure('it offers no newer one');
      keepKeyring(own, keyring);
      say(
        `a new replication password (serial ${String(newestIn(keyring).serial)}) was fetched from ${site}`,
      );
      return true;
    } catch (thrown) {
      reasons.push(`${site}: ${reasonOf(thrown)}`);
    }
  }
  throw new PostgresFailure(reasons.join('; '));
}

function tendRole(
  control: SecretControl,
  keyring: Keyring,
  ring: RingRecord,
  isPrimary: boolean,
): void {
  const { server, own, say } = control;
  const { roleSerial } = server;
  const sweep = (server.sweep?.untilMs ?? 0) > performance.now() ? server.sweep : null;
  const isSweepDue =
    sweep !== null && performance.now() > control.notBeforeMs.role + SWEEP_EVERY_MS;
  if (roleSerial === keyring.current.serial && !isSweepDue) return;
  attempt(control, 'role', async () => {
    const found = await checkRole(own.resource, { ring, isPrimary, keyring, sweep, say });
    [server.roleSerial, server.sweep] = [found.serial, found.sweep];
    if (own.keyring !== null && found.serial !== null)
      own.keyring = { ...own.keyring, clearedSerial: found.serial };
    return found.serial !== roleSerial;
  });
}

/** Call it in each step, before the note is sealed. */
export function controlSecrets(control: SecretControl, seen: SecretsSeen): SecretsState {
  const [{ own, failures }, { ring, open }] = [control, seen];
  if (own.keyring === null) return { note: {}, warnings: [], weaknesses: [] };
  const subject = JSON.stringify(open);
  if (subject !== control.server.subject) {
    [control.server, control.filed] = [{ subject, roleSerial: null, sweep: null }, null];
    failures.delete('role');
  }
  const isPrimary = open?.role === 'primary' && (ring?.token ?? null) !== null;
  const facts = { ring, isPrimary, roleSerial: control.server.roleSerial };
  const keyring = stepKeyring(own.keyring, facts);
  if (!isDeepStrictEqual(keyring, own.keyring)) own.keyring = keyring;
  store(control, keyring);
  const sources = sourcesOfSecrets(keyring, ring);
  if (sources.length === 0) failures.delete('fetch');
  else attempt(control, 'fetch', () => fetchFrom(control, sources));
  if (open !== null && seen.hasSession && ring !== null)
    tendRole(control, keyring, ring, isPrimary);
  return {
    note: own.record === null ? {} : { secrets: noteOf(control, keyring, seen) },
    warnings: [...failures.values()]
      .filter(({ sinceMs }) => performance.now() - sinceMs >= PERSISTENT_MS)
      .map(({ why }) => ({ code: 'keeper-failing', message: `the keeper ${why}` })),
    weaknesses: weaknessesOfSecrets(keyring, facts, own.resource.ticket),
  };
}

function noteOf(
  { server, failures }: SecretControl,
  keyring: Keyring,
  { open, isRewinding }: SecretsSeen,
): SecretsNote {
  const [{ current, others }, [failure]] = [keyring, failures.values()];
  const isApplied = open === null || server.roleSerial === current.serial;
  return {
    current: current.serial,
    newest: newestIn(keyring).serial,
    isSettled: others.length === 0 && isApplied && failure === undefined,
    ...(isRewinding ? { isRewinding } : {}),
    ...(failure === undefined ? {} : { failure: failure.why.slice(0, 600) }),
  };
}

/** The order that begins a rotation. It carries no secret, because a former key may protect it. */
export function beginRotation({ own, server, say }: SecretControl): ActionResult {
  if (own.record === null || own.keyring === null)
    return { failure: `the record of the server in ${own.stateDir} is missing or damaged` };
  const secret = newSecret(nextSerial(own.keyring, server.roleSerial, Date.now()));
  keepKeyring(own, withSecret(own.keyring, secret));
  say(
    `a new replication password (serial ${String(secret.serial)}) was made, and waits until the other sites have fetched it`,
  );
  return { serial: secret.serial };
}
