/** The ring that is explored, and the limits of the search. `test/simulation/README.md` repeats them. */
import { assert } from '../../../core/base/assert.ts';
import type { RingMember, TicketConfig } from '../../../core/ring/config/model.ts';
import { ringConfig } from '../../../site/simulation/ring-config.ts';

/** Every module shares these constants, so the option is read here. */
const LEASE_LINES = process.argv.includes('--short-lease')
  ? ['expire = 25', '#geobooth: short-lease = 10']
  : ['expire = 10'];
export const TICKET_LINES = [...LEASE_LINES, 'timeout = 1', 'retries = 3', 'renewal-freq = 5'];
export const RING = ringConfig(2, 1, TICKET_LINES);

/** Two sites and the arbitrator, in the order of booth.conf. */
export const NAMES = ['A', 'B', 'X'] as const;
export type Name = (typeof NAMES)[number];
export const SITES = ['A', 'B'] as const;
export type Site = (typeof SITES)[number];

export const otherSite = (site: Site): Site => (site === 'A' ? 'B' : 'A');

function configured<T>(value: T | undefined): T {
  assert(value !== undefined, 'the explored ring has three members and a ticket');
  return value;
}

export const TICKET: TicketConfig = configured(RING.tickets[0]);
export const MEMBERS: Readonly<Record<Name, RingMember>> = {
  A: configured(RING.members[0]),
  B: configured(RING.members[1]),
  X: configured(RING.members[2]),
};

export const LISTS = [RING.members.map(({ id }) => id)];
export const nameOfId = (id: number): Name =>
  configured(NAMES.find((name) => MEMBERS[name].id === id));

/** A stop always takes this long. A needs more than `expire` beyond its lease, and much more than B. */
export const STOP_MS: Readonly<Record<Site, number>> = { A: 14_000, B: 3000 };
export const LONGER_STOP_BY_MS = 5000;
/** How long a daemon that starts slowly has not read its cluster. */
export const SLOW_LOOK_MS = 8000;
/** While nothing changes, a fault may strike this often, because times run out meanwhile. */
export const QUIET_MS = 10_000;
/** A schedule ends this long after its last fault, unless it reaches a known state before. */
export const HORIZON_MS = 40_000 + 2 * TICKET.expireMs;
export const REVOKE_REQUEST = 2;
/** The numbers of the requests that change the record of copies. Grants have 1, and hand-overs 5. */
export const COPY_REQUESTS = { behind: 3, current: 4 } as const;
