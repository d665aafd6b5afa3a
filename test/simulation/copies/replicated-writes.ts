/**
 * Plays a seed with a service that keeps the record of copies as a user's own agent would, and checks that no acknowledged write
 * is missing when a site starts the service (R20). Replication breaks and recovers at random, whatever the network does.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { chance, stream } from '../../../site/simulation/engine/streams.ts';
import type { Asked, Observation } from '../../../site/simulation/observation.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { automaticTickets, type CheckScene, type CheckerKind } from '../checkers/checker.ts';
import { createClients } from '../clients.ts';

/** `forgetful` and `restored`: the members that have lost the mark in that way, and have not shown it again since. */
interface Lack {
  excuse: string | null;
  readonly markedAtMs: number;
  readonly forgetful: Set<string>;
  readonly restored: Set<string>;
}

interface Service {
  /** The sites that its writes do not wait for. */
  readonly skipped: Set<string>;
  /** By site: the connection of the last request, while it is a mark without an answer. */
  readonly marking: Map<string, number>;
}

/** The checker is also the service, so it needs the ring. */
export const replicatedWrites = (ring: Ring): CheckerKind => ({
  name: 'replicated-writes',
  create: (scene) => {
    const [ticket] = automaticTickets(scene.plan);
    return {
      observe:
        ticket === undefined ? () => undefined : watch(ring, scene, ticket.name, ticket.renewalMs),
    };
  },
});

