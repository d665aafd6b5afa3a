/** Limits of the HTTP interface, so that no number of requests can exhaust the daemon or keep it from its cluster. */

export const apiLimits = {
  /** Connections over HTTPS; above this the oldest without a valid token is closed. */
  connectionsMax: 128,
  connectionsPerAddressMax: 32,
  /** Connections over the unix socket. */
  localConnectionsMax: 64,
  /** New HTTPS connections a second, of all clients: the handshake is the most expensive part. */
  handshakesPerSecondMax: 50,
  /** Two busy virtual machines can need more than 5 s. */
  handshakeMs: 15_000,
  headersMs: 5000,
  requestMs: 10_000,
  idleMs: 5000,
  headerBytesMax: 8192,
  /** Requests of one connection that wait for the previous one. */
  aheadMax: 100,
  /** HTTPS requests of one address in `windowMs`; each valid token has the same limit again. */
  requestsMax: 300,
  windowMs: 10_000,
  /** Addresses and tokens counted separately; all further ones share one count. */
  clientsMax: 4096,
  /** How old an answer about the ring may be. */
  snapshotMs: 200,
  /** Open event streams. */
  streamsMax: 32,
  /** Events buffered for a client that does not read them. */
  streamBytesMax: 1 << 20,
  heartbeatMs: 15_000,
  /** Changes under way. */
  operationsMax: 64,
  /** Ended changes whose outcome can still be read. */
  operationsKeptMax: 256,
} as const;
