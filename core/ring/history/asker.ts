/** Reads who asked for a change from the field `by` of a record. */

export interface Asker {
  /** `election`: the ring has chosen a new holder; `failover`: the holder has passed on a service that failed. */
  readonly kind: 'user' | 'drill' | 'failback' | 'failover' | 'election' | 'unknown';
  /** Such as `alice at 192.0.2.11`; empty: no user is known. */
  readonly user: string;
}

/** A bare `operator` is a guess: other members cannot tell an operator's request from that of an automatic move. */
const UNNAMED = /^(?:operator|move|ring|expiry|step-down|cluster|freeze)$/;
const DRILL = 'drill of ';

export function askerOf(by: string): Asker {
  if (UNNAMED.test(by)) return { kind: 'unknown', user: '' };
  if (by === 'failover') return { kind: 'election', user: '' };
  const [name = '', place = ''] = by.split(' over HTTP');
  if (name === 'failover' || name === 'failback') return { kind: name, user: '' };
  const user = `${name.replace(DRILL, '')}${place}`
    .replace(/^operator\b(?= |$)/, 'an operator')
    .replace(/^calendar\b(?= |$)/, 'the calendar');
  return { kind: name.startsWith(DRILL) ? 'drill' : 'user', user };
}

/** A move that no operator has requested. */
export const isAutomatic = ({ kind }: Asker): boolean => kind === 'failover' || kind === 'failback';

export const isFailover = ({ kind }: Asker): boolean => kind === 'election' || kind === 'failover';

const phrases: Readonly<Record<Asker['kind'], string>> = {
  user: ' by ',
  drill: ' for a drill by ',
  failback: ' by failback',
  failover: ' by failover',
  election: ' by failover',
  unknown: '',
};

/** Follows a verb, such as `granted`; empty: unknown. */
export const askedText = ({ kind, user }: Asker): string => `${phrases[kind]}${user}`;
