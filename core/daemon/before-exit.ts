/** Lets the holders of short leases take long ones before this daemon exits (R24). */
import type { Instant } from '../base/instant.ts';
import { stepTicket } from '../ring/member/run-ticket.ts';
import { isReadyForExit } from '../ring/ticket/planned-exit.ts';
import type { RunningLoop } from './reload/in-member-loop.ts';

const ASK_EVERY_MS = 100;
/** Without a quorum no long lease arrives, and the daemon exits anyway. */
const TRIES = 20;

export function awaitLongLeases(
  loop: Pick<RunningLoop, 'member' | 'react' | 'defer'> & { readonly now: () => Instant },
  done: () => void,
): void {
  const { member, react, defer, now } = loop;
  const ask = (names: readonly string[], triesLeft: number): void => {
    if (names.length === 0 || triesLeft === 0) return done();
    react((moment) => names.flatMap((name) => stepTicket(member, moment, name, { kind: 'exit' })));
    defer(ASK_EVERY_MS, () => ask(names.filter(isWaiting), triesLeft - 1));
  };
  const isWaiting = (name: string): boolean => {
    const slot = member.tickets.get(name);
    return slot !== undefined && !isReadyForExit(slot.state, slot.config, now());
  };
  const short = member.setup.config.tickets.filter(
    ({ shortLeaseMs }) => shortLeaseMs !== undefined,
  );
  ask(
    short.map(({ name }) => name),
    TRIES,
  );
}
