/** Reads what the operator has configured for TLS and in pg_hba.conf, without what geobooth has added. */
import { resolve } from 'node:path';
import * as Type from 'typebox';
import { readAsOwner } from '../../../../core/host/owned-files.ts';
import {
  admissionOf,
  refusalRemedy,
  refusalText,
  ruleAboutTls,
  type Admission,
  type HbaRule,
} from '../decide/hba-lines.ts';
import type { AccessPolicy } from '../documents/access.ts';
import { faultsOfCertificates, type ServerTls } from './check-certificates.ts';
import { rowOf, type SqlConnection } from './connection.ts';
import { PostgresFailure } from './failure.ts';
import { certificateFile, obstacleToTls, tlsSettingsFile } from './own-certificate.ts';
import { isOwnLine, ROLE } from './replication-settings.ts';
import { sqlText, type Server } from './server.ts';

const [text, flag] = [Type.String(), Type.Boolean()];

const Answer = Type.Object({
  rules: Type.Array(
    Type.Object({
      file: text,
      line: Type.Integer(),
      type: text,
      databases: Type.Array(text),
      address: text,
      netmask: text,
      method: text,
      needsCertificate: flag,
    }),
  ),
  ruleError: text,
  settings: Type.Record(text, text),
  /** Empty: TLS is off. */
  runningCertificate: text,
  clientAuthority: text,
});

/** From version 16 on, a name that begins with a slash is a regular expression. The keyword `all` does not match replication. */
const queryFor = (
  server: Server,
): string => `with rules as materialized (select *, row_number() over () "position" from pg_hba_file_rules)
select (select coalesce(json_agg(one), '[]') from (select coalesce(to_jsonb(rules)->>'file_name', current_setting('hba_file')) "file", line_number "line", type,
      array(select wanted from unnest('{replication,postgres}'::text[]) wanted
        where exists (select from unnest(database) name where name = wanted or wanted = 'postgres' and case when name like '/%' then wanted ~ substr(name, 2) else name = 'all' end)
          and exists (select from unnest(user_name) name where case when name like '/%' then '${ROLE}' ~ substr(name, 2)
            when name like '+%' then exists (select from pg_roles own, pg_roles other where own.rolname = '${ROLE}' and other.rolname = substr(name, 2) and pg_has_role(own.oid, other.oid, 'member'))
            else name in ('all', '${ROLE}') end)) databases,
      coalesce(address, '') address, coalesce(netmask, '') netmask, auth_method "method",
      auth_method = 'cert' or coalesce(array_to_string(options, ' ') ~ '(^| )clientcert=', false) "needsCertificate"
    from rules where type like 'host%' and auth_method is not null order by "position") one) rules,
  coalesce((select format('line %s of pg_hba.conf has an error: %s', line_number, error) from rules where type is null limit 1), '') "ruleError",
  (select coalesce(json_object_agg(lower(name), setting order by seqno), '{}') from pg_file_settings
    where lower(name) in ('ssl', 'ssl_cert_file', 'ssl_key_file') and setting is not null and sourcefile <> ${sqlText(tlsSettingsFile(server))}) settings,
  case when current_setting('ssl')::bool then current_setting('ssl_cert_file') else '' end "runningCertificate",
  current_setting('ssl_ca_file') "clientAuthority"`;

export const isOn = (value: string | null | undefined): boolean =>
  /^(?:on|t(?:r(?:ue?)?)?|y(?:es?)?|1)$/i.test(value ?? '');

export interface AccessRules {
  readonly hbaFile: string;
  /** The lines of geobooth in that file, and whether nothing comes before them. */
  readonly ownLines: readonly string[];
  readonly areOwnLinesFirst: boolean;
  readonly rules: readonly HbaRule[];
  /** A file with an error may be half written, and the server does not load it. */
  readonly ruleError: string | null;
  /** The operator's certificate and key; null: the operator's files leave TLS off. */
  readonly operatorFiles: readonly [certificate: string, key: string] | null;
  /** null: TLS is off. */
  readonly runningCertificate: string | null;
  readonly clientAuthority: string | null;
}

export async function readAccessRules(
  server: Server,
  connection: SqlConnection,
): Promise<AccessRules> {
  const inData = (path: string): string => resolve(server.pgdata, path);
  const hbaFile = inData(String(await connection.run('show hba_file')));
  const read = (): string => readAsOwner(server.owner, hbaFile, { mayBeLink: true }) ?? '';
  const before = read();
  const answer = await rowOf(connection, Answer, queryFor(server));
  // The rules of geobooth are recognised by the numbers of their lines.
  if (answer === null || read() !== before)
    throw new PostgresFailure(`${hbaFile} is being changed`);
  const lines = before.split('\n');
  const ownLines = lines.filter(isOwnLine);
  const {
    ssl,
    ssl_cert_file: cert = 'server.crt',
    ssl_key_file: key = 'server.key',
  } = answer.settings;
  return {
    hbaFile,
    ownLines,
    areOwnLinesFirst: lines.slice(0, ownLines.length).every(isOwnLine),
    rules: answer.rules.filter(
      ({ file, line }) => inData(file) !== hbaFile || !isOwnLine(lines[line - 1] ?? ''),
    ),
    ruleError: answer.ruleError || null,
    operatorFiles: isOn(ssl) ? [inData(cert), inData(key)] : null,
    runningCertificate: answer.runningCertificate === '' ? null : inData(answer.runningCertificate),
    clientAuthority: answer.clientAuthority === '' ? null : inData(answer.clientAuthority),
  };
}

export const admissionFor = (
  { rules }: AccessRules,
  { tls }: AccessPolicy,
  networks: readonly string[],
): Admission =>
  admissionOf(rules, networks, { role: ROLE, hasCertificate: tls.cert !== undefined });

export const serverTlsOf = (
  server: Server,
  { runningCertificate, operatorFiles, clientAuthority }: AccessRules,
  host: string,
): ServerTls => ({
  certificate: runningCertificate === certificateFile(server) ? null : runningCertificate,
  key: operatorFiles?.[0] === runningCertificate ? operatorFiles[1] : null,
  clientAuthority,
  host,
});

export interface PolicyUse {
  readonly policy: AccessPolicy;
  /** Where the other sites reach this server. */
  readonly host: string;
  /** The addresses from which they connect. */
  readonly used: readonly string[];
}

/** Why this server cannot have the policy, or would lock out clients with it; null: nothing is known against it. */
export async function obstacleToPolicy(
  server: Server,
  found: AccessRules,
  { policy, host, used }: PolicyUse,
): Promise<string | null> {
  if (found.ruleError !== null) return found.ruleError;
  const rule = found.runningCertificate === null ? ruleAboutTls(found.rules) : undefined;
  if (rule !== undefined)
    return `replication needs ssl = on, which would change the clients that "${rule.type}" matches in line ${String(rule.line)} of pg_hba.conf; switch TLS on yourself, or change or remove that line`;
  const obstacle = found.runningCertificate === null ? await obstacleToTls(server) : null;
  if (obstacle !== null) return obstacle;
  const fault = faultsOfCertificates(
    server.owner,
    serverTlsOf(server, found, host),
    policy.tls,
  ).find(({ isFatal }) => isFatal);
  if (fault !== undefined) return `${fault.problem}; ${fault.remedy}`;
  const [refusal] = admissionFor(found, policy, used).refused;
  return refusal === undefined
    ? null
    : `${refusalText(ROLE, ...refusal)}; ${refusalRemedy(ROLE, refusal[0])}`;
}
