/**
 * Compares two configurations of one member, and separates changes that a running daemon can apply from those
 * that need a restart.
 */
import { problem, type Problem } from '../../base/problem.ts';
import { mayTryHandler, type LocalKey } from './local-config.ts';
import type { LocalConfig, RingConfig, RingMember, TicketConfig } from './model.ts';

/** Names of tickets, each list in the order of the newer file. */
export interface TicketDifference {
  readonly added: readonly string[];
  readonly removed: readonly string[];
  readonly changed: readonly ChangedTicket[];
}

export interface ChangedTicket {
  readonly ticket: string;
  /** The keys whose values differ. */
  readonly settings: readonly string[];
}

const ticketKeys = {
  expireMs: 'expire',
  shortLeaseMs: 'short-lease',
  shortRenewalMs: 'short-renewal',
  timeoutMs: 'timeout',
  retries: 'retries',
  renewalMs: 'renewal-freq',
  acquireAfterMs: 'acquire-after',
  mode: 'mode',
  handler: 'before-acquire-handler',
  prerequisites: 'attr-prereq',
  weights: 'weights',
  isAcquireAfterSet: 'acquire-after',
  failoverSites: 'failover-sites',
} as const satisfies Record<Exclude<keyof TicketConfig, 'name'>, string>;

export function ticketDifference(before: RingConfig, after: RingConfig): TicketDifference {
  const old = new Map(before.tickets.map((ticket) => [ticket.name, ticket]));
  const names = new Set(after.tickets.map(({ name }) => name));
  return {
    added: [...names].filter((name) => !old.has(name)),
    removed: [...old.keys()].filter((name) => !names.has(name)),
    changed: after.tickets.flatMap((ticket) => {
      const settings = changedSettings(old.get(ticket.name) ?? ticket, ticket);
      return settings.length === 0 ? [] : [{ ticket: ticket.name, settings }];
    }),
  };
}

/** Tickets of `ring` whose settings in NAME.local.conf differ. */
export function localDifference(
  before: LocalConfig,
  after: LocalConfig,
  ring: RingConfig,
): readonly ChangedTicket[] {
  const settingsOf = (local: LocalConfig, name: string) => ({
    prefer: local.prefer.find(({ ticket }) => ticket === name),
    drill: local.drills.filter(({ ticket }) => ticket === name),
    'handler-dry-run': mayTryHandler(local, name),
  });
  return ring.tickets.flatMap(({ name }) => {
    const [old, now] = [settingsOf(before, name), settingsOf(after, name)];
    const settings = liveKeys.filter((key) => !isSame(old[key], now[key]));
    return settings.length === 0 ? [] : [{ ticket: name, settings }];
  });
}

/** Keys of `NAME.local.conf` that a running daemon can apply. */
const liveKeys = ['prefer', 'drill', 'handler-dry-run'] as const;

function changedSettings(before: TicketConfig, after: TicketConfig): string[] {
  const fields = Object.keys(ticketKeys) as (keyof typeof ticketKeys)[];
  const changed = fields.filter((field) => !isSame(before[field], after[field]));
  return [...new Set(changed.map((field) => ticketKeys[field]))];
}

const isSame = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one) === JSON.stringify(other);

const needsRestart = (what: string): Problem =>
  problem(
    'reload-needs-restart',
    `${what}: only a restart of the daemon applies this (geo booth restart)`,
  );

/** Changes of booth.conf that a running daemon cannot apply. */
export function restartReasons(before: RingConfig, after: RingConfig): readonly Problem[] {
  const reasons: string[] = [];
  if (before.name !== after.name)
    reasons.push(`the configuration name changed from ${before.name} to ${after.name}`);
  for (const member of after.members) {
    const old = before.members.find(({ id }) => id === member.id);
    if (old === undefined) continue;
    if (old.role !== member.role)
      reasons.push(`${member.address.text} changed from ${old.role} to ${member.role}`);
    else if (old.port !== member.port)
      reasons.push(
        `the port of ${describeMember(member)} changed from ${String(old.port)} to ${String(member.port)}`,
      );
  }
  if ((before.authFile === null) !== (after.authFile === null))
    reasons.push(
      `authentication was switched ${after.authFile === null ? 'off' : 'on'} (authfile)`,
    );
  return reasons.map(needsRestart);
}

const describeMember = ({ role, address }: RingMember): string => `${role} ${address.text}`;

const localFields = {
  self: 'self',
  cluster: 'cluster',
  'state-dir': 'stateDir',
  listen: 'listen',
  'api-listen': 'apiListen',
  'api-certificate': 'apiCertificate',
  'api-certificate-key': 'apiCertificateKey',
  'check-listen': 'checkListen',
  'trusted-proxy': 'trustedProxies',
  watchdog: 'watchdog',
  'self-fence': 'selfFence',
  'dead-man': 'isLeaseEnforced',
  'event-agent': 'eventAgent',
  webhook: 'webhook',
  'webhook-secret': 'webhookSecret',
  'webhook-ca': 'webhookCa',
  'health-check': 'healthChecks',
} as const satisfies Record<
  Exclude<
    LocalKey,
    (typeof liveKeys)[number] | 'failover-sites' | 'member-name' | 'move-on-failure'
  >,
  keyof LocalConfig
>;

/** Changes of NAME.local.conf that a running daemon cannot apply. */
export const localRestartReasons = (before: LocalConfig, after: LocalConfig): readonly Problem[] =>
  (Object.keys(localFields) as (keyof typeof localFields)[])
    .filter((key) => !isSame(before[localFields[key]], after[localFields[key]]))
    .map((key) => needsRestart(`${key} in NAME.local.conf changed`));
