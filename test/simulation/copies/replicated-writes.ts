/**
 * Plays a seed with a service that replicates its writes as the agent for PostgreSQL does, and checks that no acknowledged write
 * is missing when a site starts the service (R20). Replication breaks and recovers at random, whatever the network does.
 */
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { chance, stream } from '../../../site/simulation/engine/streams.ts';
import type { Observation } from '../../../site/simulation/observation.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { automaticTickets, type CheckScene, type CheckerKind } from '../checkers/checker.ts';
import { createClients } from '../clients.ts';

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
  const lacking = new Map<string, { excuse: string | null; readonly forgetful: Set<string> }>();
  const broken = new Set<string>();
  /** By request: the sites that an operator is forcing a grant to. */
  const forced = new Map<number, string>();
  let isTwice = false;

  const clients = createClients(ring, ({ host, connection, answer }) => {
    const service = services.get(host);
    const [site] = [...(service?.marking ?? [])].find(([, open]) => open === connection) ?? [];
    if (service === undefined || site === undefined) return;
    service.marking.delete(site);
    if (answer?.form !== 'ticket' || answer.result !== 'success') return;
    service.skipped.add(site);
    scene.measure('marks', 1);
    if (!lacking.has(site)) lacking.set(site, { excuse: null, forgetful: new Set() });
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
    // Once the service has run twice, under one of the exceptions of the guarantee, the copies have no order.
    isTwice ||= services.size > 0;
    const lack = lacking.get(host);
    scene.measure(
      lack === undefined
        ? 'starts with all writes'
        : `starts under ${lack.excuse ?? 'no exception'}`,
      1,
    );
    if (lack?.excuse === null && !isTwice)
      scene.report(`${host} starts the service without acknowledged writes`);
    // Its data is the service's from now on, and what the others have is unknown.
    if (lack !== undefined) lacking.clear();
    services.set(host, { skipped: new Set(), marking: new Map() });
  }

  function excuseAll(excuse: string): void {
    for (const lack of lacking.values()) lack.excuse ??= excuse;
  }

  /** The mark is lost with the journals of the quorum that has stored it. */
  function noteForgetful(host: string): void {
    for (const lack of lacking.values())
      if (lack.forgetful.add(host).size > 1) lack.excuse ??= 'lost-journal';
  }

  function noteForces(seen: Observation): void {
    if (seen.kind === 'asked' && seen.isForced && seen.ticket === ticket)
      forced.set(seen.request, seen.host);
    if (seen.kind === 'answered' && seen.isFinal && seen.result !== 'pending')
      forced.delete(seen.request);
    const isWinning =
      seen.kind === 'sent' &&
      seen.message.command === 'heartbeat' &&
      seen.message.ticket === ticket;
    if (isWinning && lacking.has(seen.host) && [...forced.values()].includes(seen.host))
      excuseAll('forced-grant');
  }

  return (seen) => {
    if (seen.kind === 'resource' && seen.ticket === ticket) {
      if (seen.state === 'running' && !services.has(seen.host)) onStart(seen.host);
      else if (seen.state === 'stopped') services.delete(seen.host);
    }
    noteForces(seen);
    if (seen.kind === 'fault' && seen.item.kind === 'restore' && seen.isOver)
      excuseAll('lost-journal');
    if (seen.kind === 'forgot') noteForgetful(seen.host);
  };
}
