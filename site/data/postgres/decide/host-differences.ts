/** Compares this host with that of the primary, and decides how much each difference matters. */
import type {
  Certificate,
  HostCheck,
  HostProfile,
  HostRecord,
  Lack,
  SortOrder,
} from '../documents/host.ts';
import { RELOAD } from './names.ts';

export interface HostFacts {
  /** It is from before a restart until `isChecking` is false. */
  readonly record: HostRecord;
  readonly installed: Installed;
  /** The first check of the running server has not ended. */
  readonly isChecking: boolean;
  /** Why the last check has failed, or its result could not be stored. */
  readonly failure: string | null;
  /** The ids of the differences that an operator has accepted. */
  readonly accepted: readonly string[];
  /** The last move for which all databases were checked again. */
  readonly checkedFor: string | null;
  /** The server runs without these variables, or with other values. */
  readonly pendingVariables: readonly string[];
}

export interface HostDifference {
  /** An operator accepts a difference by this name. It changes if the difference does. */
  readonly id: string;
  /** `corrupts`: writes would damage indexes. `breaks`: something would stop working. `doubt`: that is unknown. */
  readonly effect: 'corrupts' | 'breaks' | 'doubt';
  readonly problem: string;
  readonly remedy: string;
}

/** FNV-1a. An id only has to be short and stable. */
export function idOf(...parts: readonly string[]): string {
  let hash = 0x81_1c_9d_c5;
  for (const byte of new TextEncoder().encode(parts.join('\n')))
    hash = Math.imul(hash ^ byte, 0x01_00_01_93);
  return (hash >>> 0).toString(16).padStart(8, '0');
}

export const someOf = (names: readonly string[]): string =>
  names.slice(0, 3).join(', ') + (names.length > 3 ? ` and ${String(names.length - 3)} more` : '');

const RUNBOOK = '"Move to a newer operating system" in docs/postgresql-hosts.md';

const differenceOf = ({ id, kind, problem, remedy }: Lack): HostDifference => ({
  id,
  effect: kind === 'unknown' ? 'doubt' : 'breaks',
  problem,
  remedy,
});

/** What would be worse if this site became the primary. The most serious difference comes first. */
export function differencesOfStandby({ own, primary }: HostRecord): readonly HostDifference[] {
  if (own === null) return [];
  const counts = ({ id, kind }: Lack): boolean =>
    kind === 'guess'
      ? primary?.has.includes(id) === true
      : kind !== 'need' || primary?.lacks.includes(id) !== true;
  return [
    ...otherOrders(own, primary),
    ...unknownOrders(own.profile, primary),
    ...own.lacks.filter(counts).map(differenceOf),
    ...(primary === null ? [] : missingVariables(own.profile, primary)),
    ...otherCertificate(own.profile.certificate, primary?.certificate ?? null),
  ];
}

/** What does not work at the primary now, or has to be rebuilt there. */
export function differencesOfPrimary({ own, unrebuilt }: HostRecord): readonly HostDifference[] {
  if (own === null) return [];
  const outdated = Object.entries(own.profile.orders).flatMap(
    ([name, order]): readonly HostDifference[] => {
      const { recorded = '', databases = [] } = own.uses[name] ?? {};
      const isRecorded = recorded !== '' && recorded !== order.version;
      if (!isRecorded && !unrebuilt.includes(name)) return [];
      return [
        {
          id: idOf('rebuild', name, order.version, order.sample),
          effect: 'corrupts',
          problem: `indexes in ${someOf(databases)} were built with ${isRecorded ? `version ${recorded}` : 'another order'} of the collation ${name}, so they may be corrupt on this host`,
          remedy: `run REINDEX there${isRecorded ? ', and refresh the collation version' : ''}, as in ${RUNBOOK}`,
        },
      ];
    },
  );
  return [...outdated, ...own.lacks.filter(({ kind }) => kind !== 'guess').map(differenceOf)];
}

const isSameOrder = (a: SortOrder, b: SortOrder): boolean =>
  a.version === b.version && a.sample === b.sample;

/** The host of the primary counts rather than the catalog, whose version may be outdated at all sites alike. */
function otherOrders(own: HostCheck, primary: HostProfile | null): readonly HostDifference[] {
  return Object.entries(own.profile.orders).flatMap(([name, order]): readonly HostDifference[] => {
    const { recorded = '', databases = [] } = own.uses[name] ?? {};
    const wanted = primary?.orders[name] ?? { ...order, version: recorded || order.version };
    if (isSameOrder(order, wanted)) return [];
    const how =
      order.version === wanted.version
        ? 'sorts differently on this host than where the data was written'
        : `has version ${order.version} on this host, but the data was written with ${wanted.version}`;
    return [
      {
        id: idOf('order', name, order.version, order.sample, wanted.version, wanted.sample),
        effect: 'corrupts',
        problem: `the collation ${name} ${how}, so writes here could corrupt indexes in ${someOf(databases)}`,
        remedy: `install the same ${name.startsWith('ICU') ? 'ICU library' : 'C library and locales'} as at the primary, or follow ${RUNBOOK}`,
      },
    ];
  });
}

/**
 * A collation that was not measured at both sites never counts as equal. Whether a database that could not be read has any collation is
 * unknown, so that remains a warning until something suggests a difference.
 */
