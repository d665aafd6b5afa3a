/**
 * Decides which lines geobooth puts at the top of pg_hba.conf. They admit the role only from the sites, and shut it out from everywhere
 * else, whatever the later rules allow. They admit nothing that the operator's rules refuse.
 */
import { RELOAD } from './names.ts';
import { parseAddress } from '../../../../core/base/address.ts';
import { parseNetwork, shareIn, type Network } from './networks.ts';

/** A rule of the operator for TCP connections. */
export interface HbaRule {
  readonly line: number;
  readonly type: string;
  /** Which of `replication` and `postgres` it matches for the role. */
  readonly databases: readonly string[];
  readonly address: string;
  /** Empty: the address is a name or a keyword. */
  readonly netmask: string;
  readonly method: string;
  readonly needsCertificate: boolean;
}

export interface Admission {
  readonly lines: readonly string[];
  /** As ADDRESS/BITS. */
  readonly admitted: readonly string[];
  /** For each of the given networks that the operator refuses: the rule that does so. */
  readonly refused: ReadonlyMap<string, HbaRule>;
  /** Those that could log in even without the lines. */
  readonly allowed: readonly string[];
}

const DATABASES = ['replication', 'postgres'] as const;

export const closingLine = (role: string): string => `host replication,all ${role} all reject`;

/** Only the server can resolve a host name, `samehost` or `samenet`. */
function shareOf({ address, netmask }: HbaRule, network: Network): ReturnType<typeof shareIn> {
  if (address === 'all') return 'all';
  const [bytes, mask] = [address, netmask].map((one) => parseAddress(one)?.bytes);
  return bytes === undefined || mask === undefined ? 'some' : shareIn({ bytes, mask }, network);
}

/** The first rule that matches all of the network, and the earlier ones that may match a part of it. */
function rulesFor(
  rules: readonly HbaRule[],
  database: string,
  network: Network,
): { readonly first: HbaRule | undefined; readonly partial: readonly HbaRule[] } {
  const matching = rules.filter(
    (rule) =>
      /^host(?:ssl|nogssenc)?$/.test(rule.type) &&
      rule.databases.includes(database) &&
      shareOf(rule, network) !== 'none',
  );
  const index = matching.findIndex((rule) => shareOf(rule, network) === 'all');
  return { first: matching[index], partial: index < 0 ? matching : matching.slice(0, index) };
}

export function admissionOf(
  rules: readonly HbaRule[],
  networks: readonly string[],
  { role, hasCertificate }: { readonly role: string; readonly hasCertificate: boolean },
): Admission {
  const refuses = ({ method, needsCertificate }: HbaRule): boolean =>
    method === 'reject' || (needsCertificate && !hasCertificate);
  const login = `scram-sha-256${hasCertificate ? ' clientcert=verify-full' : ''}`;
  const [lines, admitted, allowed]: [string[], string[], string[]] = [[], [], []];
  const refused = new Map<string, HbaRule>();
  for (const given of networks) {
    const network = parseNetwork(given);
    if (network === null) continue;
    const found = DATABASES.map((database) => ({
      database,
      ...rulesFor(rules, database, network),
    }));
    const refusal = found.map(({ first }) => first).find((one) => one && refuses(one));
    if (refusal !== undefined) {
      refused.set(given, refusal);
      continue;
    }
    for (const { database, partial } of found)
      for (const { address, netmask } of partial.filter(refuses))
        lines.push(`hostssl ${database} ${role} ${`${address} ${netmask}`.trim()} reject`);
    lines.push(`hostssl ${DATABASES.join()} ${role} ${network.text} ${login}`);
    admitted.push(network.text);
    if (found.every(({ first }) => /^(?:scram-sha-256|md5)$/.test(first?.method ?? '')))
      allowed.push(given);
  }
  return { lines: [...new Set(lines), closingLine(role)], admitted, refused, allowed };
}

/** A rule that matches other clients once the server has TLS. */
export const ruleAboutTls = (rules: readonly HbaRule[]): HbaRule | undefined =>
  rules.find(({ type }) => type === 'hostssl' || type === 'hostnossl');

export const refusalText = (role: string, address: string, { line, method }: HbaRule): string =>
  `line ${String(line)} of pg_hba.conf ${method === 'reject' ? 'rejects' : 'demands a client certificate of'} the role ${role} from ${address}`;

export const refusalRemedy = (role: string, address: string): string =>
  `put this line before it, and ${RELOAD}: "hostssl ${DATABASES.join()} ${role} ${parseNetwork(address)?.text ?? address} scram-sha-256"`;
