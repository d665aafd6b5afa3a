/** Sends probes to other members, and answers theirs. Probes bypass the member, so they never affect a ticket or a counter of `booth peers`. */
import { keysTo, openWithKeys } from '../../ring/member/key-rotation.ts';
import type { Member } from '../../ring/member/model.ts';
import type { Peer } from '../../ring/member/peer.ts';
import type { MemberPorts } from '../../ring/member/ports.ts';
import { encodeProbe, openProbe, type Probe } from '../../ring/wire/probe.ts';
import { nextSentAt } from '../../ring/wire/sent-at.ts';

export interface ProbeLine {
  readonly ping: (peer: Peer, nonce: number) => void;
  /** The listener gets every authentic probe of a member. */
  readonly listen: (listener: (peer: Peer, probe: Probe) => void) => void;
  readonly receive: (bytes: Uint8Array) => void;
}

export function probeLine(
  member: Member,
  { clock, datagrams }: Pick<MemberPorts, 'clock' | 'datagrams'>,
): ProbeLine {
  let listener: Parameters<ProbeLine['listen']>[0] = () => undefined;
  const send = (peer: Peer, command: Probe['command'], nonce: number): void => {
    const probe = { command, nonce, from: member.setup.self.id };
    for (const key of keysTo(member, peer.member.id, clock.now()))
      datagrams.send(peer.member, encodeProbe(probe, nextSentAt(null, clock.epochMs()), key));
  };
  return {
    ping: (peer, nonce) => send(peer, 'ping', nonce),
    listen: (given) => void (listener = given),
    receive: (bytes) => {
      const { opened } = openWithKeys(member, clock.now(), (key) => openProbe(bytes, key));
      const peer = opened.ok ? member.peers.get(opened.value.from) : undefined;
      if (!opened.ok || peer === undefined) return;
      if (opened.value.command === 'ping') send(peer, 'pong', opened.value.nonce);
      listener(peer, opened.value);
    },
  };
}
