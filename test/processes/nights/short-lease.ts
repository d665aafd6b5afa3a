/** Lines of a ticket for nights that wait for the end of a lease, and for three looks at a silent member. */
export const shortLease = [
  'expire = 6',
  'renewal-freq = 2500ms',
  'timeout = 600ms',
  'retries = 3',
] as const;
