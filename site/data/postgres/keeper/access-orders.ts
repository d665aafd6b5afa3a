/** Carries out the orders with which `geo postgres` secures a database, and admits a new standby. */
import { newestPolicy } from '../decide/access-policy.ts';
import type { ActionResult } from '../decide/actions.ts';
import { refusalRemedy, refusalText } from '../decide/hba-lines.ts';
import type { AccessPolicy, AccessTask } from '../documents/access.ts';
import { admissionFor, obstacleToPolicy, readAccessRules } from '../server/access-rules.ts';
import { connectToSite, using } from '../server/connection.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { lastLines } from '../server/programs.ts';
import { connectionTo, ROLE } from '../server/replication-settings.ts';
import { runTool } from '../server/server.ts';
import { enforceNow, hostsOf, inTurn, keepAccess, type AccessControl } from './access-control.ts';
import { offerTls } from './enforce-access.ts';

export async function obeyAccessOrder(
  control: AccessControl,
  task: AccessTask,
): Promise<ActionResult> {
  if (task.kind === 'admit') return admit(control, task);
  const { stage, policy, used } = task;
  if (stage === 'try') return { seen: await trySites(control, policy, used) };
  if (stage === 'require') {
    if (newestPolicy([control.access.policy, policy]) !== policy)
      return { failure: 'the policy has changed since the command began; run it again' };
    keepAccess(control, { policy, sites: control.access.sites });
    return {};
  }
  const failure = await inTurn(control, async (site) => {
    const { resource, connection, host } = site;
    if (stage === 'check')
      return obstacleToPolicy(resource, await readAccessRules(resource, connection), {
        policy,
        host,
        used,
      });
    return (await offerTls(site)).runningCertificate === null
      ? `the server has not switched TLS on; see its log, and check that its owner may change ${resource.config}`
      : null;
  });
  return failure === null ? {} : { failure };
}

async function admit(
  control: AccessControl,
  { site, sources }: Extract<AccessTask, { kind: 'admit' }>,
): Promise<ActionResult> {
  const { access } = control;
  const { policy } = access;
  if (policy === undefined) return {};
  if (!Object.hasOwn(access.sites, site)) return { failure: `${site} is not a site of its ring` };
  keepAccess(control, { ...access, sites: { ...access.sites, [site]: sources } });
  await enforceNow(control);
  const { refused } = await inTurn(control, async ({ resource, connection }) =>
    admissionFor(await readAccessRules(resource, connection), policy, [...sources, site]),
  );
  // Behind address translation, the server sees the address of the site instead.
  const [refusal] = refused.has(site) ? refused : [];
  return refusal !== undefined && sources.every((one) => refused.has(one))
    ? { failure: `${refusalText(ROLE, ...refusal)}; ${refusalRemedy(ROLE, refusal[0])}` }
    : {};
}

const TRY_MS = 10_000;

/** Logs in as the keeper and as the standby will. Returns the address that the server sees. */
async function tryHost(
  control: AccessControl,
  policy: AccessPolicy,
  host: string,
): Promise<string> {
  // Until the new policy is in force, the server may demand the present client certificate.
  const { cert, key } =
    policy.tls.cert === undefined ? (control.access.policy?.tls ?? {}) : policy.tls;
  const tls = { ...policy.tls, ...(cert !== undefined && key !== undefined && { cert, key }) };
  const server = { ...control.watched.resource, access: { policy: { ...policy, tls }, sites: {} } };
  const [[address = '', subject = ''] = []] = await using(connectToSite(server, host), ({ rows }) =>
    rows(
      'select host(inet_client_addr()), client_dn from pg_stat_ssl where pid = pg_backend_pid()',
    ),
  );
  if (policy.tls.cert !== undefined && subject === '')
    throw new PostgresFailure('it has not verified the client certificate; check its ssl_ca_file');
  const target = `${connectionTo(server, host, server.port)} replication=true`;
  const args = ['-Xw', '-d', target, '-c', 'IDENTIFY_SYSTEM'];
  const { code, stderr } = await runTool(server, 'psql', args, { timeoutMs: TRY_MS });
  if (code !== 0) throw new PostgresFailure(lastLines(stderr));
  return address;
}

/** For each of these sites, the address under which it sees this one. Like a standby, it takes the first host of a site that works. */
async function trySites(
  control: AccessControl,
  policy: AccessPolicy,
  sites: readonly string[],
): Promise<Record<string, string>> {
  const seen: Record<string, string> = {};
  for (const site of sites) {
    const known = control.ring?.others.find(({ address }) => address === site);
    const reasons: string[] = [];
    for (const host of known === undefined ? [site] : hostsOf(known)) {
      const address = await tryHost(control, policy, host).catch(
        (thrown: unknown) => void reasons.push(`${host}: ${reasonOf(thrown)}`),
      );
      if (address === undefined) continue;
      seen[site] = address;
      break;
    }
    if (seen[site] === undefined)
      throw new PostgresFailure(`it cannot log in over TLS to ${reasons.join('; ')}`);
  }
  return seen;
}
