/** Runs a scenario on a ring of Debian's booth and records it. Only booth's own programs send packets. */
import {
  addressOf,
  type BoothRing,
  type HostName,
  hostNames,
  onBoothRing,
  type RingFile,
  standardHosts,
  writeRing,
} from '../lab/booth-ring.ts';
import { captureFrames } from '../lab/capture.ts';
import type { Lab } from '../lab/lab.ts';
import { type ClientProgram, waitUntilServing } from '../lab/members.ts';
import { waitUntil } from '../support/wait-until.ts';
import { newCapture, type Capture, type Captured } from './capture.ts';
import { codesOf } from './dissect.ts';
import {
  keyNames,
  keys,
  type ClientRun,
  type KeyName,
  type Packet,
  type RecordedRing,
} from './model.ts';

export interface Stage {
  readonly lab: Lab;
  /** Runs a client against the daemon at `server`. The client has the key of the ring, unless `key` is given. */
  run(server: HostName, command: `${ClientProgram} ${string}`, key?: KeyName | null): Promise<void>;
  /** Performs `action`, and waits for a datagram with these codes that was sent since it began. */
  until(codes: string, action?: () => unknown): Promise<void>;
  restart(name: HostName): Promise<void>;
}

export interface RingScenario {
  readonly name: string;
  readonly key: KeyName | null;
  /** The lines of booth.conf after the three members. */
  readonly lines: readonly string[];
  readonly play: (ring: Stage) => Promise<void>;
}

const fileOf = ({ lines }: RingScenario, key: KeyName | null): RingFile =>
  key === null ? { lines } : { lines, key: Buffer.from(keys[key].file, 'latin1') };

const packetOf = ({ bytes, ...captured }: Captured, key: KeyName | null): Packet => ({
  ...captured,
  key,
  hex: bytes.toString('hex'),
});

async function play(
  ring: BoothRing,
  capture: Capture & { readonly flush: () => Promise<void> },
  scenario: RingScenario,
): Promise<readonly ClientRun[]> {
  const runs: ClientRun[] = [];
  const stage: Stage = {
    lab: ring.lab,
    run: async (name, command, key = scenario.key) => {
      const [program, verb = '', ...rest] = command.split(' ') as [ClientProgram, ...string[]];
      const server = addressOf[name];
      // The client runs on another host than the daemon, so that its packets pass the bridge.
      const words = [verb, '-c', key ?? 'keyless', '-s', server, ...rest];
      const { code, stdout } = await ring.run('c', 'client', [program, ...words]);
      await capture.flush();
      const packets = capture
        .takeStreams()
        .map((one) => packetOf(one, one.kind === 'request' ? key : scenario.key));
      if (packets.length === 0)
        throw new Error(`${scenario.name}: "${command}" did not reach ${name}`);
      runs.push({ command, server, code, stdout, packets });
    },
    until: async (codes, action) => {
      const before = capture.datagrams.length;
      await action?.();
      await waitUntil(
        `"${codes}" in the ring "${scenario.name}"`,
        () => capture.datagrams.slice(before).some(({ bytes }) => codesOf(bytes) === codes),
        { timeoutMs: 30_000 },
      );
    },
    restart: async (name) => {
      await ring.member(name).process.stop();
      await ring.start({ [name]: 'c' });
    },
  };
  for (const name of hostNames) await ring.start({ [name]: 'c' });
  await scenario.play(stage);
  // A recording is kept only if the ring is in working order at its end.
  for (const name of hostNames) await waitUntilServing(ring.member(name));
  return runs;
}

export function recordRing(scenario: RingScenario): Promise<RecordedRing> {
  const { name, key } = scenario;
  const capture = newCapture();
  const hosts = [...standardHosts, { name: 'client', address: '10.77.0.9' }];
  return onBoothRing({ hosts, ...fileOf(scenario, key) }, async (ring) => {
    const flush = await captureFrames(ring.lab, capture.onFrame);
    for (const other of [null, ...keyNames])
      await writeRing(ring.lab, fileOf(scenario, other), other ?? 'keyless');
    const runs = await play(ring, { ...capture, flush }, scenario);
    await flush();
    const packets = capture.datagrams.map((one) => packetOf(one, key));
    const datagrams = [...new Map(packets.map((one) => [one.hex, one])).values()];
    return { name, config: ring.configuration, runs, datagrams };
  });
}
