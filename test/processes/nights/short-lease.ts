/** Lines of a ticket for nights that wait for the end of a lease, and for three looks at a silent member. */
export const shortLease = [
  'expire = 4',
  'renewal-freq = 1',
  'timeout = 200ms',
  'retries = 3',
] as const;
