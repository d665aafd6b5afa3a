/**
 * Why the CIB's grant of a ticket cannot be trusted. `unconfirmed`: the ring has not confirmed the grant yet, so running
 * resources stay, but none is started. `lapsed`: the lease has expired, which counts as not granted.
 */
export type TicketDoubt = 'unconfirmed' | 'lapsed';
export type Doubts = ReadonlyMap<string, TicketDoubt>;
