/** Reads from the catalogs what the server and each of its databases need from the host. */
import { md5 } from '@noble/hashes/legacy.js';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import type { SortOrder } from '../documents/host.ts';
import { connectLocally, rowOf, sqlStateOf, using } from '../server/connection.ts';
import type { SqlConnection } from '../server/connection.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import type { Server } from '../server/server.ts';

const [text, flag, texts] = [Type.String(), Type.Boolean(), Type.Array(Type.String())];

const ServerNeeds = Type.Object({
  major: Type.Integer(),
  libdir: text,
  sharedir: text,
  settings: Type.Array(Type.Object({ name: text, value: text })),
  /** `key` changes if the database is replaced or renamed, or if its collation version is refreshed. */
  databases: Type.Array(Type.Object({ name: text, key: text })),
  tablespaces: Type.Array(Type.Object({ name: text, path: text })),
  plugins: texts,
  rules: Type.Array(
    Type.Object({ type: text, databases: texts, users: texts, isForAll: flag, method: text }),
  ),
  hasRuleErrors: flag,
});
export type ServerNeeds = Static<typeof ServerNeeds>;

const rowsOf = (query: string): string =>
  `(select coalesce(json_agg(one), '[]') from (${query}) one)`;

/**
 * The files count rather than the running values: they apply after a restart, and have the `restore_command` that geobooth hides. Of the
 * defaults of roles and databases, only those count that take a superuser to set.
 */
const SERVER_NEEDS = `with rules as materialized (table pg_hba_file_rules)
select current_setting('server_version_num')::int / 10000 major,
  (select setting from pg_config where name = 'PKGLIBDIR') libdir, (select setting from pg_config where name = 'SHAREDIR') sharedir,
  ${rowsOf(`(select distinct on (1) "name", "value" from (
      select lower(name) "name", setting "value", seqno from pg_file_settings where name is not null and setting is not null
      union all select one, current_setting(one), 0 from unnest('{ssl,ssl_cert_file,ssl_key_file,archive_mode,hba_file,dynamic_library_path,krb_server_keyfile}'::text[]) one
    ) lines order by 1, seqno desc)
    union all (select distinct lower(split_part(one, '=', 1)), substr(one, strpos(one, '=') + 1) from pg_db_role_setting, unnest(setconfig) one
      where setrole = 0 and setdatabase = 0 or lower(split_part(one, '=', 1)) in (select lower(name) from pg_settings where context = 'superuser') order by 1, 2)`)} settings,
  ${rowsOf(`select datname "name", concat_ws(' ', oid, datname, to_jsonb(pg_database)->>'datcollversion') "key"
    from pg_database where datallowconn and datconnlimit <> -2 order by oid`)} databases,
  ${rowsOf(`select spcname "name", pg_tablespace_location(oid) "path" from pg_tablespace where oid >= 16384 order by oid`)} tablespaces,
  array(select distinct plugin::text from pg_replication_slots where plugin is not null and not temporary order by 1) plugins,
  ${rowsOf(`select type, database databases, user_name users, auth_method "method", coalesce(address = 'all' or netmask = '0.0.0.0', false) "isForAll"
    from rules where type is not null and auth_method is not null`)} rules,
  exists (select from rules where type is null) "hasRuleErrors"`;

async function mustRow<Schema extends Type.TSchema>(
  connection: SqlConnection,
  schema: Schema,
  query: string,
): Promise<Static<Schema>> {
  const row = await rowOf(connection, schema, query);
  if (row === null) throw new PostgresFailure('the server has given an empty answer');
  return row;
}

export const readServerNeeds = (connection: SqlConnection): Promise<ServerNeeds> =>
  mustRow(connection, ServerNeeds, SERVER_NEEDS);

const Collation = Type.Object({
  oid: Type.Integer(),
  sqlName: text,
  provider: text,
  locale: text,
  /** Empty: it is the same as the locale, or has no effect. */
  ctype: text,
  /** In hexadecimal digits. */
  rules: Type.Union([text, Type.Null()]),
  recorded: text,
  isIndexed: flag,
});
type Collation = Static<typeof Collation>;

const Catalogs = Type.Object({
  encoding: text,
  libraries: Type.Array(Type.Object({ name: text, functions: texts })),
  dictionaries: Type.Array(Type.Object({ name: text, template: text, options: text })),
  collations: Type.Array(Collation),
});

const DEFAULT_COLLATION = 100;

/** The checksums are of the bytes in the encoding of the database, and are computed here because `md5()` fails on a host in FIPS mode. */
const asHex = (value: string): string =>
  `encode(convert_to(${value}, getdatabaseencoding()), 'hex')`;
