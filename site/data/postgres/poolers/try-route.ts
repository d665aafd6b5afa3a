/**
 * Finds out whether a balancer leads to the primary, without a login through it. It might lead to any server, and pg_hba.conf admits
 * only the sites. So the keeper lets a session at the primary sleep, and sends the request that cancels it through the balancer.
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import type { SqlConnection } from '../server/connection.ts';
import { PostgresFailure } from '../server/failure.ts';

const CONNECT_MS = 4000;

/** A message of the level INFO always reaches the client, and a cancellation that is caught is not logged. */
const sleepQuery = (spanMs: number): string => `do $body$ begin
if pg_is_in_recovery() then return; end if;
raise info 'asleep'; perform pg_sleep(${(spanMs / 1000).toFixed(3)});
exception when query_canceled then raise info 'cancelled'; end $body$`;

/** Throws unless the request arrives within `waitMs` and the time for some round trips. */
export async function tryRoute(
  primary: SqlConnection,
  { host, port }: { readonly host: string; readonly port: number },
  waitMs: number,
): Promise<void> {
  const startedMs = performance.now();
  const socket = connect(port, host).on('error', () => undefined);
  const notices: string[] = [];
  try {
    await Promise.all([
      once(socket, 'connect', { signal: AbortSignal.timeout(CONNECT_MS) }),
      primary.run('select'),
    ]);
    primary.onNotice((message) => {
      if (notices.push(message) === 1) socket.write(primary.cancelRequest());
    });
    await primary.run(sleepQuery(waitMs + Math.min(1000, 4 * (performance.now() - startedMs))));
  } finally {
    socket.destroy();
  }
  if (!notices.includes('cancelled')) throw new PostgresFailure('another server answers, or none');
}