function watch(
  ring: Ring,
  scene: CheckScene,
  ticket: string,
  everyMs: number,
): (seen: Observation) => void {
  const random = stream(scene.plan.seed, 'replication');
  const sites = scene.hosts.filter(({ isSite }) => isSite);
  const services = new Map<string, Service>();
  /** The sites that lack an acknowledged write, each with the exception that would cover its start. */
  const lacking = new Map<string, Lack>();
  /** By candidate: who has voted for it since it last asked in a new term. */
  const voters = new Map<string, { term: number; names: Set<string> }>();
  /** By candidate: the sites that any member has named as behind in a message to it since then. */
  const heardMarks = new Map<string, Set<number>>();
  const tokens = new Map<string, number>();
  const broken = new Set<string>();
  /** By request: the grants that are under way. */
  const grants = new Map<number, Asked>();

  const clients = createClients(ring, ({ host, connection, answer }) => {
    const service = services.get(host);
    const [site] = [...(service?.marking ?? [])].find(([, open]) => open === connection) ?? [];
    if (service === undefined || site === undefined) return;
    service.marking.delete(site);
    if (answer?.form !== 'ticket' || answer.result !== 'success') return;
    service.skipped.add(site);
    scene.measure('marks', 1);
    if (!lacking.has(site))
      lacking.set(site, {
        excuse: null,
        markedAtMs: scene.nowMs(),
        forgetful: new Set(),
        restored: new Set(),
      });
  });
  const ask = (host: string, kind: 'behind' | 'current', site: string): number | null => {
    const from = hostOf(ring, host).member.id;
    const wanted = { kind, site: hostOf(ring, site).member.address.text };
    return (
      clients.send(host, { command: 'change-copy', from, ticket, wanted, token: null })
        ?.connection ?? null
    );
  };

  function replicate(host: string, { skipped, marking }: Service, site: string): void {
    if (!broken.has(site)) {
      const wasLacking = lacking.delete(site);
      marking.delete(site);
      // A new primary does not know which sites are marked, so it clears some that are not.
      if (skipped.delete(site) || wasLacking || chance(random, 0.2)) ask(host, 'current', site);
    } else if (!skipped.has(site)) {
      const connection = ask(host, 'behind', site);
      if (connection !== null) marking.set(site, connection);
    }
  }

  const tick = (): void => {
    for (const { name } of sites) if (chance(random, 0.1) && !broken.delete(name)) broken.add(name);
    for (const [host, service] of services) {
      if (sites.find(({ name }) => name === host)?.resource(ticket) !== 'running') continue;
      for (const { name } of sites) if (name !== host) replicate(host, service, name);
    }
    scene.after(everyMs * (0.5 + random.next()), tick);
  };
  scene.after(everyMs, tick);

  function onStart(host: string): void {
    // A start under an expired grant is judged by `mutual-exclusion`, and its writes are refused by their token.
    if ((tokens.get(host) ?? 0) < Math.max(...tokens.values())) return;
    const lack = lacking.get(host);
    scene.measure(
      lack === undefined
        ? 'starts with all writes'
        : `starts under ${lack.excuse ?? 'no exception'}`,
      1,
    );
    if (lack?.excuse === null)
      scene.report(`${host} starts the service without acknowledged writes`);
    // Its data is the service's from now on, and what the others have is unknown.
    if (lack !== undefined) lacking.clear();
    services.set(host, { skipped: new Set(), marking: new Map() });
  }

  /** The cases in which the manual says that the record is lost, or overridden. */
  function excuseFor(
    host: string,
    site: string,
    { forgetful, restored }: Lack,
    { handover }: RingMessage,
  ): string | null {
    const asked = [...grants.values()].filter((one) => one.host === host);
    if (asked.some(({ isForced }) => isForced)) return 'forced-grant';
    // The record is lost only if the members that know it are silent.
    if (heardMarks.get(host)?.has(hostOf(ring, site).member.id) === true) return null;
    const electors = [host, ...(voters.get(host)?.names ?? [])];
    const isLost =
      electors.some((name) => restored.has(name)) ||
      2 * forgetful.size > hostOf(ring, host).configInForce.members.length ||
      (asked.length > 0 && !handover?.copies && electors.some((name) => forgetful.has(name)));
    return isLost ? 'lost-journal' : null;
  }

  function onSent({ host, to, message }: Extract<Observation, { kind: 'sent' }>): void {
    const { command, term, leader, handover } = message;
    if (command === 'req-vote' && voters.get(host)?.term !== term) {
      voters.set(host, { term, names: new Set() });
      heardMarks.set(host, new Set());
    }
    if (command === 'vote-for' && leader === ring.hosts.get(to)?.member.id)
      voters.get(to)?.names.add(host);
    for (const [site, { forgetful, restored }] of lacking)
      if (handover?.copies?.behind.includes(hostOf(ring, site).member.id) === true)
        for (const set of [forgetful, restored]) set.delete(host);
    if (command === 'heartbeat') onHeartbeat(host, message);
  }

  function onArrived({ host, message }: Extract<Observation, { kind: 'arrived' }>): void {
    if (message.ticket !== ticket) return;
    for (const id of message.handover?.copies?.behind ?? []) heardMarks.get(host)?.add(id);
  }

  function onHeartbeat(host: string, message: RingMessage): void {
    // A winner that has no record replaces that of every site.
    for (const [site, lack] of lacking) {
      const excuse = excuseFor(host, site, lack, message);
      if (site === host || excuse === 'lost-journal') lack.excuse ??= excuse;
    }
  }

  function noteLosses(seen: Observation): void {
    if (seen.kind === 'forgot') for (const lack of lacking.values()) lack.forgetful.add(seen.host);
    if (seen.kind !== 'fault' || seen.item.kind !== 'restore' || !seen.isOver) return;
    const { host, atMs } = seen.item;
    for (const lack of lacking.values()) if (atMs <= lack.markedAtMs) lack.restored.add(host);
  }

  return (seen) => {
    if ('ticket' in seen && seen.ticket !== ticket) return;
    if (seen.kind === 'resource') {
      if (seen.state === 'running' && !services.has(seen.host)) onStart(seen.host);
      else if (seen.state === 'stopped') services.delete(seen.host);
    }
    if (seen.kind === 'asked' && seen.verb === 'grant') grants.set(seen.request, seen);
    if (seen.kind === 'answered' && seen.isFinal && seen.result !== 'pending')
      grants.delete(seen.request);
    if (seen.kind === 'granting') tokens.set(seen.host, seen.term);
    if (seen.kind === 'sent' && seen.message.ticket === ticket) onSent(seen);
    if (seen.kind === 'arrived') onArrived(seen);
    noteLosses(seen);
  };
}
