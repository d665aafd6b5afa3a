/** Makes the running server of this site enforce the policy for the connections between the sites. A reload is enough for all of it. */
import { removeDurably } from '../../../../core/host/owned-files.ts';
import type { Resource } from '../agent/resource.ts';
import { addressesOfSites, networksOf } from '../decide/access-policy.ts';
import { refusalRemedy, refusalText, type Admission } from '../decide/hba-lines.ts';
import { idOf } from '../decide/host-differences.ts';
import { RELOAD, slotName } from '../decide/names.ts';
import type { AccessPolicy, StoredAccess } from '../documents/access.ts';
import type { Lack } from '../documents/host.ts';
import {
  admissionFor,
  readAccessRules,
  serverTlsOf,
  type AccessRules,
} from '../server/access-rules.ts';
import { faultOfOwnLogin, faultsOfCertificates } from '../server/check-certificates.ts';
import type { SqlConnection } from '../server/connection.ts';
import { reasonOf } from '../server/failure.ts';
import { findFiles } from '../server/host-probe.ts';
import {
  obstacleToTls,
  provideCertificate,
  tlsSettingsFile,
  usesOwnCertificate,
} from '../server/own-certificate.ts';
import {
  markedLine,
  reloadServer,
  ROLE,
  setOwnLines,
  writeSettings,
  writtenSettings,
} from '../server/replication-settings.ts';
import { sqlText, waitFor } from '../server/server.ts';
import { addIncludes } from './start-server.ts';

export interface RunningSite {
  readonly resource: Resource;
  readonly connection: SqlConnection;
  /** The address of the site, and where the other sites reach its server. */
  readonly self: string;
  readonly host: string;
  readonly say: (text: string) => void;
}

const RELOAD_MS = 2000;

/** The postmaster accepts no connection until it has finished the reload that this session has noticed. */
async function reload({ resource, connection }: RunningSite): Promise<void> {
  const loaded = (): Promise<unknown> => connection.run('select pg_conf_load_time()::text');
  const before = await loaded();
  reloadServer(resource);
  await waitFor(async () => (await loaded()) !== before, RELOAD_MS);
}

/** The operator's certificate replaces that of geobooth as soon as the server could load it. Returns the rules as they are then. */
export async function offerTls(site: RunningSite): Promise<AccessRules> {
  const { resource, connection, say } = site;
  const found = await readAccessRules(resource, connection);
  const { operatorFiles, runningCertificate } = found;
  if (operatorFiles === null) {
    if (!usesOwnCertificate(resource) && (await obstacleToTls(resource)) !== null) return found;
    if (!provideCertificate(resource) && runningCertificate !== null) return found;
    say('switch TLS on with a certificate of geobooth');
    addIncludes(resource);
    if (writtenSettings(resource).has('ssl')) writeSettings(resource, { ssl: null });
  } else if (usesOwnCertificate(resource)) {
    const needs = operatorFiles.map((path) => ({ paths: [path], test: 'readable' as const }));
    if ((await findFiles(resource, needs)).includes(null)) return found;
    say(`use the certificate ${operatorFiles[0]} instead of that of geobooth`);
    removeDurably(resource.owner, tlsSettingsFile(resource));
  } else if (runningCertificate !== null) return found;
  await reload(site);
  return readAccessRules(resource, connection);
}

export const accessLack = (problem: string, remedy: string): Lack => ({
  id: idOf('access', problem),
  kind: 'access',
  problem: `${problem}, so replication will fail after the next move or restart`,
  remedy,
});

/** The time of the change has whole seconds. A file that the server cannot examine is reported by the check of the host. */
const IS_RENEWED = `select bool_or(change between pg_conf_load_time() - interval '1 s' and now() - interval '1 s')
  from unnest('{ssl_cert_file,ssl_key_file,ssl_ca_file,ssl_crl_file}'::text[]) name, pg_stat_file(nullif(current_setting(name), ''), true)`;

/** The hooks that renew a certificate cannot reload the server through its unit or Debian's scripts, which geobooth has disabled. */
async function loadRenewed(site: RunningSite): Promise<void> {
  if ((await site.connection.run(IS_RENEWED).catch(() => false)) !== true) return;
  site.say('reload the server, because its files for TLS have changed');
  await reload(site);
}

