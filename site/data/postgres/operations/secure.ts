/**
 * Makes the sites of a database replicate only over TLS, and only with each other. All servers first offer TLS, and all sites try it.
 * One write then puts the policy into force, because the keepers take the newest one from each other. Every state before it works as
 * the former one did, so nothing needs an undo.
 */
import { isDeepStrictEqual } from 'node:util';
import { warning, type Problem } from '../../../../core/base/problem.ts';
import type { DataOperations } from '../../../../core/operations/data-kind.ts';
import { nestedPorts, runOperation, type Operation } from '../../../../core/operations/runner.ts';
import { basicPolicy, newestPolicy, withWish } from '../decide/access-policy.ts';
import { isWithin } from '../decide/networks.ts';
import type { AccessPolicy, AccessWish } from '../documents/access.ts';
import type { KeeperNote } from '../documents/notes.ts';
import { poolerName, type Pooler } from '../documents/poolers.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { databaseOperation } from './database.ts';
import { explainOutcome, type DatabasePlan } from '../../any-kind/outcome.ts';
import { keepersOf, type Keepers, type OpenKeepers } from './keepers.ts';
import { requireScram } from './poolers.ts';

type Work = (signal: AbortSignal) => Promise<readonly Problem[]>;
type Steps = DatabasePlan<Work>['steps'];

interface Reached {
  readonly site: string;
  readonly isBehind: boolean;
  readonly note: KeeperNote;
}

interface Change {
  readonly keepers: Keepers;
  readonly reached: readonly Reached[];
  /** The trial adds the addresses that it finds. */
  policy: AccessPolicy;
}

export const secure: DataOperations['secure'] = async (context, ticket, signal) =>
  explainOutcome(
    await runOperation(secureDatabase(keepersOf(context, ticket), {}), nestedPorts(signal)),
  );

export const secureDatabase = (
  open: OpenKeepers,
  wish: AccessWish,
): Operation<DatabasePlan<Work>, Work, DatabasePlan<Work>> =>
  databaseOperation<DatabasePlan<Work>, Work>({
    name: 'secure',
    survey: async () => planFor(await open(), wish),
    plan: (plan) => plan,
    perform: (work, _, signal) => work(signal),
  });

export function policyFor(present: AccessPolicy, wish: AccessWish): AccessPolicy {
  const wanted = withWish(present, wish);
  if (wanted.ok) return wanted.value;
  throw new PostgresFailure(wanted.error, 'postgres-settings');
}

/** A site that has no server yet gets the policy with its first copy. */
async function surveySites(
  keepers: Keepers,
): Promise<{ readonly reached: readonly Reached[]; readonly down: readonly string[] }> {
  const found = await Promise.all(
    keepers.sites.map(async (one) => ({
      ...one,
      note: await keepers.note(one.site).catch(() => null),
    })),
  );
  const old = found.filter(
    ({ note }) =>
      note !== null &&
      (note.access === undefined ||
        note.pendingRestart.some((one) => one.includes('geobooth 0.4.0'))),
  );
  if (old.length > 0)
    throw new PostgresFailure(
      `the database at ${old.map(({ site }) => site).join(', ')} is still run by a release before 0.9.0; upgrade geobooth there, and check "geo status ${keepers.ticket}"; nothing was changed`,
      'postgres-order-failed',
    );
  const [reached, down]: [Reached[], string[]] = [[], []];
  for (const { site, isBehind, note } of found)
    if (note !== null && note.role !== 'stopped') reached.push({ site, isBehind, note });
    else if (note !== null || (await keepers.hasNoServer?.(site)) !== true) down.push(site);
  return { reached, down };
}

async function planFor(keepers: Keepers, wish: AccessWish): Promise<DatabasePlan<Work>> {
  const { ticket } = keepers;
  const { reached, down } = await surveySites(keepers);
  const present = newestPolicy(reached.map(({ note }) => note.access?.policy));
  const wanted = policyFor(present ?? basicPolicy, wish);
  const needsTrial = !isDeepStrictEqual(wanted.tls, present?.tls);
  // A site may be down only because the others do not admit its address.
  const mayBeDown = !needsTrial && wish.networks !== undefined && reached.length > 0;
  if (down.length > 0 && !mayBeDown)
    throw new PostgresFailure(
      `the server at ${down.join(', ')} is down or unreachable; see "geo status ${ticket}", and run the command again when it is back; nothing was changed`,
      'keeper-silent',
    );
  const isChanged = !isDeepStrictEqual(wanted, present);
  const version = isChanged ? Math.max(Date.now(), wanted.version + 1) : wanted.version;
  const change: Change = { keepers, reached, policy: { ...wanted, version } };
  if (needsTrial) for (const { site } of reached) await order(change, site, 'check');
  const steps = [
    ...(needsTrial ? trialSteps(change) : []),
    ...(isChanged ? [requireStep(change)] : []),
    waitStep(change),
    ...poolerSteps(change),
  ];
  const problems = down.map((site) =>
    warning(
      'postgres-caution',
      `the server at ${site} is down or unreachable; it gets the change when it is back`,
    ),
  );
  const { ca, cert } = wanted.tls;
  const results = [
    `the sites of ticket "${ticket}" replicate over TLS with channel binding${ca === undefined ? '' : `, and verify each other with ${ca}`}${cert === undefined ? '' : '; they demand a client certificate'}`,
    `pg_hba.conf admits the role geobooth only from ${['the sites', ...wanted.networks].join(', ')}`,
  ];
  return { steps, problems, results, tickets: [ticket] };
}

