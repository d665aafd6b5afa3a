/**
 * R15: what an operator was told is revoked runs nowhere until an operator asks for it again, and
 * then only where it was asked for, until somebody asked leads the ring: what is led may be lost,
 * and fall to another site. Lost journals are no excuse; `suspended-machine` and `lease-not-enforced` are.
 */
import type { RingMessage } from '../../../core/ring/wire/message.ts';
import { automaticTickets, runsByGrant, type CheckerKind } from './checker.ts';
import { createOperatorBook } from './operator-book.ts';
import { createSuspensions } from './suspended.ts';
import { createUnenforcedLeases } from './unenforced-leases.ts';

export const revoked: CheckerKind = {
  name: 'revoked',
  create: (scene) => {
    const { plan, nowMs, hosts, report } = scene;
    const revokedAtMs = new Map<string, number>();
    /** Where it was asked for since its last revoke. */
    const asked = new Map<string, Set<string>>();
    // A manual ticket is its operators' own: the other of two grants runs on after a revoke.
    const automatic = new Set(automaticTickets(plan).map(({ name }) => name));
    const unenforced = createUnenforcedLeases(scene);
    const isExcused = (host: string, ticket: string): boolean =>
      suspensions.isExcused(host, ticket) ||
      hosts.some((site) => site.name === host && unenforced.wasUnenforced(site, ticket, nowMs()));
    const judge = (ticket: string, host: string): void => {
      const atMs = revokedAtMs.get(ticket);
      if (atMs === undefined || !automatic.has(ticket)) return;
      if (asked.get(ticket)?.has(host) !== true && !isExcused(host, ticket))
        report(
          `${ticket} runs at ${host} although an operator revoked it at ${(atMs / 1000).toFixed(3)}`,
        );
    };
    const suspensions = createSuspensions(scene, (name, ticket) => {
      if (hosts.some((host) => host.name === name && runsByGrant(host, ticket)))
        judge(ticket, name);
    });
    const book = createOperatorBook(nowMs, {
      revoked: (ticket) => {
        revokedAtMs.set(ticket, nowMs());
        asked.delete(ticket);
        // Maintenance mode keeps a service running after its revoke; the gate must then stay shut.
        for (const host of hosts) if (runsByGrant(host, ticket)) judge(ticket, host.name);
      },
      granting: (ticket, host) => {
        asked.set(ticket, (asked.get(ticket) ?? new Set()).add(host));
      },
    });
    const note = (host: string, { command, ticket }: RingMessage): void => {
      if (command === 'heartbeat' && asked.get(ticket)?.has(host) === true)
        revokedAtMs.delete(ticket);
    };
    return {
      observe: (seen) => {
        suspensions.observe(seen);
        unenforced.observe(seen);
        book.observe(seen);
        if (seen.kind === 'sent') note(seen.host, seen.message);
        if (seen.kind === 'resource' && seen.state === 'running') judge(seen.ticket, seen.host);
        // An older state of a disk looks whole, and may be from before the revoke: nobody promised more.
        if (seen.kind === 'fault' && seen.item.kind === 'restore') revokedAtMs.clear();
      },
    };
  },
};