const checksumOf = (hex: string, digits: number): string =>
  Buffer.from(md5(Buffer.from(hex, 'hex')))
    .toString('hex')
    .slice(0, digits);

/** Any role may create temporary objects, and none of them outlives a failover. */
const isLasting = (catalog: string, oid: string): string =>
  `(${catalog}::regclass::oid, ${oid}) not in (table passing)`;

/**
 * Objects with a lower oid than 16384 come with PostgreSQL. Hash indexes and the pattern operators compare bytes, unless the collation is
 * not deterministic. A B-tree compares the strings in jsonb with the default collation, although it records none.
 */
const CATALOGS = `with recursive here as (select to_jsonb(pg_database) db from pg_database where datname = current_database()),
  passing (catalog, object) as (select tableoid, oid from pg_namespace where nspname ~ '^pg_temp_'
    union select classid, objid from passing, lateral (select * from pg_depend where refclassid = catalog and refobjid = object and objsubid = 0 offset 0) users),
  indexed as (
    select case when opcname in ('jsonb_ops', 'record_ops') and amname = 'btree' then ${String(DEFAULT_COLLATION)} else used end "oid"
      from (select indcollation::oid[] collations, indclass::oid[] classes from pg_index where indexrelid >= 16384 and ${isLasting("'pg_class'", 'indrelid')}
        union all select partcollation::oid[], partclass::oid[] from pg_partitioned_table where ${isLasting("'pg_class'", 'partrelid')}) keys
      cross join unnest(collations, classes) one (used, class) join pg_opclass on pg_opclass.oid = class join pg_am on pg_am.oid = opcmethod
      where amname <> 'hash' and opcname !~ '_pattern_ops$' or used in (select oid from pg_collation where not collisdeterministic)
    union select rngcollation from pg_range where ${isLasting("'pg_type'", 'rngtypid')})
select getdatabaseencoding() "encoding",
  ${rowsOf(`select probin "name", array_agg(distinct prosrc) functions from pg_proc where oid >= 16384 and probin is not null
    and prolang = (select oid from pg_language where lanname = 'c') group by 1 order by 1`)} libraries,
  ${rowsOf(`select dictname "name", tmplname "template", dictinitoption "options" from pg_ts_dict join pg_ts_template on pg_ts_template.oid = dicttemplate
    where pg_ts_dict.oid >= 16384 and dictinitoption is not null and ${isLasting('pg_ts_dict.tableoid', 'pg_ts_dict.oid')} order by 1`)} dictionaries,
  ${rowsOf(`select oid::int8, format('%s.%I', collnamespace::regnamespace, collname) "sqlName", oid in (table indexed) "isIndexed",
      coalesce(fields->>(prefix || 'locprovider'), fields->>'collprovider', 'c') provider,
      coalesce(fields->>(prefix || 'locale'), fields->>(prefix || 'iculocale'), fields->>(prefix || 'collate'), '') locale,
      coalesce(nullif(fields->>(prefix || 'ctype'), fields->>(prefix || 'collate')), '') ctype, ${asHex("fields->>(prefix || 'icurules')")} rules,
      coalesce(fields->>'datcollversion', fields->>'collversion', '') recorded
    from (select * from pg_collation where oid = ${String(DEFAULT_COLLATION)} or oid in (table indexed)
      or oid in (select refobjid from pg_depend where refclassid = 'pg_collation'::regclass and deptype = 'n' and ${isLasting('classid', 'objid')})) used, here,
      lateral (select case collprovider when 'd' then db else to_jsonb(used) end fields, case collprovider when 'd' then 'dat' else 'coll' end prefix) source
    order by 1`)} collations`;

/** Old characters of many scripts, so that the sample does not change with a version of Unicode that only adds some. */
const CODE_POINTS =
  '{160,170,173,181,196,197,198,199,201,209,214,216,220,223,224,228,229,230,231,233,241,246,248,252,255,261,269,287,304,305,322,339,351,353,382,769,913,931,945,962,1025,1040,1072,1105,1488,1575,2325,3585,8211,8217,8364,12354,12450,19968,20013,44032,65313,65533,66560,128512}';

/** Punctuation within words is what changed most in glibc 2.28. */
const sampleQuery = ({ sqlName }: Collation, encoding: string): string =>
  `select ${asHex(`string_agg(word || lower(word collate ${sqlName}) || upper(word collate ${sqlName}), ' ' order by word collate ${sqlName}, word collate "C")`)}
  from (select generate_series(32, 126) union all select unnest('${encoding === 'UTF8' ? CODE_POINTS : '{}'}'::int[])) points (point),
    unnest(array[chr(point), 'a' || chr(point) || 'b', '1' || chr(point) || '1', 'c' || chr(point)]) word`;

