/** The metrics of a healthy ring over an hour, as Prometheus stores them, for stories in which something happens to it. */

export const STEP_S = 15;
export const END_S = 3900;

export type Name = 'a' | 'b' | 'c';
/** Two sites and an arbitrator; `a` holds the ticket. */
export const names: readonly Name[] = ['a', 'b', 'c'];

/** Value at a time in seconds; null: the scrape has failed, or the series is gone. */
export type Course = (atS: number) => number | null;
/** By series. */
export type Story = ReadonlyMap<string, Course>;
type Changes = readonly (readonly [series: string, course: Course])[];

export const ticket = { ticket: 'db' };

/** A series of a member; `up` is the only one that Prometheus makes itself. */
export function series(name: string, member: Name, labels: Readonly<Record<string, string>> = {}) {
  const all = { ring: RING, instance: member, job: `geobooth-${member}`, ...labels };
  const pairs = Object.entries(all).map(([label, value]) => `${label}="${value}"`);
  return `${name === 'up' ? '' : 'geobooth_'}${name}{${pairs.join(',')}}`;
}

/** Stands for the name of the story. */
const RING = 'RING';

const EXPIRE_S = 60;
const RENEWAL_S = 30;
/** The end of a lease that is renewed in time. */
export const renewed = (atS: number): number =>
  Math.floor(atS / RENEWAL_S) * RENEWAL_S + 0.845 * EXPIRE_S;

const always = (value: number) => (): number => value;

/** Two flushes of the journal in each step, of `tookS` each. */
export const flushes = (member: Name, tookS: number): Changes =>
  ['0.005', '0.25', '0.5', '1', '+Inf'].map((le) => [
    series('journal_flush_duration_seconds_bucket', member, { le }),
    (atS) => (le === '+Inf' || Number(le) >= tookS ? (2 * atS) / STEP_S : 0),
  ]);

const seriesOf = (member: Name): Changes => [
  [series('up', member), always(1)],
  [series('time_seconds', member), (atS) => atS],
  [series('members', member), always(3)],
  [series('spare_members', member), always(1)],
  [series('peer_up', member, { peer: member === 'c' ? 'a' : 'c' }), always(1)],
  [series('guard_up', member), always(1)],
  [series('certificate_expiry_timestamp_seconds', member), always(20 * 365 * 86_400)],
  [series('findings', member, { state: 'version-differs', weight: 'notice' }), always(1)],
  [series('ticket_held', member, ticket), always(member === 'a' ? 1 : 0)],
  [series('ticket_standing', member, { ...ticket, standing: 'held' }), always(1)],
  [series('ticket_expire_seconds', member, ticket), always(EXPIRE_S)],
  [series('ticket_renewal_interval_seconds', member, ticket), always(RENEWAL_S)],
  [series('ticket_lease_expiry_timestamp_seconds', member, ticket), renewed],
  [series('ticket_standby_sites', member, ticket), always(1)],
  [series('ticket_changes_total', member, { ...ticket, task: 'grant', by: 'failover' }), always(0)],
  ...flushes(member, 0.005),
];

/** The healthy ring with these series instead of its own, or besides. */
export const ringWith = (...changes: Changes): Story =>
  new Map([...names.flatMap(seriesOf), ...changes]);

export const atAll = (change: (member: Name) => Changes): Story =>
  ringWith(...names.flatMap(change));

/** The story with the series of one member as `change` makes them. */
export const withOwn = (
  member: Name,
  change: (course: Course, atS: number, name: string) => number | null,
  story: Story = ringWith(),
): Story =>
  new Map(
    [...story].map(([name, course]) => {
      const isOwn = name.includes(`instance="${member}"`);
      return [name, isOwn ? (atS) => change(course, atS, name) : course];
    }),
  );

/** Prometheus gets nothing of a member while it is down. */
export const without = (member: Name, isDown: (atS: number) => boolean, story: Story): Story =>
  withOwn(
    member,
    (course, atS, name) => (isDown(atS) ? (name.startsWith('up{') ? 0 : null) : course(atS)),
    story,
  );

/** As promtool reads it; `ring`: the label of all series. */
export const inputOf = (ring: string, story: Story) =>
  [...story].map(([name, course]) => ({
    series: name.replace(RING, ring),
    values: Array.from({ length: END_S / STEP_S + 1 }, (_, step) =>
      String(course(step * STEP_S) ?? 'stale'),
    ).join(' '),
  }));
