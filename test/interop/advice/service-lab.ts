// The ring of Getting started, with a service that is a file in /run and that fails on request.
import { existsSync } from 'node:fs';
import type { Lab } from '../../lab/lab.ts';
import { PATIENCE } from '../../lab/until.ts';
import { findFaketime } from '../../support/machine.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { addresses, hostNames, installedHosts, one, sites } from '../chapter/hosts.ts';
import { CREATE, setUpRing, TIMES } from '../chapter/service-ring.ts';
import { type AdviceLab, type Situation, untilUpOnce } from './advice-table.ts';

export const CONF = '/etc/booth/booth.conf';
export const LOCAL_CONF = '/etc/booth/booth.local.conf';
export const STATE = '/var/lib/geobooth/booth';

export const NEW_KEY =
  'booth-keygen /etc/booth/new.key && mv /etc/booth/new.key /etc/booth/booth.key';
/** Unlike after a change of the key, the daemon no longer accepts the former one. */
export const WRONG_KEY = `geo booth stop && ${NEW_KEY} && rm -f ${STATE}/{key-in-use,former-key} && geo booth start`;
const KEPT = 'etc-booth var-lib-geobooth etc-systemd-system';

export function hostOf(member: string): string {
  const [host] = Object.entries(addresses).find((names) => names.includes(member)) ?? [];
  if (host === undefined) throw new Error(`"${member}" is not a host`);
  return host;
}

export function serviceLabOf(hosts: Lab, members: readonly string[] = hostNames): AdviceLab {
  const serves = (site: string): boolean => {
    try {
      return existsSync(hosts.host(site).pathOf('/run/svc'));
    } catch {
      return false;
    }
  };
  const serving = () => sites.filter(serves);
  return { hosts, hostOf, members, sites, serving, servingNow: serving };
}

export const serviceLab =
  (options = TIMES, ...further: readonly string[]) =>
  async (register: (hosts: Lab) => void): Promise<AdviceLab> => {
    const hosts = await installedHosts([...hostNames, ...further]);
    register(hosts);
    await setUpRing(hosts, options);
    await Promise.all(sites.map((site) => hosts.say(site, CREATE)));
    await hosts.say(one, 'geo grant db -w');
    return withReset(serviceLabOf(hosts));
  };

/** Keeps a copy of the disks of the healthy ring. */
export async function withReset(lab: AdviceLab): Promise<AdviceLab> {
  const { hosts } = lab;
  await untilUpOnce(lab, hostNames, true);
  const onDisks = async (script: string) => {
    for (const { folder } of hosts.hosts)
      await runOrThrow('bash', ['-ec', `cd ${folder}; ${script}`]);
  };
  // The copy fails if a daemon renames a file meanwhile.
  await waitUntil(
    'a copy of the disks',
    () => onDisks(`rm -rf first; mkdir first; cp -a ${KEPT} first`).then(() => true),
    PATIENCE,
  );
  const reset = async () => {
    await Promise.all(hosts.hosts.map((host) => host.cutPower()));
    await onDisks(`rm -r ${KEPT}; cp -a first/. .`);
    await hosts.network.heal();
    await Promise.all(hosts.hosts.map((host) => host.restorePower()));
  };
  return { ...lab, reset };
}

/** Stands in for a program that would act on the real machine, until the next power cut. */
export const replaceProgram = ({ say }: Situation, host: string, name: string, script: string) =>
  say(
    host,
    `cat >/usr/local/sbin/${name} && chmod +x /usr/local/sbin/${name}`,
    `#!/bin/sh\n${script}\n`,
  );

/** All hosts share the kernel's clock. So the daemon gets a clock of its own, which `chronyc makestep` corrects. */
export async function setClock(ring: Situation, host: string, aheadSeconds: number): Promise<void> {
  await replaceProgram(
    ring,
    host,
    'chronyc',
    '[ "$*" = makestep ] && echo +0 >/run/clock.new && mv /run/clock.new /run/clock',
  );
  const faked = `LD_PRELOAD=${findFaketime()} FAKETIME_TIMESTAMP_FILE=/run/clock FAKETIME_CACHE_DURATION=1 FAKETIME_DONT_FAKE_MONOTONIC=1 DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1`;
  await ring.say(
    host,
    `echo +0 >/run/clock && ${faked} geo booth restart && echo +${aheadSeconds} >/run/clock.new && mv /run/clock.new /run/clock`,
  );
}
