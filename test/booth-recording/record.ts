/** Records all scenarios, and the ids that booth gives to addresses. record.mjs calls it. */
import { readFile, writeFile } from 'node:fs/promises';
import { addressOf, onBoothRing } from '../lab/booth-ring.ts';
import { programPath } from '../lab/members.ts';
import { runOrThrow } from '../support/run-command.ts';
import { waitUntil } from '../support/wait-until.ts';
import { recordRing } from './record-ring.ts';
import type { Recording } from './model.ts';
import { scenarios } from './scenarios.ts';

const addresses = [...Object.values(addressOf), '203.0.113.254', 'fd77::4', '2001:db8:a:b:c:d:e:f'];

/** Starts a daemon on an isolated host with that address, and reads the id from its lock file. */
function memberIdOf(address: string): Promise<number> {
  const hosts = [{ name: 'alone', address: '10.78.0.1' }];
  const members = { sites: ['10.78.0.2', '10.78.0.3'], arbitrators: [address] };
  return onBoothRing({ hosts, ...members, lines: ['ticket = "web"'] }, async ({ lab }) => {
    const host = lab.host('alone');
    await host.exec('tee', ['/proc/sys/net/ipv6/conf/lo/disable_ipv6'], { input: '0' });
    await host.exec('ip', ['address', 'add', address, 'dev', 'lo']);
    await host.spawn(programPath('c', 'boothd'), ['daemon', '-D', '-S', '-s', address]);
    const lockFile = host.pathOf('/run/booth/booth.pid');
    return Number(
      await waitUntil(
        `the id of ${address}`,
        async () => /booth_id=(\d+)/.exec(await readFile(lockFile, 'utf8'))?.[1],
      ),
    );
  });
}

export async function record(file: string): Promise<void> {
  const { stdout: booth } = await runOrThrow('dpkg-query', ['--show', 'booth']);
  const memberIds: Record<string, number> = {};
  for (const address of addresses) memberIds[address] = await memberIdOf(address);
  const rings = scenarios.map(recordRing);
  // Every lab must be removed before a failure ends the process.
  const failures = (await Promise.allSettled(rings)).flatMap((one) =>
    one.status === 'rejected' ? [String(one.reason)] : [],
  );
  if (failures.length > 0) throw new Error(`nothing was recorded:\n${failures.join('\n')}`);
  const recording: Recording = {
    booth: booth.trim().replace('\t', ' '),
    memberIds,
    rings: await Promise.all(rings),
  };
  await writeFile(file, `${JSON.stringify(recording, null, 2)}\n`);
}
