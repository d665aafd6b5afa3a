/**
 * The named states that `geo` reports: how a ticket stands, and what is wrong. The table in the manual is
 * generated from this one.
 */
import type { Severity } from '../../base/problem.ts';
import { databaseTroubles } from './database-troubles.ts';

interface StateFacts {
  readonly severity: Severity;
  readonly means: string;
}

/** Every ticket has exactly one standing. */
export const standings = {
  held: { severity: 'good', means: 'a site holds the ticket and renews it' },
  'commit-pending': {
    severity: 'notice',
    means:
      'a site has won the ticket and waits until the previous holder has stopped its resources',
  },
  'holder-silent': {
    severity: 'error',
    means:
      'the holder is unreachable, or unknown to a member without a quorum: another site may take the ticket, or hold it already',
  },
  electing: {
    severity: 'warning',
    means: 'no site holds the ticket, and an election is in progress',
  },
  unheld: { severity: 'error', means: 'no site holds the ticket, and no election is in progress' },
  revoked: {
    severity: 'notice',
    means: 'the ticket was revoked: only an operator can grant it again',
  },
  'never-granted': {
    severity: 'notice',
    means: 'the ticket has never been granted: an operator must grant it',
  },
  frozen: {
    severity: 'error',
    means: 'this member has frozen the ticket: its holder is unknown here',
  },
  'held-twice': {
    severity: 'error',
    means: 'a manual ticket is granted to several sites at the same time',
  },
} as const satisfies Readonly<Record<string, StateFacts>>;

export type Standing = keyof typeof standings;

