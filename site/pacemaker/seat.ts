/**
 * Finds out whether the daemon of a Pacemaker site last ran on this host. Only that host has the current memory of
 * promises (R7). Each daemon stores a new token, the seat, in its state directory and in the cluster's configuration:
 * if both are equal at the next start, no other host has run the daemon since. A daemon that finds the token of another
 * one in the cluster ends: two daemons of one site would vote twice, and take each other's tickets away.
 */
import { after, msBetween } from '../../core/base/instant.ts';
import type { Problem } from '../../core/base/problem.ts';
import { element, writeXml } from '../../core/cluster/xml/element.ts';
import { readArguments, writeArguments } from './cibadmin-tickets.ts';
import type { SeatClaim } from './contract.ts';
import { failureOf, type ToolExit } from './crm-ticket-arguments.ts';
import { isClusterUnavailable, isToolMissing } from './lease-enforcement.ts';
import type { PacemakerState, Seat } from './state.ts';
import { type Turn, log, run } from './turn.ts';

/** Must be less than the 20 s that Pacemaker gives the start: a failed start bans the daemon from its node. */
const PATIENCE_MS = 10_000;
const AGAIN_MS = 500;
/** A cibadmin that takes longer is killed while there is time for another try. */
export const HANGING_MS = 4000;

export function takeSeat(turn: Turn, claim: Pick<Seat, 'request' | keyof SeatClaim>): void {
  const limitAt = after(turn.moment.now, PATIENCE_MS);
  const unknown = { isOwn: false, replaced: null, memory: null } as const;
  ask(turn, { ...claim, ...unknown, stage: 'version', limitAt, againAt: null });
}

/** Asks again for some seconds, as the cluster may be restarting or holding an election. */
export function askAgainIfDue(turn: Turn): void {
  const { seat } = turn.state;
  const againAt = seat?.againAt ?? null;
  if (seat !== null && againAt !== null && againAt <= turn.moment.now) ask(turn, seat);
}

function ask(turn: Turn, seat: Seat): void {
  turn.state.seat = { ...seat, againAt: null };
  // Only early calls are cut short: a slow cluster gets the rest of the time for its answer.
  const isHurried = msBetween(turn.moment.now, seat.limitAt) > 2 * HANGING_MS;
  const limit = isHurried ? { timeoutMs: HANGING_MS } : {};
  const task = { kind: 'seat' } as const;
  if (seat.stage === 'version') run(turn, task, ['--version']);
  else if (seat.stage === 'find') run(turn, task, findArguments(seat), limit);
  else
    run(turn, task, writeArguments, {
      ...limit,
      input: propertyText(seat, idOf(seat), seat.token),
    });
}

const idOf = ({ ring }: Seat): string => `geobooth-seat-${ring}`;
export const memoryIdOf = ({ ring }: Seat): string => `geobooth-memory-${ring}`;
const pathOf = (id: string): string => `//nvpair[@id='${id}']`;

const findArguments = (seat: Seat): readonly string[] => [
  '--query',
  '--xpath',
  [idOf(seat), memoryIdOf(seat)].map(pathOf).join('|'),
];

/** Arguments that query the tickets, the seat, and what the other paths find. */
export function lookArguments(
  { seat }: PacemakerState,
  others: readonly string[],
): readonly string[] {
  const [verb = '', option = '', paths = ''] = readArguments;
  const seats = seat === null ? [] : [pathOf(idOf(seat))];
  return [verb, option, [paths, ...seats, ...others].join('|')];
}

/** True if another host has taken the seat. Just after the start, this host's copy of the CIB may have the old token. */
export function isSeatLost(turn: Turn, found: string | null): boolean {
  const { seat } = turn.state;
  if (seat?.stage !== 'taken' || found === null) return false;
  if (found === seat.token || found === seat.replaced) return false;
  turn.state.seat = { ...seat, stage: 'lost' };
  const message =
    'another host of this site has started the daemon: this daemon exits, and neither votes nor changes tickets any more';
  log(turn, 'error', 'seat-lost', { message });
  turn.effects.push({ kind: 'seat-lost' });
  return true;
}

/** Standard input for `writeArguments` that stores a property in the set of the seat. */
export function propertyText(seat: Seat, id: string, value: string): string {
  const pair = element('nvpair', { id, name: id, value });
  const set = element('cluster_property_set', { id: `${idOf(seat)}-set` }, [pair]);
  return writeXml(
    element('cib', {}, [element('configuration', {}, [element('crm_config', {}, [set])])]),
  );
}

export function continueSeat(turn: Turn, seat: Seat, exit: ToolExit): void {
  const { now } = turn.moment;
  if (seat.stage === 'version') {
    // Without cibadmin other hosts cannot be checked, so this host counts as the last one.
    turn.state.isCibadminMissing = isToolMissing(exit);
    if (turn.state.isCibadminMissing) return settle(turn, { ...seat, isOwn: true }, null);
    turn.state.isStatusGuarded = noteVersion(turn, exit);
    return ask(turn, { ...seat, stage: 'find' });
  }
  if (isClusterUnavailable(exit) && now < seat.limitAt) {
    turn.state.seat = { ...seat, againAt: after(now, AGAIN_MS) };
    return;
  }
  // Without an answer nothing is written: this host may have the current memory, and would not trust it any more.
  if (seat.stage === 'find' && isClusterUnavailable(exit))
    return settle(turn, seat, failureOf('cibadmin --query', exit));
  if (seat.stage === 'find') {
    const theirs = /\bvalue="([0-9a-f-]{36})"/.exec(exit.stdout)?.[1] ?? null;
    const isOwn = theirs !== null && seat.kept.includes(theirs);
    const [, writer, text = null] = /\bvalue="([0-9a-f-]{36}):([\w-]+)"/.exec(exit.stdout) ?? [];
    const memory = writer === theirs ? text : null;
    return ask(turn, { ...seat, stage: 'store', isOwn, replaced: theirs, memory });
  }
  settle(turn, seat, exit.code === 0 ? null : failureOf('cibadmin --modify', exit));
}

function settle(turn: Turn, seat: Seat, failure: Problem | null): void {
  turn.state.seat = { ...seat, stage: 'taken', memory: null };
  const { request, isOwn, memory } = seat;
  turn.effects.push({ kind: 'settle-seat', request, isOwn, memory, failure });
}

/** Logs the version of Pacemaker, and returns whether it holds an election after writes into its status section. */
function noteVersion(turn: Turn, { stdout }: ToolExit): boolean {
  const [, version = 'of an unknown version'] = /^Pacemaker (\S+)/.exec(stdout) ?? [];
  const isGuarded = guardsStatus(version);
  const how = isGuarded
    ? 'with crm_ticket, more than a few at once with cibadmin'
    : 'with cibadmin, many at once';
  const message = `this site runs Pacemaker ${version}; tickets are stored there ${how}`;
  log(turn, 'info', 'cluster-tools', { message, fields: { version } });
  return isGuarded;
}

/**
 * Seen with 3.0.0, but not with 2.1.5. Newer and unknown versions count as affected, because the way in which tickets
 * are written then works with every version.
 */
function guardsStatus(version: string): boolean {
  const [major = NaN, minor = 0, patch = 0] = version.split('.').map((part) => parseInt(part, 10));
  const isOlder = major < 2 || (major === 2 && (minor < 1 || (minor === 1 && patch <= 5)));
  return !isOlder;
}
