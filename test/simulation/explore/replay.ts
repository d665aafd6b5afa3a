/** Plays one schedule again, calling `step` for every event, and describes it line by line. */
import type { Statement } from '../../../core/ring/wire/handover.ts';
import { nameOfId } from './bounds.ts';
import { type Fault, strike } from './faults.ts';
import type { Datagram, Host } from './host.ts';
import { judge, judgeIntent } from './oracle.ts';
import { type Transitions, computed } from './transitions.ts';
import { type World, advance, firstWorld } from './world.ts';

/** Each fault strikes after that many calls of `advance` since the fault before it. */
export type Schedule = readonly { readonly advances: number; readonly fault: Fault }[];

export interface Replay {
  readonly story: readonly string[];
  /** The oracle sees a violation at its end. */
  readonly isReproduced: boolean;
}

export function replay(schedule: Schedule, lastAdvances: number): Replay {
  const lines: string[] = [];
  const write = (text: string): void => {
    lines.push(`${(world.elapsedMs / 1000).toFixed(3).padStart(8)} s  ${text}`);
  };
  const described: Transitions = (from, keyed) => {
    const transition = computed(from, keyed);
    const [before, now] = [hostText(from.host), hostText(transition.next.host)];
    const cause = keyed.event.kind === 'receive' ? `  <- ${messageText(keyed.event.datagram)}` : '';
    if (now !== before || transition.isRenewed) write(`  ${now}${cause}`);
    return transition;
  };
  const world: World = { ...firstWorld(computed), transitions: described };
  const pass = (advances: number): void => {
    for (let done = 0; done < advances; done += 1) advance(world);
  };
  for (const { advances, fault } of schedule) {
    pass(advances);
    const [next] = world.queue;
    const lost =
      next?.event.kind === 'receive' ? `: ${messageText(next.event.datagram)} to ${next.to}` : '';
    write(`FAULT ${fault.text}${lost}`);
    strike(world, fault);
  }
  pass(lastAdvances);
  const missed = judgeIntent(
    world,
    schedule.map(({ fault }) => fault.kind),
    true,
  );
  const found = judge(world);
  const verdict =
    found?.kind === 'violation' || missed === null ? found : { kind: 'violation', text: missed };
  write(
    verdict?.kind === 'violation'
      ? `VIOLATION ${verdict.text}`
      : 'the oracle sees no violation here: the messages never end, or fingerprint.ts merges states that differ',
  );
  return { story: lines, isReproduced: verdict?.kind === 'violation' };
}

function hostText({ name, ticket, cluster }: Host): string {
  const { role, term, lease, gate, abstainUntil, isUnconfirmed } = ticket;
  return [
    `${name}: ${role} in term ${String(term)}`,
    ...(lease === null ? [] : [`lease since term ${String(lease.since)}`]),
    ...(abstainUntil === null ? [] : ['abstains']),
    ...(isUnconfirmed ? ['unconfirmed'] : []),
    ...(cluster === null ? [] : [`service ${cluster.service}`]),
    `knows [${gate.declarations.map(statementText).sort().join(', ')}]`,
  ].join(', ');
}

const statementText = ({ site, term, serial, state, overrunMs }: Statement): string =>
  `${nameOfId(site)} ${String(term)}.${String(serial)} ${state} +${String(overrunMs / 1000)} s`;

const messageText = ({ command, from, term, result }: Datagram): string =>
  `${command}${result === 'success' ? '' : ` (${result})`} of ${nameOfId(from)} in term ${String(term)}`;
