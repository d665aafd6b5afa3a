// A site whose cluster falls into two halves without quorum while it holds a ticket. Its daemon runs beside the cluster
// first, and then ends, as one that the cluster runs would at once.
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import {
  runClient,
  startMember,
  stateDirectoryOf,
  waitUntilServing,
  waitUntilVoting,
} from '../../lab/members.ts';
import { printRing } from '../../lab/ring-configuration.ts';
import { distDirectory } from '../../support/machine.ts';
import { waitUntil } from '../../support/wait-until.ts';

const timings = { expireSeconds: 12, renewalSeconds: 5, timeoutSeconds: 1, retries: 3 };
const WAIT = { timeoutMs: 90_000, everyMs: 500 };

/** `nodes`: of the one cluster, whose `resource` is tied to T; the third host of the lab has the arbitrator. */
export async function loseQuorum(
  lab: Lab,
  nodes: readonly [string, string],
  resource: string,
): Promise<void> {
  const site = lab.host(nodes[0]);
  const arbitrator = lab.host('delta');
  const configuration = printRing({
    sites: [site.address],
    arbitrators: [arbitrator.address],
    tickets: ['T'],
    timings,
    authfile: null,
  });
  const start = async (host: Host, role: 'site' | 'arbitrator') => {
    const path = await host.writeConfiguration('booth.conf', configuration);
    const member = await startMember({ kind: 'geobooth', host, configuration: path, role });
    await waitUntilServing(member);
    return member;
  };
  const members = await Promise.all([start(site, 'site'), start(arbitrator, 'arbitrator')]);
  const expireMs = timings.expireSeconds * 1000;
  for (const member of members) await waitUntilVoting(member, { ticketCount: 1, expireMs });
  /** Until a line of a shell there prints it; resolves with all that it printed. */
  const until = (host: Host, line: string, said: string): Promise<string> =>
    waitUntil(
      `"${said}" from ${line}`,
      async () => {
        const { stdout, stderr } = await host.exec('bash', ['-c', line]);
        if (stdout.includes(said)) return stdout;
        throw new Error(`${stdout}${stderr}`);
      },
      WAIT,
    );
  const explain = `${join(distDirectory, 'geo')} booth ticket explain T --state-dir ${stateDirectoryOf(arbitrator)}`;
  const runs = `crm_resource --locate -r ${resource} 2>&1`;

  const granted = await runClient('geobooth', site, ['booth', 'grant', '-w', 'T']);
  expect(granted.code, granted.stderr).toBe(0);
  await until(site, runs, 'is running on');
  await lab.network.cut(...nodes);
  const told = await until(arbitrator, explain, 'site: its cluster has no quorum');
  expect(told).toContain('T is held by site');
  for (const node of nodes) await until(lab.host(node), 'crm_mon -1', 'WITHOUT quorum');

  await members[0].process.stop();
  await until(arbitrator, `${join(distDirectory, 'booth')} list`, 'leader: NONE');
  await lab.network.heal();
  await until(site, 'crm_mon -1', `Online: [ ${nodes.join(' ')} ]`);
  expect(await site.exec('crm_resource', ['--wait'])).toMatchObject({ code: 0 });
  // The cluster has the ticket as it was, and an end of the lease that nobody has moved on.
  expect((await site.exec('crm_ticket', ['-t', 'T', '-G', 'granted'])).stdout).toBe('true\n');
  await until(site, runs, 'is NOT running');
  await start(site, 'site');
  await until(site, runs, 'is running on');
}
