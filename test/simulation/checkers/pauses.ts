/**
 * Says when the ring may refuse to take a ticket over without an operator: a site has declared that it cannot stop the
 * service, or too many members are silent or have lost their journals to know what the sites had declared.
 */
import type { Observation } from '../../../site/simulation/observation.ts';
import { valuesIn } from '../../../site/simulation/plan.ts';
import type { CheckScene, ObservedHost } from './checker.ts';

export interface Pauses {
  readonly observe: (seen: Observation) => void;
  readonly mayBePaused: (ticket: string, healthy: readonly ObservedHost[]) => boolean;
}

/** A pause lasts until the ring has heard of its end: until all members have acknowledged a later heartbeat. */
export function createPauses({ plan, hosts, nowMs }: CheckScene): Pauses {
  /** By ticket: the members that have not acknowledged a heartbeat since the last cause ended. */
  const uninformed = new Map<string, { sinceMs: number; readonly names: Set<string> }>();
  /** By member and ticket: from when on a heartbeat replaces what the member has lost with its journal. */
  const forgetful = new Map<string, number>();
  const leaseMs = (ticket: string): number =>
    Math.max(...valuesIn(plan, ticket).map(({ expireMs }) => expireMs));
  const stopsBeganAtMs = new Map<string, number>();
  const isStuck = (site: ObservedHost, ticket: string): boolean =>
    site.isInMaintenance() ||
    site.hasStopFailed(ticket) ||
    nowMs() > (stopsBeganAtMs.get(`${site.name} ${ticket}`) ?? Infinity) + site.stopTimeoutMs();
  const pause = (ticket: string): void => {
    // A site reports the end of its trouble after its next poll, and the holder passes that on with its next renewal.
    const sinceMs = nowMs() + leaseMs(ticket);
    uninformed.set(ticket, { sinceMs, names: new Set(hosts.map(({ name }) => name)) });
  };
  const noteStuck = (): void => {
    for (const { name } of plan.tickets) if (hosts.some((site) => isStuck(site, name))) pause(name);
  };
  const onResource = ({
    host,
    ticket,
    state,
  }: Extract<Observation, { kind: 'resource' }>): void => {
    noteStuck();
    if (state === 'stopping') stopsBeganAtMs.set(`${host} ${ticket}`, nowMs());
    else stopsBeganAtMs.delete(`${host} ${ticket}`);
  };
  const onSent = ({ host, message }: Extract<Observation, { kind: 'sent' }>): void => {
    const { command, request, ticket } = message;
    if (hosts.some((site) => site.name === host && site.hasStopFailed(ticket))) pause(ticket);
    if (command !== 'heartbeat' && !(command === 'ack' && request === 'heartbeat')) return;
    if (
      nowMs() >= (forgetful.get(`${host} ${ticket}`) ?? Infinity) &&
      message.handover?.isSure === true
    )
      forgetful.delete(`${host} ${ticket}`);
    const waiting = uninformed.get(ticket);
    if (waiting !== undefined && nowMs() >= waiting.sinceMs) waiting.names.delete(host);
  };
  return {
    observe: (seen) => {
      if (seen.kind === 'sent') onSent(seen);
      else if (seen.kind === 'resource') onResource(seen);
      else if (seen.kind === 'fault') noteStuck();
      else if (seen.kind === 'forgot')
        for (const { name } of plan.tickets) forgetful.set(`${seen.host} ${name}`, nowMs());
    },
    mayBePaused: (ticket, healthy) =>
      2 * healthy.filter(({ name }) => !forgetful.has(`${name} ${ticket}`)).length <
        (healthy[0]?.memberIds().length ?? 0) ||
      (uninformed.get(ticket)?.names.size ?? 0) > 0 ||
      hosts.some((site) => isStuck(site, ticket)),
  };
}
