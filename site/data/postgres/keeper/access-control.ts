/** Follows the policy for the connections between the sites, and the addresses of the sites, beside the steps of the keeper. */
import { isDeepStrictEqual } from 'node:util';
import { networksOf, nextAccess } from '../decide/access-policy.ts';
import type { KeeperFacts } from '../decide/facts.ts';
import type { RingRecord } from '../decide/ring-record.ts';
import type { AccessNote, StoredAccess } from '../documents/access.ts';
import type { Lack } from '../documents/host.ts';
import { readAccess, writeAccess } from '../server/access-file.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import { provideCertificate, usesOwnCertificate } from '../server/own-certificate.ts';
import { sourceAddresses } from '../server/source-address.ts';
import { endRemovedStandbys, enforceAccess, type RunningSite } from './enforce-access.ts';
import { renewFollowing } from './following.ts';
import type { Watched } from './observe.ts';

export interface AccessControl {
  readonly watched: Watched;
  readonly say: (text: string) => void;
  access: StoredAccess;
  /** Of the last step in which the daemon has answered. */
  ring: RingRecord | null;
  host: string | null;
  sources: readonly string[] | null;
  sourcesDue: { readonly hosts: string; readonly atMs: number };
  /** What the last attempt was made for, and when the next one for the same is due. */
  attempt: { readonly subject: string; readonly againAtMs: number };
  queue: Promise<unknown>;
  enforced: AccessNote['enforced'];
  failure: string | null;
}

export function newAccessControl(watched: Watched, say: AccessControl['say']): AccessControl {
  const { resource } = watched;
  const control: AccessControl = {
    watched,
    say,
    access: { sites: {} },
    ring: null,
    host: null,
    sources: null,
    sourcesDue: { hosts: '', atMs: 0 },
    attempt: { subject: '', againAtMs: 0 },
    queue: Promise.resolve(),
    enforced: undefined,
    failure: null,
  };
  try {
    if (resource.isPresent) control.access = readAccess(resource);
    // The server would not start without its certificate.
    if (resource.isPresent && usesOwnCertificate(resource)) provideCertificate(resource);
  } catch (thrown) {
    say(`cannot read the files for TLS: ${reasonOf(thrown)}`);
  }
  return control;
}

/** The sites of a database without a policy are not stored, so that it keeps the files of earlier releases. */
const storedPart = (access: StoredAccess): unknown =>
  access.policy === undefined ? access.allowsWeakLogin === true : access;

/** Connections read the file, so a new policy counts only once it is there. New addresses also count on a full disk. */
export function keepAccess(control: AccessControl, next: StoredAccess): void {
  const { access, watched } = control;
  control.access = { ...access, sites: next.sites };
  if (!isDeepStrictEqual(storedPart(next), storedPart(access))) writeAccess(watched.resource, next);
  control.access = next;
}

const SOURCES_EVERY_MS = 10_000;
const RETRY_MS = 1000;

export const hostsOf = ({ address, note }: RingRecord['self']): readonly string[] => [
  ...new Set([note?.host ?? address, address]),
];

/** While a link is down, the last addresses stay. */
function findSources(control: AccessControl, { others }: RingRecord): void {
  const [hosts, due] = [others.flatMap(hostsOf), control.sourcesDue];
  if (due.hosts === hosts.join() && performance.now() < due.atMs) return;
  control.sourcesDue = { hosts: hosts.join(), atMs: performance.now() + SOURCES_EVERY_MS };
  void sourceAddresses(hosts).then((sources) => {
    if (sources.length === 0 || isDeepStrictEqual(sources, control.sources)) return;
    control.sources = sources;
    control.watched.wake();
  });
}

type StepFacts = Pick<KeeperFacts, 'ring' | 'intent' | 'inspection'> & {
  readonly host: string | null;
};

/** Call it before each step acts, so that the standby connects as the newest policy demands. */
export function controlAccess(control: AccessControl, facts: StepFacts): AccessNote {
  const { ring, host, inspection, intent } = facts;
  const { resource, target } = control.watched;
  [control.ring, control.host] = [ring ?? control.ring, host];
  if (ring !== null && resource.isPresent) {
    findSources(control, ring);
    const known = {
      ring,
      sources: control.sources,
      configuration: inspection?.configuration ?? null,
    };
    try {
      keepAccess(control, nextAccess(control.access, known));
    } catch (thrown) {
      control.failure = `the policy cannot be stored (${reasonOf(thrown)})`;
    }
  }
  // The server of a stopped resource may have been handed back to its owner.
  if (intent !== 'stopped' && control.ring !== null && target?.connection)
    enforceIfDue(control, target.pid);
  const { access, sources, enforced, failure } = control;
  return {
    ...(access.policy && { policy: access.policy }),
    ...(sources && { sources: [...sources] }),
    ...(enforced && { enforced }),
    ...(failure !== null && { failure }),
  };
}

function enforceIfDue(control: AccessControl, pid: number | null): void {
  const { access, attempt, watched } = control;
  const subject = JSON.stringify([pid, access.policy, networksOf(access)]);
  if (subject === attempt.subject && performance.now() < attempt.againAtMs) return;
  control.attempt = { subject, againAtMs: Infinity };
  void enforceNow(control)
    .catch((thrown: unknown) => {
      control.say(`cannot limit the access to the sites: ${reasonOf(thrown)}`);
      control.attempt = { subject, againAtMs: performance.now() + RETRY_MS };
    })
    .finally(watched.wake);
}

function runningSite({ watched, ring, host, say }: AccessControl): RunningSite {
  const connection = watched.session.connection();
  if (connection === null || ring === null)
    throw new PostgresFailure('the keeper has no connection to its server or its daemon');
  const self = ring.self.address;
  return { resource: watched.resource, connection, self, host: host ?? self, say };
}

/** Whatever reads and then changes pg_hba.conf runs in turn. */
export function inTurn<T>(
  control: AccessControl,
  work: (site: RunningSite) => Promise<T>,
): Promise<T> {
  const result = control.queue.then(() => work(runningSite(control)));
  control.queue = result.catch(() => undefined);
  return result;
}

/** Returns what the host lacks for the policy. */
export const enforceNow = (control: AccessControl): Promise<readonly Lack[]> =>
  inTurn(control, async (site) => {
    const { access, enforced } = control;
    const { policy } = access;
    if (policy === undefined) return endRemovedStandbys(site, access).then(() => []);
    await renewFollowing(site.resource);
    const mustReload = enforced === undefined;
    const { lacks, admitted, failure } = await enforceAccess(
      site,
      { ...access, policy },
      mustReload,
    );
    control.enforced = { version: policy.version, admitted: [...admitted] };
    control.failure = failure;
    return lacks;
  });

/** For the regular check of the host, which also repairs what others have changed; null: the database has no policy. */
export const checkPolicy = async (control: AccessControl): Promise<readonly Lack[] | null> =>
  control.access.policy === undefined ? null : control.ring === null ? [] : enforceNow(control);