async function lacksOfTls(
  site: RunningSite,
  found: AccessRules,
  { tls }: AccessPolicy,
): Promise<Lack[]> {
  const { resource, host } = site;
  if (found.runningCertificate === null)
    return [
      accessLack(
        'the server has no TLS',
        (await obstacleToTls(resource)) ??
          `set ssl = on with a certificate, or let the owner of the server change ${resource.config}`,
      ),
    ];
  const ofFiles = faultsOfCertificates(resource.owner, serverTlsOf(resource, found, host), tls);
  const isOfOperator = found.operatorFiles !== null;
  if (isOfOperator && !ofFiles.some(({ isFatal }) => isFatal)) await loadRenewed(site);
  const isLoginDue = ofFiles.length === 0 && (tls.ca ?? tls.cert) !== undefined;
  const ofLogin = isLoginDue ? await faultOfOwnLogin(resource, host) : null;
  return (ofLogin === null ? ofFiles : [ofLogin]).map(({ problem, remedy, isFatal }) =>
    isFatal
      ? accessLack(problem, remedy)
      : { id: idOf('access', problem), kind: 'unknown', problem, remedy },
  );
}

/** Returns why the file does not have the lines; null: it has them. */
function writeLines(
  { resource, say }: RunningSite,
  { hbaFile }: AccessRules,
  { lines, admitted }: Admission,
): string | null {
  try {
    setOwnLines(resource, hbaFile, { first: lines });
    say(`admit the role ${ROLE} in ${hbaFile} only from ${admitted.join(', ')}`);
    return null;
  } catch (thrown) {
    return `${hbaFile} cannot be changed (${reasonOf(thrown)})`;
  }
}

const endSessions = async ({ connection, say }: RunningSite, condition: string): Promise<void> => {
  const rows = await connection.rows(
    `select host(client_addr), pg_terminate_backend(pid) from pg_stat_activity join pg_stat_ssl using (pid)
    where usename = '${ROLE}' and client_addr is not null and (${condition})`,
  );
  for (const [address = ''] of rows) say(`end a connection of the role ${ROLE} from ${address}`);
};

const sqlList = (texts: readonly string[], type: string): string =>
  `array[${texts.map(sqlText).join()}]::${type}[]`;

/** Without a policy, the addresses of the sites are unknown, and only its name shows the standby of a removed site. */
export const endRemovedStandbys = (site: RunningSite, { sites }: StoredAccess): Promise<void> =>
  endSessions(
    site,
    `substring(application_name, '^geobooth_[0-9a-f]{8}') <> all (${sqlList(Object.keys(sites).map(slotName), 'text')})`,
  );

export interface Enforcement {
  readonly lacks: readonly Lack[];
  readonly admitted: readonly string[];
  /** Why pg_hba.conf is not as the policy demands. */
  readonly failure: string | null;
}

/** `mustReload`: an earlier keeper may have ended between a change and the reload. */
export async function enforceAccess(
  site: RunningSite,
  access: StoredAccess & { readonly policy: AccessPolicy },
  mustReload: boolean,
): Promise<Enforcement> {
  const found = await offerTls(site);
  const lacks = await lacksOfTls(site, found, access.policy);
  if (found.ruleError !== null) return { lacks, admitted: [], failure: found.ruleError };
  const admission = admissionFor(found, access.policy, networksOf(access));
  const { lines, admitted, refused, allowed } = admission;
  const isWritten =
    found.areOwnLinesFirst && found.ownLines.join() === lines.map(markedLine).join();
  const failure = isWritten ? null : writeLines(site, found, admission);
  if (failure === null && (mustReload || !isWritten)) await reload(site);
  if (failure === null)
    await endSessions(site, `not ssl or not client_addr <<= any (${sqlList(admitted, 'inet')})`);
  for (const [address, all] of addressesOfSites(access)) {
    const rule = refused.get(address);
    if (address === site.self) continue;
    if (rule !== undefined && all.every((one) => refused.has(one)))
      lacks.push(accessLack(refusalText(ROLE, address, rule), refusalRemedy(ROLE, address)));
    else if (failure !== null && !all.some((one) => allowed.includes(one)))
      lacks.push(
        accessLack(
          `${failure}, and may not admit ${address}`,
          `put these lines at its top, and ${RELOAD}: ${lines.map((line) => `"${line}"`).join(', ')}`,
        ),
      );
  }
  return { lacks, admitted: failure === null ? admitted : allowed, failure };
}
