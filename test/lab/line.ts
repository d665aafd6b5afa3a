// Sends the packets of chosen links through line.pl in the router, which loses, delays, repeats and reorders them.
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { runOrThrow } from '../support/run-command.ts';
import { networkOf, runIp } from './namespace-holder.ts';

/** What happens to the packets of one direction of a link. Shares are from 0 to 1, and the default is no fault. */
export interface LinkConditions {
  readonly lossShare?: number;
  readonly duplicateShare?: number;
  /** Every packet is late by a draw from this span, so packets overtake each other within it. */
  readonly delayMs?: readonly [least: number, most: number];
  /** This share of the packets, and every duplicate, is late by `holdMs` more. */
  readonly holdShare?: number;
  readonly holdMs?: number;
}

/** The conditions for both directions of a long link. */
export const roundTripOf = (ms: number): LinkConditions => ({ delayMs: [ms / 2, ms / 2] });

export interface Line {
  /** `bridge`: the interface of the router on which the packets arrive. Packets that are on their way still arrive. */
  readonly set: (
    link: Record<'from' | 'to' | 'bridge', string>,
    conditions: LinkConditions,
  ) => Promise<void>;
  dispose(): void;
}

export async function startLine(routerPid: number, seed: number): Promise<Line> {
  // A network is not slowed down by the load of its hosts.
  const command = ['nice', '-n', '-15', 'perl', 'test/lab/line.pl', String(seed)];
  const child = spawn('nsenter', [networkOf(routerPid), ...command], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  child.stdin.on('error', () => undefined);
  const answers = createInterface(child.stdout)[Symbol.asyncIterator]();
  const untilAnswered = async (): Promise<void> => {
    if ((await answers.next()).done === true) throw new Error('line.pl has ended');
  };
  await untilAnswered();
  const unfiltered = ['all', 'line'].map((one) => `net.ipv4.conf.${one}.rp_filter=0`);
  await runOrThrow('nsenter', [networkOf(routerPid), 'sysctl', '-w', ...unfiltered]);
  await runIp(routerPid, [
    'link set line txqueuelen 10000 up',
    'route add default dev line table 7',
  ]);
  const routed = new Set<string>();
  return {
    set: async ({ from, to, bridge }, conditions) => {
      const { lossShare = 0, duplicateShare = 0, holdShare = 0, holdMs = 0 } = conditions;
      const { delayMs = [0, 0] } = conditions;
      const words = [from, to, lossShare, duplicateShare, ...delayMs, holdShare, holdMs];
      child.stdin.write(`${words.join(' ')}\n`);
      await untilAnswered();
      const rule = `rule add iif ${bridge} from ${from} to ${to} table 7`;
      if (routed.has(rule)) return;
      routed.add(rule);
      await runIp(routerPid, [rule]);
    },
    dispose: () => void child.stdin.end(),
  };
}
