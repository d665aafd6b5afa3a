// Two sites with a real Pacemaker cluster each, and an arbitrator: a group of ledger agents is tied to the ticket at
// both. What ran where is in their ledgers, by the clock that all hosts share.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import { createLab, type Lab } from '../../lab/lab.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { withClusterShim, withBooth } from '../../lab/plain-host.ts';
import { printRing } from '../../lab/ring-configuration.ts';
import { readLedger, type LedgerLine } from '../../processes/chaos/evidence.ts';
import { printGroup } from '../../processes/chaos/site-cib.ts';
import { runsOf, type ResourceRun } from '../../processes/chaos/tenure.ts';
import { distDirectory } from '../../support/machine.ts';
import { waitUntil } from '../../support/wait-until.ts';

export const TICKET = 'T';
const resources = ['first', 'second'];
const WAIT = { timeoutMs: 90_000, everyMs: 200 };

export interface PacemakerRing {
  readonly one: Host;
  readonly two: Host;
  readonly arbitrator: Host;
  /** Runs a program at a host; a failure is an error. */
  say(host: Host, ...words: readonly [string, ...string[]]): Promise<string>;
  /** Until all of the group has started there. */
  untilRunning(host: Host): Promise<unknown>;
  runs(host: Host): readonly ResourceRun[];
}

export interface PacemakerRingPlan {
  readonly expireSeconds: number;
  readonly acquireAfterSeconds: number;
  /** By default half of `expireSeconds`. */
  readonly renewalSeconds?: number;
  /** One second each; default: 3. */
  readonly retries?: number;
}

/**
 * Runs a test on such a ring of its own: the clusters run, with the group in them, and no daemon of the ring yet.
 * Programs are installed as a package would (packaged-booth.bash). What the test throws is followed by all logs and by
 * what the clusters did.
 */
export async function onPacemakerRing(
  plan: PacemakerRingPlan,
  test: (ring: PacemakerRing) => Promise<void>,
): Promise<void> {
  const lab = await createLab({
    boot: withClusterShim,
    hosts: [
      { name: 'alpha', address: '10.77.2.1', boot: withBooth },
      { name: 'beta', address: '10.77.2.2', boot: withBooth },
      { name: 'gamma', address: '10.77.2.3' },
    ],
  });
  try {
    const ring = await startPacemakerRing(lab, plan);
    try {
      await test(ring);
    } catch (error) {
      throw new Error(`${String(error)}\n${await evidenceOf(ring)}`, { cause: error });
    }
  } finally {
    await lab.dispose();
  }
}

async function evidenceOf({ one, two, arbitrator }: PacemakerRing): Promise<string> {
  const script = `tail -c 6000 /run/booth/unit.log
grep -E 'Initiating|aborted|Completed cib' /var/log/pacemaker/pacemaker.log | tail -n 40
cibadmin --query --scope constraints; cibadmin --query --xpath //tickets`;
  const parts = [one, two, arbitrator].map(
    async ({ name, exec }) => `== ${name}\n${(await exec('bash', ['-c', script])).stdout}`,
  );
  return (await Promise.all(parts)).join('\n');
}

async function startPacemakerRing(lab: Lab, plan: PacemakerRingPlan): Promise<PacemakerRing> {
  const ring = ringOn(lab);
  const { one, two, say } = ring;
  await Promise.all([startPacemakerSite('site1', [one]), startPacemakerSite('site2', [two])]);
  const install = join(import.meta.dirname, '..', '..', 'lab', 'packaged-booth.bash');
  for (const host of lab.hosts) {
    await say(host, 'bash', install, distDirectory);
    await host.writeConfiguration('booth.conf', ringOf(plan));
    await host.writeConfiguration('booth.local.conf', `state-dir = ${host.folder}/state\n`);
  }
  for (const host of [one, two]) {
    const text = `<configuration>${printGroup(groupOf(host))}</configuration>`;
    await say(host, 'cibadmin', '-M', '-o', 'configuration', '-X', text);
  }
  return ring;
}

const ringOf = ({ acquireAfterSeconds, ...timings }: PacemakerRingPlan): string => {
  const text = printRing({
    sites: ['10.77.2.1', '10.77.2.2'],
    arbitrators: ['10.77.2.3'],
    tickets: [],
    timings: { timeoutSeconds: 1, retries: 3, ...timings },
    authfile: null,
  });
  return `${text}ticket = "${TICKET}"\n  acquire-after = ${String(acquireAfterSeconds)}\n`;
};

const ledgerOf = (host: Host): string => join(host.folder, 'ledger.log');

const groupOf = (host: Host) => ({
  ticket: TICKET,
  resources,
  folder: host.folder,
  ledger: ledgerOf(host),
  stopMs: 0,
});

function linesOf(host: Host): readonly LedgerLine[] {
  try {
    return readLedger(readFileSync(ledgerOf(host), 'utf8'));
  } catch {
    return [];
  }
}

function ringOn(lab: Lab): PacemakerRing {
  return {
    one: lab.host('alpha'),
    two: lab.host('beta'),
    arbitrator: lab.host('gamma'),
    say: async (host, program, ...args) => {
      const { code, stdout, stderr } = await host.exec(program, args, { timeoutMs: 60_000 });
      expect(code, `${program} ${args.join(' ')}: ${stderr}${stdout}`).toBe(0);
      return stdout;
    },
    untilRunning: (host) =>
      waitUntil(
        `the group at ${host.name} to run`,
        () => {
          const started = linesOf(host).filter(
            ({ action, edge }) => `${action} ${edge}` === 'start end',
          );
          return resources.every((name) => started.some(({ resource }) => resource === name));
        },
        WAIT,
      ),
    runs: (host) => runsOf({ site: host.name, ledger: linesOf(host), stored: [], life: [] }),
  };
}