/** What is wrong with the ring, a member or a site, as far as it concerns tickets. */
export const troubles = {
  'no-quorum': {
    severity: 'error',
    means: 'too few members can vote: no automatic ticket can be granted or renewed',
  },
  'without-quorum': {
    severity: 'error',
    means:
      'a site holds the ticket without a quorum: there is no failover, and members that cannot reach it may start the service again',
  },
  'rival-site': {
    severity: 'error',
    means:
      'the service has run on both sides of a ring without a quorum: an operator must choose the site whose data counts',
  },
  'no-spare-member': { severity: 'warning', means: 'the loss of 1 more member stops all tickets' },
  'even-members': {
    severity: 'warning',
    means: 'the number of members is even: 1 member fewer would tolerate as many losses',
  },
  'location-fatal': {
    severity: 'warning',
    means:
      'one location has all sites or at least half of the votes, so its loss would stop all automatic tickets',
  },
  'member-silent': { severity: 'error', means: 'a member does not answer' },
  'witness-unset': {
    severity: 'error',
    means: 'a site lacks the settings of the witness, or cannot use them',
  },
  'witness-unreachable': {
    severity: 'error',
    means: 'the store of the witness does not answer, or fails',
  },
  'witness-denied': {
    severity: 'error',
    means: 'the store of the witness refuses the credentials',
  },
  'witness-expired': { severity: 'error', means: 'the credentials for the witness have expired' },
  'witness-clock': {
    severity: 'error',
    means: 'the store of the witness refuses the time of a site',
  },
  'witness-deleted': {
    severity: 'error',
    means: 'the object of the witness, or its bucket, does not exist',
  },
  'witness-garbled': {
    severity: 'error',
    means: 'the object of the witness is damaged, or is not that of this witness',
  },
  'witness-restored': {
    severity: 'error',
    means:
      'the object of the witness went back to an older version: the witness is never used again',
  },
  'witness-unsafe': {
    severity: 'error',
    means: 'the store has broken a rule for conditional writes: the witness is never used again',
  },
  'witness-outdated': {
    severity: 'error',
    means: 'the witness has missed a change of the members, and cannot catch up',
  },
  'witness-expiring': {
    severity: 'warning',
    means: 'the SAS token of the witness expires soon',
  },
  'one-way': {
    severity: 'error',
    means: 'UDP packets between two members that run are lost, in one direction or in both',
  },
  'port-closed': {
    severity: 'warning',
    means:
      'a member is reachable over UDP but not over TCP, so it votes, but its report is missing',
  },
  'port-differs': {
    severity: 'error',
    means: 'two members have different ports in booth.conf, so they cannot reach each other',
  },
  'key-refused': { severity: 'error', means: 'a member has a different key, or none' },
  'key-differs': {
    severity: 'warning',
    means: 'a new key is not on every member yet: the old key stops working after 24 hours',
  },
  'not-authenticated': {
    severity: 'warning',
    means: 'the ring has no key: anyone who can reach its port can take tickets',
  },
  'config-differs': { severity: 'warning', means: 'members use different versions of booth.conf' },
  'members-changing': {
    severity: 'warning',
    means:
      'a membership change is in progress: until it is complete, tickets also need a quorum of the former members',
  },
  'config-not-active': {
    severity: 'warning',
    means: 'booth.conf was changed, but the daemon still uses the old version',
  },
  'version-differs': { severity: 'notice', means: 'members run different releases' },
  'clock-skew': {
    severity: 'error',
    means: 'clocks differ by more than maxtimeskew: messages are refused',
  },
  'clock-differs': {
    severity: 'warning',
    means: 'clocks differ by more than a tenth of maxtimeskew',
  },
  'clock-rate': {
    severity: 'error',
    means: 'a lease clock runs more than 15.5 % faster or slower than another',
  },
  'booth-member': {
    severity: 'notice',
    means:
      'a member runs booth, not geobooth: its configuration, key, clock and resources are unknown',
  },
  'report-missing': { severity: 'notice', means: 'a member has not reported its current state' },
  'journal-unusable': {
    severity: 'error',
    means: 'a member cannot write its journal: it neither votes nor takes tickets',
  },
  'ticket-frozen': {
    severity: 'error',
    means:
      'an internal check of a member failed: it neither votes for the ticket nor takes it until an operator clears the freeze',
  },
  'runs-twice': {
    severity: 'error',
    means: 'two hosts run as the same member: the messages of both are ignored',
  },
  abstaining: {
    severity: 'warning',
    means:
      'a member may have forgotten earlier votes, after a lost journal or a reboot: it neither votes nor takes the ticket until they have expired',
  },
  'revoke-unknown': {
    severity: 'error',
    means:
      'a member is new or has lost its journal, and cannot know whether the ticket was revoked: no site takes the ticket over until an operator grants it',
  },
  'takeover-excluded': {
    severity: 'error',
    means: 'failover-sites or a health check at the site forbids an automatic takeover there',
  },
  'copy-behind': {
    severity: 'warning',
    means:
      'the copy of the data at a site may lack acknowledged writes, so that site does not take over',
  },
  'copy-unusable': {
    severity: 'error',
    means:
      'the copy of the data at a site cannot follow the holder until an operator copies it again',
  },
  ...databaseTroubles,
  'site-standby': {
    severity: 'warning',
    means: 'the site is in standby: it votes, but takes no ticket automatically',
  },
  'ticket-missing': { severity: 'error', means: 'booth.conf of a site does not have the ticket' },
  'prerequisite-auto': {
    severity: 'error',
    means: 'an attr-prereq forbids automatic failover to the site',
  },
  'prerequisite-manual': {
    severity: 'warning',
    means: 'an attr-prereq forbids an operator to grant the ticket to the site',
  },
  'handler-failed': {
    severity: 'error',
    means: 'the before-acquire-handler fails: the site cannot take the ticket',
  },
  'handler-unknown': {
    severity: 'notice',
    means:
      'unknown whether the before-acquire-handler would succeed: it runs only when the ticket is needed',
  },
  'ticket-standby': { severity: 'error', means: 'the ticket is in standby at the site' },
  'nothing-tied': { severity: 'warning', means: 'no resource of the site is tied to the ticket' },
  'resources-differ': {
    severity: 'warning',
    means:
      'a resource is tied to the ticket at one site but not at another; an error if it runs at both',
  },
  'definitions-differ': {
    severity: 'notice',
    means:
      'a resource has another agent or other parameters than at the holder, and the ring file does not ask for that; a warning if the site has missed a run of `geo apply`',
  },
  'resource-invalid': {
    severity: 'error',
    means:
      'the agent of a resource says that it could not run at the site, or is known to replicate nothing to the site',
  },
  'not-confirmed': {
    severity: 'notice',
    means:
      'the agent of a resource cannot confirm that it could run at the site, for example while its file system is not mounted',
  },
  'stop-unconfirmed': {
    severity: 'warning',
    means:
      'the probe of a resource fails at a site without the ticket, so it is unknown whether the resource runs there',
  },
  'not-monitored': {
    severity: 'notice',
    means: 'a resource has no monitor, so nothing notices if it fails',
  },
  'kill-unavailable': {
    severity: 'warning',
    means: 'a resource has `kill-at-deadline`, but cannot be killed safely, so its timeouts apply',
  },
  'lease-tight': {
    severity: 'warning',
    means:
      'a recent renewal of a short lease has used more than half of its time, the stops do not fit into it, or a member is too old for `short-renewal`',
  },
  'packet-loss': {
    severity: 'warning',
    means: 'many recent messages to a member had to be repeated',
  },
  'resource-failed': { severity: 'error', means: 'a resource tied to the ticket has failed' },
  'resource-blocked': {
    severity: 'error',
    means: 'a resource has failed and stays in that state until a cleanup',
  },
  'resource-held-back': {
    severity: 'error',
    means: 'a resource would not run, or not be promoted, even if the site had the ticket',
  },
  'resource-unmanaged': {
    severity: 'warning',
    means: 'the holder runs a resource that its cluster neither restarts nor stops',
  },
  'still-stopping': {
    severity: 'warning',
    means: 'a site has lost the ticket, but some of its resources may still run',
  },
  'stops-too-long': {
    severity: 'warning',
    means:
      'resources of a site may need longer to stop than the lease and `acquire-after` allow, so a failover may start them too early',
  },
  'slow-stops': {
    severity: 'notice',
    means:
      'resources of a site may need longer to stop than the lease allows, and a failover waits for that',
  },
  'revoke-not-stored': {
    severity: 'error',
    means:
      'a site has lost the ticket, but its cluster has not stored that: resources may keep running',
  },
  'grant-not-stored': {
    severity: 'error',
    means:
      'a site holds the ticket, but its cluster has not stored that: resources stop or do not start',
  },
  'revoked-in-cluster': {
    severity: 'error',
    means:
      'a site holds the ticket, but somebody revoked it in the cluster: its resources run nowhere',
  },
  'granted-in-cluster': {
    severity: 'error',
    means:
      'a site does not hold the ticket, but somebody granted it in the cluster: resources may run at two sites',
  },
  'no-guard': {
    severity: 'error',
    means: 'the guard process does not work: if the daemon hangs, nothing stops the resources',
  },
  'lease-not-enforced': {
    severity: 'warning',
    means:
      'if the daemon dies, nothing in the cluster stops the resources: they may run at two sites',
  },
  'cib-not-written': {
    severity: 'error',
    means: 'a site cannot write its `cib.xml`: it takes no ticket',
  },
  'host-fenced': { severity: 'error', means: 'the host is being fenced, or could not be' },
  'cluster-no-quorum': {
    severity: 'error',
    means: 'the cluster of a site has lost its quorum of nodes and starts nothing',
  },
  'cluster-full': {
    severity: 'warning',
    means:
      'the site holds as many tickets as its cluster can revoke in time: an operator cannot grant it more',
  },
  'cluster-slow': { severity: 'warning', means: 'the cluster takes too long to report its state' },
  'cluster-unseen': { severity: 'warning', means: 'the cluster does not report its state' },
  'cluster-unread': {
    severity: 'notice',
    means:
      'the daemon of a site has not read its cluster yet: it starts nothing, and a move to it waits',
  },
  'failover-paused': {
    severity: 'warning',
    means:
      'a site cannot stop the resources of the ticket, or has failed to: no other site takes the ticket unless an operator forces a grant',
  },
  'webhook-failing': {
    severity: 'warning',
    means: 'the webhook of a member does not get its events, so nobody may be paged',
  },
  'being-moved': { severity: 'notice', means: 'the ticket is being moved to another site' },
  'no-standby-site': { severity: 'error', means: 'no other site is ready to take over' },
  'other-obstacle': {
    severity: 'warning',
    means: 'a member of a newer release reports a problem that this release does not know',
  },
} as const satisfies Readonly<Record<string, StateFacts>>;

export type Trouble = keyof typeof troubles;

export const isTrouble = (name: string): name is Trouble => Object.hasOwn(troubles, name);

/** The names, in the order of the table. */
export function namesIn<T extends object>(table: T): Extract<keyof T, string>[] {
  const names: Extract<keyof T, string>[] = [];
  for (const name in table) names.push(name);
  return names;
}
