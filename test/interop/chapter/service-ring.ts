// The hosts of the manual as a ring with the ticket `db`.
import { onTestFinished } from 'vitest';
import type { Lab } from '../../lab/lab.ts';
import { buildRing } from '../../lab/ring.ts';
import { untilReported } from '../../lab/until.ts';
import { arbitrator, hostNames, installedHosts, one, sites } from './hosts.ts';

export const TIMES = 'expire=16 renewal-freq=5 timeout=1 retries=3';
/** A service that is the file /run/svc, and whose actions fail while /run/fail names them. */
export const CREATE =
  'geo resource create svc ocf:geobooth:dummy state=/run/svc fail=/run/fail op stop timeout=4s monitor interval=2s --ticket db';
export const DAEMON_PID = String.raw`$(sed -n 's/.*booth_pid=\([0-9]*\).*/\1/p' /run/booth/booth.pid)`;

/** They last until the end of the current test. */
export async function hostsOfTest(wanted: readonly string[] = hostNames): Promise<Lab> {
  const lab = await installedHosts(wanted);
  onTestFinished(() => lab.dispose());
  return lab;
}

export const setUpRing = (lab: Lab, options = TIMES) =>
  buildRing(lab, { sites, arbitrators: [arbitrator], tickets: `db ${options}` });

/** Waits until the service is up at the site, and the other site could take it. */
export const untilUpAt = (lab: Lab, site: string) =>
  untilReported(
    lab,
    site,
    new RegExp(`^db up at ${site}[^;]*; next: \\S+ \\((ready|not confirmed)`),
  );

/** Defines the service at both sites, and starts it at the first one. */
export async function runService(lab: Lab, create = CREATE): Promise<void> {
  await Promise.all(sites.map((site) => lab.say(site, create)));
  await lab.say(one, 'geo grant db -w');
  await untilUpAt(lab, one);
}
