// The three hosts of the README, without Node, and a client that notices any gap of the web server at site 1.
import { beforeAll, expect } from 'vitest';
import {
  arbitrator,
  chapterAddresses,
  type HostName,
  one,
  two,
} from '../../interop/chapter/hosts.ts';
import type { Host } from '../../lab/host.ts';
import type { Lab } from '../../lab/lab.ts';
import { systemOf } from '../hosts.ts';
import { debian12, hostsWith, type PackageName, until, untilRenewed } from './packages.ts';

export async function readmeHosts(...packages: PackageName[]): Promise<Lab<HostName>> {
  const lab = await hostsWith(packages, {
    [one]: { address: chapterAddresses[one], system: debian12 },
    [two]: { address: chapterAddresses[two], system: () => systemOf('trixie', 'nginx') },
    [arbitrator]: { address: chapterAddresses[arbitrator], system: debian12 },
  });
  beforeAll(async () => {
    for (const host of lab.hosts) await host.say('systemctl disable --now nginx');
  });
  return lab;
}

/** Does something to each host in turn. The lease is renewed after each, and the web server never stops. */
export async function keepHeld(
  lab: Lab<HostName>,
  order: readonly HostName[],
  act: (host: Host) => Promise<unknown>,
): Promise<void> {
  // It serves pages before it writes that file.
  const pid = await until(lab.host(one), 'grep . /run/nginx.pid');
  const page = `wget -q -O /dev/null -T 2 -t 1 http://${chapterAddresses[one]}/`;
  const look = `if ${page}; then echo >>/run/served; else date >>/run/lost; fi`;
  const watch = `touch /run/watch; while [ -e /run/watch ]; do ${look}; sleep 0.2; done`;
  await lab.say(arbitrator, `rm -f /run/lost /run/served; (${watch}) >/dev/null 2>&1 &`);
  for (const name of order) {
    await act(lab.host(name));
    await untilRenewed(lab.host(one), chapterAddresses[one]);
    await lab.say(name, 'booth status');
  }
  await lab.say(arbitrator, 'rm /run/watch; ! cat /run/lost && test $(wc -l </run/served) -gt 20');
  expect(await lab.say(one, 'cat /run/nginx.pid')).toBe(pid);
}

export async function expectConfined(host: Host): Promise<void> {
  const pid = '$(systemctl show --property=MainPID --value booth@booth)';
  expect(await host.say(`ps -o user= -p ${pid}`)).toBe('geobooth');
  const status = await host.say(`cat /proc/${pid}/status`);
  expect(status).toMatch(/^CapBnd:\s+0+\nCapAmb:\s+0+\nNoNewPrivs:\s+1\nSeccomp:\s+2$/m);
}