/** Before version 15, PostgreSQL has no version for the default collation, but has one for any other collation of the C library. */
function versionQuery({ oid, locale }: Collation, major: number): string {
  if (oid !== DEFAULT_COLLATION) return `select pg_collation_actual_version(${String(oid)})`;
  if (major >= 15)
    return 'select pg_database_collation_actual_version(oid) from pg_database where datname = current_database()';
  return `select pg_collation_actual_version(oid) from pg_collation where collprovider = 'c' and collversion is not null and ${String(!/^C\./i.test(locale))} limit 1`;
}

export interface UsedCollation {
  /** The same at all sites, such as `libc en_US.UTF-8 (UTF8)`. */
  readonly name: string;
  readonly recorded: string;
  readonly isIndexed: boolean;
  readonly isDefault: boolean;
  /** `isMissing`: this host lacks the locale. After any other failure, the collation may well work, and its order is unknown. */
  readonly order: SortOrder | { readonly failure: string; readonly isMissing: boolean };
}

export interface DatabaseNeeds extends Pick<Static<typeof Catalogs>, 'libraries' | 'dictionaries'> {
  readonly collations: readonly UsedCollation[];
}

/** DROP DATABASE and CREATE DATABASE wait five seconds for other sessions, so each visit is much shorter than that. */
const VISIT_MS = 3000;

/** A session of the keeper neither loads what the users' sessions do, nor logs the errors that it looks for. */
const visitSettings = (major: number): readonly string[] => [
  'session_preload_libraries=',
  'log_min_messages=panic',
  `statement_timeout=${String(VISIT_MS)}`,
  'lock_timeout=500',
  ...(major >= 17 ? ['event_triggers=off'] : []),
];

/** The owner of a database could otherwise make the queries slow, or make them fail. */
const IGNORE_DEFAULTS = `select count(set_config(name, boot_val, false)) from pg_settings where source = 'database' and context = 'user'`;

/** Timeouts, conflicts with the replay, lost connections and a collation that was just dropped say nothing about the host. */
export const isPassing = (thrown: unknown): boolean =>
  /^(?:08|40|53|55|57|3F000|42704|$)/.test(sqlStateOf(thrown) ?? '');

const NO_SUCH_LOCALE = '22023';

function nameOf({ provider, locale, ctype, rules }: Collation, encoding: string): string {
  if (provider !== 'i') return `libc ${locale}${ctype && `/${ctype}`} (${encoding})`;
  return `ICU ${locale}${rules === null ? '' : ` ${checksumOf(rules, 8)}`} (${encoding})`;
}

/** `orders` keeps the results, because a running server does not change how it sorts. */
export function readDatabaseNeeds(
  server: Server,
  { database, major }: { readonly database: string; readonly major: number },
  orders: Map<string, SortOrder>,
): Promise<DatabaseNeeds> {
  const login = { database, timeoutMs: VISIT_MS, settings: visitSettings(major) };
  return using(connectLocally(server, login), async (connection) => {
    const { encoding, collations, ...rest } = await connection
      .run(IGNORE_DEFAULTS)
      .then(() => mustRow(connection, Catalogs, CATALOGS))
      .catch((thrown: unknown) => {
        // Unlike a refused login, this error says nothing about what clients can do.
        throw new PostgresFailure(reasonOf(thrown));
      });
    const valueOf = async (query: string): Promise<string> =>
      (await connection.rows(query))[0]?.[0] ?? '';
    const measure = async (name: string, collation: Collation): Promise<UsedCollation['order']> => {
      try {
        const order = orders.get(name) ?? {
          sample: checksumOf(await valueOf(sampleQuery(collation, encoding)), 12),
          version: await valueOf(versionQuery(collation, major)),
        };
        orders.set(name, order);
        return order;
      } catch (thrown) {
        if (isPassing(thrown)) throw thrown;
        return { failure: reasonOf(thrown), isMissing: sqlStateOf(thrown) === NO_SUCH_LOCALE };
      }
    };
    const used: UsedCollation[] = [];
    for (const collation of collations) {
      const { provider, locale, recorded, isIndexed } = collation;
      // These do not depend on the host.
      if (provider === 'b' || (provider === 'c' && /^(?:C|POSIX)$/.test(locale))) continue;
      const name = nameOf(collation, encoding);
      const isDefault = collation.oid === DEFAULT_COLLATION;
      used.push({ name, recorded, isIndexed, isDefault, order: await measure(name, collation) });
    }
    return { ...rest, collations: used };
  });
}
