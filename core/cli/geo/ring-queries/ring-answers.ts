/** Asks the member on this host for its tickets and peers, for `geo status` and `geo booth status`. */
import { problem, type Problem, err, ok, type Result, causedBy } from '../../../base/problem.ts';
import type { RingConfig, RingMember } from '../../../ring/config/model.ts';
import { commandDial } from '../../../client/command-dial.ts';
import { requestText } from '../../../client/text-request.ts';
import type { Call } from '../../terminal/command.ts';
import { inspectDaemon, type DaemonState } from '../../../client/here/inspect-daemon.ts';

export interface RingAnswers {
  readonly config: RingConfig;
  readonly server: RingMember;
  /** Tickets in the format of `booth list`. */
  readonly list: string;
  /** Members in the format of `booth peers`. */
  readonly peers: string;
  readonly daemon: DaemonState;
}

/** Fails if either list is unavailable. */
export async function askRing({
  here,
  requestTimeoutMs,
}: Pick<Call, 'here' | 'requestTimeoutMs'>): Promise<Result<RingAnswers, readonly Problem[]>> {
  const ring = await here.ring();
  if (!ring.ok) return ring;
  const { config, listenAddress, nearest } = ring.value;
  // These commands have no -s, so they can only ask the member on this host.
  if (!nearest.ok) return err([nearest.error]);
  const server = nearest.value;
  const ways = { dial: commandDial(ring.value), requestTimeoutMs };
  const [list, peers, daemon] = await Promise.all([
    requestText({ command: 'list', from: server.id }, server, ways),
    requestText({ command: 'peers', from: server.id }, server, ways),
    inspectDaemon({ config, told: here.self, listenAddress, lockFile: null }),
  ]);
  if (!list.isDone)
    return err([
      causedBy(list.problem?.cause, problem('booth-list', `cannot list tickets: ${list.comment}`)),
    ]);
  if (!peers.isDone)
    return err([
      causedBy(peers.problem?.cause, problem('booth-peers', `cannot list peers: ${peers.comment}`)),
    ]);
  return ok({ config, server, list: list.text, peers: peers.text, daemon });
}