const order = (
  { keepers, policy }: Change,
  site: string,
  stage: 'check' | 'offer' | 'try' | 'require',
  used: readonly string[] = [],
): ReturnType<Keepers['order']> =>
  keepers.order(site, { kind: 'access', stage, policy, used: [...used] });

const trialSteps = (change: Change): Steps => [
  ...change.reached.map(({ site }) => ({
    what: `let the server at ${site} offer TLS`,
    member: site,
    action: () => order(change, site, 'offer').then(() => []),
  })),
  {
    what: 'try the login over TLS between all sites',
    member: null,
    action: () => tryLogins(change),
  },
];

/** The servers say from where the connections come, so that no site behind address translation is locked out. */
async function tryLogins(change: Change): Promise<readonly Problem[]> {
  const sites = change.reached.map(({ site }) => site);
  const used = new Map(sites.map((site): [string, string[]] => [site, []]));
  const problems: Problem[] = [];
  for (const { site, note } of change.reached) {
    const { seen = {} } = await order(
      change,
      site,
      'try',
      sites.filter((one) => one !== site),
    );
    for (const [target, address] of Object.entries(seen)) {
      const { networks, translated } = change.policy;
      const own = translated[site] ?? [];
      used.get(target)?.push(address);
      if (isWithin(address, [site, ...(note.access?.sources ?? []), ...own, ...networks])) continue;
      change.policy = {
        ...change.policy,
        translated: { ...translated, [site]: [...own, address] },
      };
      problems.push(
        warning(
          'postgres-caution',
          `${site} connects from ${address}, which is admitted too; if that address can change, allow its network: geo postgres secure ${change.keepers.ticket} --allow-from NETWORK`,
        ),
      );
    }
  }
  for (const [site, addresses] of used) await order(change, site, 'check', addresses);
  return problems;
}

function requireStep(change: Change): Steps[number] {
  const site = change.reached.at(-1)?.site ?? change.keepers.self;
  return {
    what: 'require TLS, and admit only the sites in pg_hba.conf; the standbys connect again',
    member: site,
    action: () => order(change, site, 'require').then(() => []),
  };
}

const ENFORCE_MS = 60_000;

const waitStep = (change: Change): Steps[number] => ({
  what: 'wait until all servers enforce that',
  member: null,
  action: async (signal) => {
    const { keepers, reached } = change;
    for (const one of reached) {
      let why: string | null = null;
      const isDone = async (): Promise<boolean> =>
        (why = await outstandingAt(change, one).catch(reasonOf)) === null;
      if (!(await keepers.until(isDone, ENFORCE_MS, signal)))
        throw new PostgresFailure(`${one.site}: ${String(why)}`, 'postgres-order-failed');
    }
    return [];
  },
});

/** null: the site enforces the policy, and is as current as it was. */
async function outstandingAt(
  { keepers, policy }: Change,
  { site, isBehind, note: before }: Reached,
): Promise<string | null> {
  const { access, role, isStreaming } = await keepers.note(site);
  if (access?.failure !== undefined) return access.failure;
  if ((access?.enforced?.version ?? -1) < policy.version)
    return 'its keeper has not applied the change';
  if (role === 'primary' || isBehind || !before.isStreaming || keepers.holder === null) return null;
  return isStreaming && (await keepers.isCurrent(keepers.holder, site))
    ? null
    : `its standby has not caught up; see "geo status ${keepers.ticket}"`;
}

function poolerSteps({ keepers, reached }: Change): Steps {
  const [newest] = reached
    .flatMap(({ note }) => note.poolers ?? [])
    .toSorted((a, b) => b.version - a.version);
  const tighten = (pooler: Pooler): Promise<readonly Problem[]> =>
    requireScram(keepers, pooler).catch((thrown: unknown) => [
      warning(
        'postgres-caution',
        `PgBouncer ${poolerName(pooler)} stays as it is: ${reasonOf(thrown)}`,
      ),
    ]);
  return (newest?.poolers ?? [])
    .filter(({ login }) => login === undefined)
    .map((pooler) => ({
      what: `require SCRAM of the console of PgBouncer ${poolerName(pooler)}`,
      member: null,
      action: () => tighten(pooler),
    }));
}
