/** Geo attributes of a ticket at this site (`geostore`). */

import type { LogEvent } from '../../base/log-event.ts';
import { problem, type Problem } from '../../base/problem.ts';
import { reservedNames } from '../wire/extended-requests.ts';

/** One attribute that `geostore` keeps with a ticket. */
export interface GeoAttribute {
  readonly value: string;
  /** null: unknown, because the cluster does not store when an attribute was set. */
  readonly setEpochMs: number | null;
}

/** Attributes of a ticket that the cluster and the ring use themselves; all others are geo attributes. */
export const ticketOwnNames: ReadonlySet<string> = new Set([
  'id',
  'granted',
  'standby',
  'last-granted',
  'owner',
  'expires',
  'term',
  'booth-cfg-name',
]);

/** Marks a standby that a move has set, so that the move does not end one that an operator has set. */
export const MOVE_MARK = 'standby-for-move';

export const isForMove = (attributes: ReadonlyMap<string, string>): boolean =>
  attributes.get(MOVE_MARK) === 'true';

/** The attributes of a standby that an operator has set; no move ends it. */
export const operatorStandby = (isOn: boolean): Readonly<Record<string, string | null>> => ({
  standby: String(isOn),
  [MOVE_MARK]: null,
});

/** Logged when the cluster has stored the standby of a move, or its end. */
export const moveStandbyEvent = (ticket: string, isOn: boolean): LogEvent => ({
  level: 'info',
  event: 'ticket-standby',
  message: `ticket ${ticket} is ${isOn ? 'in standby for a move: its resources stop here' : 'out of standby: its resources may run here again'}`,
  fields: { ticket },
});

export const notGranted = (ticket: string): Problem =>
  problem(
    'ticket-not-granted',
    `${ticket} is not granted in the cluster here, so there is nothing to stop`,
  );

const ATTRIBUTES_PER_TICKET_MAX = 64;

/**
 * Why the name cannot be stored, or null. It becomes the name of an XML attribute in the CIB.
 *
 * Differs from booth: names that would damage the CIB, or overwrite what the ring keeps there,
 * are refused; booth passes them on unseen.
 */
export function judgeAttributeName(
  name: string,
  others: ReadonlyMap<string, unknown>,
): string | null {
  if (!/^[A-Za-z_][A-Za-z0-9_.-]{0,62}$/.test(name))
    return `"${name}" is not a valid attribute name: use at most 63 letters, digits, "_", "-" and ".", and start with a letter or "_"`;
  if (ticketOwnNames.has(name) || [MOVE_MARK, ...reservedNames].includes(name))
    return `the ticket itself uses "${name}"; choose another name`;
  if (!others.has(name) && others.size >= ATTRIBUTES_PER_TICKET_MAX)
    return `the ticket already has ${String(ATTRIBUTES_PER_TICKET_MAX)} attributes, the most that are allowed; delete one first`;
  return null;
}

/**
 * One line an attribute: name, value, time of setting (empty if not known).
 *
 * Differs from booth: a line end in a value is listed as \n, because the rest would look like another attribute.
 */
export const attributeListText = (
  attributes: ReadonlyMap<string, GeoAttribute>,
  formatTime: (epochMs: number) => string,
): string =>
  [...attributes]
    .map(([name, { value, setEpochMs }]) => {
      const time = setEpochMs === null ? '' : formatTime(setEpochMs);
      return `${name} ${value.replaceAll('\n', '\\n')} ${time}\n`;
    })
    .join('');
