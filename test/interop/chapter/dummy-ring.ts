/** Sets up the hosts of the manual as a ring whose ticket `db` runs a dummy resource at the first site. */
import { expect } from 'vitest';
import { hostNames, type ChapterHosts, type HostName } from './hosts.ts';
import { untilSaid } from './say.ts';
import { unitFile } from './typed-pages.ts';

export async function succeed(hosts: ChapterHosts, host: HostName, line: string, input = '') {
  const { code, stdout, stderr } = await hosts.run(host, line, input);
  expect(code, `${host}: ${line}\n${stdout}${stderr}`).toBe(0);
  return stdout;
}

export const TIE_DUMMY =
  'geo resource create svc ocf:geobooth:dummy --disabled && geo constraint ticket add db svc && geo resource enable svc';

export async function setUpDummyRing(hosts: ChapterHosts, options = '') {
  const [one, two, arbitrator] = ['cluster1-node1', 'cluster2-node1', 'arbitrator-node'] as const;
  for (const host of hostNames)
    hosts.write(host, 'etc-systemd-system/booth@.service', unitFile('booth@.service'));
  const members = 'sites 192.168.11.100 192.168.22.100 arbitrators 192.168.99.100';
  await succeed(
    hosts,
    one,
    `geo booth setup ${members} tickets db expire=20 timeout=1 retries=3 ${options}`,
  );
  for (const host of [two, arbitrator]) {
    const invitation = await succeed(hosts, one, `geo invite ${host}`);
    await succeed(hosts, host, 'geo join', invitation.trim().split(' ').at(-1));
  }
  for (const host of [one, two]) await succeed(hosts, host, TIE_DUMMY);
  await succeed(hosts, one, 'geo grant db -w');
  await untilSaid(hosts, two, 'geo status', /^db up at cluster1-node1/);
}