function unknownOrders(own: HostProfile, primary: HostProfile | null): readonly HostDifference[] {
  const { unmeasured = [], unread = [], orders = {}, sortsWith = own.sortsWith } = primary ?? {};
  const databases = [...new Set([...(own.unread ?? []), ...unread])];
  const names = new Set([
    ...(own.unmeasured ?? []),
    ...unmeasured,
    ...Object.keys(orders).filter((name) => own.unread?.[0] !== undefined && !(name in own.orders)),
  ]);
  const subjects = [
    ...[...names].map((name) => `the collation ${name}`),
    ...(sortsWith === own.sortsWith ? [] : databases.map((name) => `database ${name}`)),
  ];
  return subjects.map((subject) => ({
    id: idOf('unmeasured', subject, own.sortsWith ?? '', sortsWith ?? ''),
    effect: 'corrupts',
    problem: `it is unknown whether ${subject} sorts on this host as at the primary, so writes here could corrupt indexes`,
    remedy: 'correct what keeps the keeper of either site from checking it',
  }));
}

/** Values may well differ between sites, so only the names are compared. */
function missingVariables(own: HostProfile, primary: HostProfile): readonly HostDifference[] {
  const names = primary.variables.filter(
    (name) => !own.variables.includes(name) && !/^(?:LANG|LC_|PG_OOM_|PGDATA$|PGPORT$)/.test(name),
  );
  if (names.length === 0) return [];
  return [
    {
      id: idOf('variables', ...names),
      effect: 'breaks',
      problem: `the environment of the server lacks ${someOf(names)}, which the primary has`,
      remedy: 'set that in the file "environment" beside postgresql.conf, and restart the server',
    },
  ];
}

type Mismatch = readonly [HostDifference['effect'], string];

const firstLabel = (name: string): string => name.replace(/\..*/, '');

const covers = ({ names }: Certificate, name: string): boolean =>
  names.includes(name) || names.includes(name.replace(/^[^.]*/, '*'));

const isOfGeobooth = ({ issuer }: Certificate): boolean => issuer === 'CN=geobooth postgres';

const placeholderText = (own: Certificate): string =>
  isOfGeobooth(own)
    ? 'has only the certificate that geobooth has made, unlike the primary'
    : "has Debian's snakeoil certificate, unlike the primary";

/** null: a client that accepts the certificate of the primary accepts this one too, as far as a server can know. */
function mismatchOf(own: Certificate | null, primary: Certificate): Mismatch | null {
  if (own === null) return ['breaks', 'has no certificate, but the primary uses TLS'];
  // No client can verify a placeholder or an expired certificate.
  if (own.fingerprint === primary.fingerprint || primary.kind === 'placeholder' || !primary.isValid)
    return null;
  if (!own.isValid) return ['breaks', 'has a certificate that has expired or is not valid yet'];
  if (own.kind === 'placeholder') return ['breaks', placeholderText(own)];
  if (primary.kind === 'self-signed')
    return ['doubt', 'has another certificate than the self-signed one of the primary'];
  if (own.kind !== 'issued' || own.issuer !== primary.issuer)
    return ['breaks', `has a certificate that is not issued by ${primary.issuer}`];
  // One of the names is that of the primary's host. A further one is that of the service.
  const hasServiceName = new Set(primary.names.map(firstLabel)).size > 1;
  return hasServiceName &&
    !primary.names.some((name) => covers(own, name)) &&
    !own.names.some((name) => covers(primary, name))
    ? ['breaks', `has a certificate with none of the names ${someOf(primary.names)}`]
    : null;
}

function otherCertificate(
  own: Certificate | null,
  primary: Certificate | null,
): readonly HostDifference[] {
  // Every keeper switches TLS on if the sites need it.
  const mismatch = primary === null || isOfGeobooth(primary) ? null : mismatchOf(own, primary);
  if (mismatch === null) return [];
  const [effect, text] = mismatch;
  return [
    {
      id: idOf('certificate', text),
      effect,
      problem: `the server ${text}, so clients that verify it may be locked out`,
      remedy: `install a certificate that the clients trust, set ssl, ssl_cert_file and ssl_key_file on this host, and ${RELOAD}`,
    },
  ];
}

/** The libraries that a server would load if it started now; empty: there is none, or no collation needs it. A failed measurement gives `unknown`, which equals no version. */
export interface Installed {
  readonly libc: string;
  readonly icu: string;
}

/** The host may have been upgraded since the last check, and a server may be promoted before the next one. */
export function withInstalled(record: HostRecord, { libc, icu }: Installed): HostRecord {
  const { own } = record;
  if (own === null) return record;
  const versionOf = (name: string, version: string): string => {
    if (version === '') return version;
    if (name.startsWith('libc')) return libc || version;
    return name.startsWith('ICU') && icu !== '' && own.icu !== '' && icu !== own.icu
      ? `ICU ${icu}`
      : version;
  };
  const orders = Object.fromEntries(
    Object.entries(own.profile.orders).map(([name, { version, sample }]) => [
      name,
      { version: versionOf(name, version), sample },
    ]),
  );
  return { ...record, own: { ...own, profile: { ...own.profile, orders } } };
}

/** From now on, the data is written on this host. */
export function asPrimary(record: HostRecord): HostRecord {
  const { own, primary, unrebuilt } = record;
  if (own === null) return record;
  const changed = Object.entries(own.profile.orders).flatMap(([name, order]) => {
    const before = primary?.orders[name] ?? order;
    const isRecorded = before.version !== order.version && own.uses[name]?.recorded !== '';
    return unrebuilt.includes(name) || (!isSameOrder(before, order) && !isRecorded) ? name : [];
  });
  return { own, primary: own.profile, unrebuilt: changed };
}
