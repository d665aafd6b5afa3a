/** The manual's arbitrator of many rings, between two sites that run Debian's booth. */
import { readFileSync } from 'node:fs';
import { afterAll, expect, test } from 'vitest';
import { createLab, type Lab } from '../lab/lab.ts';
import { startMember, waitUntilServing } from '../lab/members.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { addressOf, configureRing, memberPlan, standardHosts } from '../lab/standard-ring.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { timings } from './mixed-ring.ts';

const needs = ['linux', 'root', 'namespaces', 'debian-booth', 'geobooth-build'] as const;
const LONG = { timeoutMs: 45_000, everyMs: 500 };
const typed = [...readFileSync('docs/arbitrators.md', 'utf8').matchAll(/^ {4}sudo (.*)$/gm)].map(
  ([, line]) => line,
);

describeWith(needs, 'an arbitrator of many rings', () => {
  let lab: Lab;
  afterAll(() => lab.dispose());

  test('lets sites with booth fail over', async () => {
    lab = await createLab({ boot: withClusterShim, hosts: standardHosts });
    await configureRing(lab, { tickets: ['first'], timings }, 'the key of the ring\n');
    const host = lab.host('arbitrator');
    const [serve = '', reload = ''] = typed;
    const shell = (line: string): readonly string[] => [
      '-c',
      `PATH=${distDirectory}:$PATH\n${line}`,
    ];
    const arbitrator = await host.spawn(
      'bash',
      shell(`mount -t tmpfs tmpfs /var/lib && exec ${serve}`),
    );
    await waitUntil('the start', () => arbitrator.output().includes('rings served: 1'), LONG);
    const [one, two] = await Promise.all([
      startMember(memberPlan(lab, 'site1', 'c')),
      startMember(memberPlan(lab, 'site2', 'c')),
    ]);
    await Promise.all([one, two].map(waitUntilServing));
    await waitUntil('it to vote', () => arbitrator.output().includes('abstention-ended'), LONG);
    const untilHolder = (site: string) =>
      waitUntil(
        `${site} to hold the ticket`,
        async () =>
          (await host.exec('/usr/sbin/booth', ['list'])).stdout.includes(`leader: ${site}`),
        LONG,
      );
    const granted = await lab.host('site1').exec('/usr/sbin/booth', ['grant', '-F', '-w', 'first']);
    expect(granted.code, granted.stderr).toBe(0);
    await untilHolder(addressOf.site1);
    expect(await host.exec('bash', shell(reload))).toMatchObject({ code: 0 });
    await waitUntil('the reload', () => arbitrator.output().includes('read again'), LONG);
    await one.process.kill();
    await untilHolder(addressOf.site2).catch((thrown: unknown) => {
      throw new Error(`${arbitrator.output()}\n${two.log()}`, { cause: thrown });
    });
  });
});
