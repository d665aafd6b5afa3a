// The ring of Getting started, with a service that is a file in /run and that fails on request.
import { existsSync } from 'node:fs';
import { findFaketime } from '../../support/machine.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { hostNames } from '../chapter/hosts.ts';
import {
  addresses,
  type DatabaseHosts,
  makeDatabaseHosts,
  setUpRing,
  sites,
} from '../postgres/database-hosts.ts';
import { type AdviceLab, type Situation, untilUpOnce } from './advice-table.ts';
import { PATIENCE, rootOf } from './follow-advice.ts';

export const arbitrator = 'arbitrator-node';
export const TIMES = 'expire=16 renewal-freq=5 timeout=1 retries=3';
export const CONF = '/etc/booth/booth.conf';
export const LOCAL_CONF = '/etc/booth/booth.local.conf';
export const STATE = '/var/lib/geobooth/booth';
export const CREATE =
  'geo resource create svc ocf:geobooth:dummy state=/run/svc fail=/run/fail op stop timeout=4s monitor interval=2s --ticket db';
export const DAEMON_PID = String.raw`$(sed -n 's/.*booth_pid=\([0-9]*\).*/\1/p' /run/booth/booth.pid)`;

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

export function serviceLabOf(
  hosts: DatabaseHosts,
  members: readonly string[] = hostNames,
): AdviceLab {
  const serves = (site: string): boolean => {
    try {
      return existsSync(`${rootOf(hosts, site)}/run/svc`);
    } catch {
      return false;
    }
  };
  const serving = () => sites.filter(serves);
  return { hosts, hostOf, members, sites, serving, servingNow: serving };
}

export const serviceLab =
  (options = TIMES) =>
  async (register: (hosts: DatabaseHosts) => void): Promise<AdviceLab> => {
    const hosts = await makeDatabaseHosts();
    register(hosts);
    await setUpRing(hosts, options);
    await Promise.all(sites.map((site) => hosts.say(site, CREATE)));
    await hosts.say(sites[0], 'geo grant db -w');
    return withReset(serviceLabOf(hosts));
  };

/** Keeps a copy of the disks of the healthy ring. */
export async function withReset(lab: AdviceLab): Promise<AdviceLab> {
  const { hosts } = lab;
  await untilUpOnce(lab, hostNames, true);
  const onDisks = async (script: string) => {
    for (const host of hostNames)
      await runOrThrow('bash', ['-ec', `cd ${hosts.folderOf(host)}; ${script}`]);
  };
  // The copy fails if a daemon renames a file meanwhile.
  await waitUntil(
    'a copy of the disks',
    () => onDisks(`rm -rf first; mkdir first; cp -a ${KEPT} first`).then(() => true),
    PATIENCE,
  );
  const reset = async () => {
    await Promise.all([...hostNames, 'client'].map(hosts.cutPower));
    await onDisks(`rm -r ${KEPT}; cp -a first/. .`);
    await runOrThrow('bash', ['-ec', `cd ${hosts.folderOf('client')}; rm -r ${KEPT}`]);
    await Promise.all([...hostNames, 'client'].map(hosts.restorePower));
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
