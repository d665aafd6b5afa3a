/**
 * Knows what the stock agents for replicated services do between sites. Most were written for one cluster: they take the address of
 * the primary from its notifications or attributes, so a site without the ticket follows nobody and has none of the data.
 */
import { warning, type Problem } from '../../../base/problem.ts';
import { OWN_META } from '../../cib/edit/apply-notes.ts';
import type { Cib } from '../../cib/model.ts';
import { parseBoolean } from '../../cib/value.ts';
import { withoutNumber } from '../cluster/model.ts';
import { membersOf, metaOf, parametersOfMember, type Member } from '../host-primitives.ts';
import { gatedResources, type Dependent } from './dependents.ts';

/** The operator states that the data reaches the other sites in another way, or is not needed there. */
const ASSUME_META = 'assume-replicated';

/** The types of agents that provide a volume or a file system. */
export const STORAGE_AGENT =
  /(?:^|:)(?:Filesystem|LVM|LVM-activate|drbd|iscsi|crypt|mdraid|Raid1|ZFS|rbd|.+\.mount)$/;

/** `by-address`: the standby connects to an address that the operator has configured, which may lead to another site. */
type Reach = 'one-cluster' | 'by-address';

/** By provider and type, if they run as a promotable clone. */
const promotableAgents: ReadonlyMap<string, Reach> = new Map([
  // These two clear all replication settings at a start, unless their own cluster has a promoted instance.
  ['heartbeat:mysql', 'one-cluster'],
  ['heartbeat:mariadb', 'one-cluster'],
  // It follows the host "no-such-master" in that case.
  ['heartbeat:redis', 'one-cluster'],
  // It runs no server until it is promoted, and then begins a new Galera cluster.
  ['heartbeat:galera', 'one-cluster'],
  ['heartbeat:rabbitmq-server-ha', 'one-cluster'],
  // The address is `master_ip`.
  ['heartbeat:pgsql', 'by-address'],
  // PostgreSQL Automatic Failover uses `primary_conninfo` of the server.
  ['heartbeat:pgsqlms', 'by-address'],
]);

function reachOf({ primitive: { provider, type }, clone }: Member): Reach | undefined {
  const agent = `${provider ?? ''}:${type}`;
  if (clone === null) return undefined;
  if (agent === 'heartbeat:rabbitmq-cluster') return 'one-cluster';
  return clone.clone.isPromotable ? promotableAgents.get(agent) : undefined;
}

export interface ReplicationDoubt {
  readonly resource: string;
  /** Why it replicates nothing between sites; null: it may, but its agent does not check that. */
  readonly cause: string | null;
  /** How to set `assume-replicated`. */
  readonly override: string;
}

function causeOf(member: Dependent): string | null {
  const { type } = member.primitive;
  if (reachOf(member) === 'one-cluster') return `the agent ${type} works only within one cluster`;
  if (type === 'pgsql' && !/^a?sync$/.test(parametersOfMember(member).get('rep_mode') ?? ''))
    return 'its rep_mode is neither sync nor async';
  return member.isOnlyPromoted ? null : 'it is stopped, not demoted, without the ticket';
}

function doubtsOf(cib: Cib, ticket: string): readonly ReplicationDoubt[] {
  const found = gatedResources(cib, ticket).flatMap((chain) => {
    // The data of a service that stops together with its volume travels with that volume.
    const hasVolume = chain.some(({ primitive }) => STORAGE_AGENT.test(primitive.type));
    return chain.filter(
      (one) =>
        reachOf(one) !== undefined &&
        (one.isOnlyPromoted || !hasVolume) &&
        parseBoolean(metaOf(cib, one, ASSUME_META) ?? '') !== true,
    );
  });
  const byName = new Map(found.map((one) => [withoutNumber(one.primitive.id), one]));
  return [...byName].map(([resource, member]) => ({
    resource,
    cause: causeOf(member),
    override:
      metaOf(cib, member, OWN_META) === null
        ? `run at each site: geo resource meta ${resource} ${ASSUME_META}=true`
        : `give it "meta: { ${ASSUME_META}: true }" in the ring file, and apply that`,
  }));
}

type Doubts = ReadonlyMap<string, readonly ReplicationDoubt[]>;
const known = new WeakMap<Cib, Doubts>();

/** By ticket. It is asked for each ticket, so the result is cached. */
export function replicationDoubts(cib: Cib): Doubts {
  const before = known.get(cib);
  if (before !== undefined) return before;
  const hasAny = membersOf(cib).some((one) => reachOf(one) !== undefined);
  const tickets = new Set(hasAny ? cib.constraints.map(({ ticket }) => ticket) : []);
  const doubts = new Map([...tickets].map((ticket) => [ticket, doubtsOf(cib, ticket)]));
  known.set(cib, doubts);
  return doubts;
}

/** Why the data of the ticket does not reach this site while another one holds it, and what to do; absent: no reason is known. */
export function unreplicatedData(cib: Cib, ticket: string): { readonly unreplicated?: string } {
  const found = replicationDoubts(cib)
    .get(ticket)
    ?.find(({ cause }) => cause !== null);
  if (found === undefined) return {};
  // The first line of status ends before "; fix that".
  return {
    unreplicated: `${found.resource} replicates nothing between sites, because ${found.cause ?? ''}; fix that with DRBD or a volume that all sites share, or with "geo postgres" for PostgreSQL; if the data gets there in another way, or is not needed, ${found.override}`,
  };
}

/**
 * LINBIT's agent replicates between sites, but promotes a disk that has missed writes. Returns the names of those DRBD resources of the
 * ticket that no keeper watches.
 */
export function unwatchedDrbd(cib: Cib, ticket: string): readonly string[] {
  const all = gatedResources(cib, ticket).flat();
  const resourcesOf = (provider: string, parameter: string): readonly string[] =>
    all
      .filter(({ primitive }) => primitive.provider === provider && primitive.type === 'drbd')
      .filter((one) => parseBoolean(metaOf(cib, one, ASSUME_META) ?? '') !== true)
      .map((one) => parametersOfMember(one).get(parameter) ?? '');
  const watched = resourcesOf('geobooth', 'resource');
  return [...new Set(resourcesOf('linbit', 'drbd_resource'))].filter(
    (one) => !watched.includes(one),
  );
}

/** For the commands that create such resources. */
export const replicationWarnings = (cib: Cib): readonly Problem[] =>
  [...replicationDoubts(cib).keys()].flatMap((ticket) => {
    const { unreplicated } = unreplicatedData(cib, ticket);
    return unreplicated === undefined
      ? []
      : warning('not-replicated', `${ticket} does not fail over: ${unreplicated}`);
  });
