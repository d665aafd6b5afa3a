/** Finds the obstacles that follow from the state of a ticket at this member. */
import type { Instant } from '../../base/instant.ts';
import { describePrerequisite, unmetPrerequisite } from '../config/attr-prereq.ts';
import type { Member, Moment, TicketSlot } from '../member/model.ts';
import { stopsOf } from '../member/run-ticket.ts';
import { excludedBecause, missingData } from '../ticket/election-times.ts';
import { unfreezeCommand } from '../ticket/freeze-on-assertion.ts';
import { isAbstaining, leftMs } from '../ticket/lease-times.ts';
import { grantCommand, helplessSite, unknownText } from '../ticket/lost-journal.ts';
import { mayBeGranted } from '../ticket/state.ts';
import type { Obstacle } from './member-report.ts';

/** A cluster stops resources whose ticket is not renewed there (R14), even while the site keeps the ticket. */
export function unstoredGrant({ state, config: { name } }: TicketSlot): readonly Obstacle[] {
  const { wanted, stored, failures } = state.commit;
  if (wanted !== 'granted' || failures === 0) return [];
  const [change, effect] =
    stored === 'granted'
      ? ['renewal', 'it may stop the resources although this site keeps the ticket']
      : ['grant', 'the resources do not start'];
  const message = `the cluster has not stored the ${change} of ${name} (failed attempts: ${String(failures)}): ${effect}`;
  return [{ code: 'grant-not-stored', message }];
}

/** R6: the site has lost the ticket, but its cluster has not stored that and may keep resources running. */
export function unstoredRevoke({ state, config: { name } }: TicketSlot): readonly Obstacle[] {
  const { wanted, failures, isRevokeOverdue, hasStopped } = state.commit;
  const isLate = (failures > 0 || isRevokeOverdue) && !hasStopped;
  if (wanted !== 'revoked' || !isLate || !mayBeGranted(state)) return [];
  const attempts = failures === 0 ? 'no answer yet' : `failed attempts: ${String(failures)}`;
  const message = `the cluster has not stored the revoke of ${name} (${attempts}): the resources may keep running while another site starts them`;
  return [{ code: 'revoke-not-stored', message }];
}

/** Reported first: until an operator clears the freeze nothing else about the ticket matters here. */
export function frozenTicket(
  { setup }: Member,
  { state, config }: TicketSlot,
): readonly Obstacle[] {
  if (state.frozen === null) return [];
  const { sinceEpochMs, why } = state.frozen;
  const next = unfreezeCommand(config.name);
  // The short status shows the message alone, so that has the command, too.
  const message = `${config.name} is frozen here since ${setup.formatTime(sinceEpochMs)}: ${why}; save the log of the daemon for a bug report, then run there: ${next}`;
  return [{ code: 'ticket-frozen', message, next }];
}

/** Reasons in the member itself, not in its cluster, why it cannot take the ticket. */
export function ownObstacles(
  member: Member,
  { now }: Moment,
  slot: TicketSlot,
): readonly Obstacle[] {
  const { state, config } = slot;
  if (state.frozen !== null) return [];
  const attributes = new Map([...slot.attributes].map(([name, { value }]) => [name, value]));
  const unmet = (['auto', 'manual'] as const).flatMap((grantType): Obstacle[] => {
    const found = unmetPrerequisite(config.prerequisites, grantType, attributes);
    if (found === null) return [];
    const value = attributes.get(found.attribute);
    const seen = value === undefined ? 'is not set' : `is ${value}`;
    const message = `${describePrerequisite(found)} is not met: ${found.attribute} ${seen}`;
    return [{ code: `prerequisite-${grantType}`, message }];
  });
  const { self } = member.setup;
  const journal: Obstacle[] =
    member.journalFailure === null
      ? []
      : [
          {
            code: 'journal-unusable',
            message: 'the journal cannot be written: this member does not vote',
          },
        ];
  const seconds = Math.ceil(leftMs(state.abstainUntil, now) / 1000);
  const abstaining: Obstacle[] = isAbstaining(state, now)
    ? [{ code: 'abstaining', message: abstainingText(seconds) }]
    : [];
  const message = 'this site has not read its cluster yet, and starts nothing before that';
  const isUnread = self.role === 'site' && stopsOf(member, config.name) === null;
  const unread: Obstacle[] = isUnread ? [{ code: 'cluster-unread', message }] : [];
  return [
    ...journal,
    ...abstaining,
    ...unread,
    ...revokeUnknown(member, now, slot),
    ...withoutData(member, slot),
    ...exclusion(member, slot),
    ...unmet,
  ];
}

/** It has a code that all releases know, so that older members also say why, and refuse a move without `--force`. */
function withoutData(member: Member, { state, config }: TicketSlot): readonly Obstacle[] {
  const message = missingData(state, {
    self: member.setup.self,
    stops: stopsOf(member, config.name),
  });
  return message === null ? [] : [{ code: 'resource-invalid', message }];
}

export function exclusion(member: Member, { state, config }: TicketSlot): readonly Obstacle[] {
  const stops = stopsOf(member, config.name);
  const message = excludedBecause(state, {
    config,
    self: member.setup.self,
    unfit: member.unfit,
    stops,
  });
  if (message === null) return [];
  return stops?.isSiteInStandby === true
    ? [{ code: 'site-standby', message, next: 'geo unstandby' }]
    : [{ code: 'takeover-excluded', message }];
}

export function revokeUnknown(
  { setup }: Member,
  now: Instant,
  { state, config: { name } }: TicketSlot,
): readonly Obstacle[] {
  const id = helplessSite(state, now);
  const site = setup.config.members.find((one) => one.id === id)?.address.text;
  if (site === undefined) return [];
  const next = grantCommand(name, site);
  const message = `${unknownText(state)}: no site takes ${name} over; unless somebody revoked it on purpose, grant it: ${next}; if the last holder does not answer, make sure that nothing runs there, and add --force, which loses any writes that only that site has`;
  return [{ code: 'revoke-unknown', message, next }];
}

const abstainingText = (seconds: number): string =>
  `this member is new, or may have forgotten earlier votes: for up to ${String(seconds)} s it neither votes nor takes the ticket`;
