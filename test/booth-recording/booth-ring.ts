/** Runs a scenario on a ring of Debian's booth and records it. Only booth's own programs send packets. */
import { captureFrames } from '../lab/capture.ts';
import { createLab, type Lab } from '../lab/lab.ts';
import {
  programPath,
  startMember,
  waitUntilServing,
  type ClientProgram,
  type Member,
} from '../lab/members.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { addressOf, hostNames, standardHosts, type HostName } from '../lab/standard-ring.ts';
import { printConfiguration } from '../support/ring-daemon.ts';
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

export interface BoothRing {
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
  readonly play: (ring: BoothRing) => Promise<void>;
}

const configOf = ({ lines }: RingScenario, key: KeyName | null): string =>
  printConfiguration({
    authfile: key === null ? null : `/etc/booth/${key}.key`,
    members: hostNames.map((name) => [name === 'arbitrator' ? name : 'site', addressOf[name]]),
    tickets: lines,
  });

const packetOf = ({ bytes, ...captured }: Captured, key: KeyName | null): Packet => ({
  ...captured,
  key,
  hex: bytes.toString('hex'),
});

async function configure(lab: Lab, scenario: RingScenario): Promise<void> {
  for (const host of lab.hosts) {
    await host.writeConfiguration('booth.conf', configOf(scenario, scenario.key));
    await host.writeConfiguration('keyless.conf', configOf(scenario, null));
    for (const key of keyNames) {
      await host.writeConfiguration(`${key}.conf`, configOf(scenario, key));
      await host.writeConfiguration(`${key}.key`, Buffer.from(keys[key].file, 'latin1'), 0o600);
    }
  }
}

async function play(
  lab: Lab,
  capture: Capture & { readonly flush: () => Promise<void> },
  scenario: RingScenario,
): Promise<readonly ClientRun[]> {
  const runs: ClientRun[] = [];
  const members = new Map<HostName, Member>();
  const ring: BoothRing = {
    lab,
    run: async (name, command, key = scenario.key) => {
      const [program, verb = '', ...rest] = command.split(' ');
      const server = addressOf[name];
      // The client runs on another host than the daemon, so that its packets pass the bridge.
      const { code, stdout } = await lab
        .host('client')
        .exec(programPath('c', program === 'booth' ? program : 'geostore'), [
          verb,
          '-c',
          key ?? 'keyless',
          '-s',
          server,
          ...rest,
        ]);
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
      await members.get(name)?.process.stop();
      const role = name === 'arbitrator' ? name : 'site';
      const member = await startMember({
        kind: 'c',
        host: lab.host(name),
        configuration: '/etc/booth/booth.conf',
        role,
      });
      members.set(name, member);
      await waitUntilServing(member);
    },
  };
  for (const name of hostNames) await ring.restart(name);
  await scenario.play(ring);
  // A recording is kept only if the ring is in working order at its end.
  for (const member of members.values()) await waitUntilServing(member);
  return runs;
}

export async function recordRing(scenario: RingScenario): Promise<RecordedRing> {
  const { name, key } = scenario;
  const capture = newCapture();
  const hosts = [...standardHosts, { name: 'client', address: '10.77.0.9' }];
  const lab = await createLab({ boot: withClusterShim, hosts });
  try {
    const flush = await captureFrames(lab, capture.onFrame);
    await configure(lab, scenario);
    const runs = await play(lab, { ...capture, flush }, scenario);
    await flush();
    const packets = capture.datagrams.map((one) => packetOf(one, key));
    const datagrams = [...new Map(packets.map((one) => [one.hex, one])).values()];
    return { name, config: configOf(scenario, key), runs, datagrams };
  } finally {
    await lab.dispose();
  }
}
