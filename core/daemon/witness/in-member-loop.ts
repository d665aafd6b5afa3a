/** Connects the witnesses of a ring to the loop of a site, in place of datagrams. */
import type { MemberId } from '../../base/address.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import type { MemberPorts } from '../../ring/member/ports.ts';
import { onLocalMessage } from '../../ring/member/receive.ts';
import { stepTicket } from '../../ring/member/run-ticket.ts';
import type { RingMessage } from '../../ring/wire/message.ts';
import type { RunningLoop } from '../reload/in-member-loop.ts';
import { runWitness, type RunningWitness, type WitnessPort } from './run-witness.ts';

export type OpenWitness = (witness: RingMember) => WitnessPort;

export interface WitnessLoop extends Omit<RunningLoop, 'cluster'> {
  readonly ports: Pick<MemberPorts, 'clock' | 'random'>;
  /** Absent: a witness never answers. */
  readonly openWitness?: OpenWitness | undefined;
}

export interface Witnesses {
  readonly running: ReadonlyMap<MemberId, RunningWitness>;
  /** Starts those that the member counts and that do not run yet. Each ends by itself when it no longer counts. */
  readonly start: () => void;
  readonly ask: (witness: MemberId, message: RingMessage) => void;
  readonly stop: () => void;
}

export function witnessesInLoop(loop: WitnessLoop): Witnesses {
  const { member, openWitness } = loop;
  const running = new Map<MemberId, RunningWitness>();
  let isStopped = false;
  const startAll = (): void => {
    if (isStopped || openWitness === undefined || member.setup.self.role !== 'site') return;
    for (const { member: self } of member.peers.values())
      if (isWitness(self) && !running.has(self.id))
        running.set(self.id, start(loop, self, openWitness(self), running));
  };
  return {
    running,
    start: startAll,
    ask: (id, message) => {
      if (!running.has(id)) startAll();
      running.get(id)?.ask(message);
    },
    stop: () => {
      isStopped = true;
      running.clear();
    },
  };
}

const WRONG_TIME = 'the store of the witness refuses the time of this host';

function start(
  { member: site, ports: { clock, random }, defer, react }: WitnessLoop,
  self: RingMember,
  port: WitnessPort,
  running: Map<MemberId, RunningWitness>,
): RunningWitness {
  return runWitness({
    ...port,
    self,
    site,
    clock,
    random,
    defer,
    isWanted: () => {
      if (!site.peers.has(self.id)) running.delete(self.id);
      return running.has(self.id);
    },
    deliver: (answers) => {
      const peer = site.peers.get(self.id);
      if (peer === undefined) return;
      peer.lastReceivedEpochMs = clock.epochMs();
      peer.received += answers.length;
      for (const answer of answers) {
        port.onAnswered?.(answer);
        react((moment) => onLocalMessage(site, moment, answer));
      }
    },
    // The clocks of a machine that was suspended are behind.
    onWrongTime: () => {
      for (const ticket of site.tickets.keys())
        react((moment) => stepTicket(site, moment, ticket, { kind: 'doubted', why: WRONG_TIME }));
    },
  });
}
