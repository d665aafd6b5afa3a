// Two of three members are lost, and the operator types the runbook for the last site.
import type { Lab } from '../../lab/lab.ts';
import { untilReported, untilSaid } from '../../lab/until.ts';
import { arbitrator, one, two } from '../chapter/hosts.ts';
import { lastSitePage } from '../chapter/typed-pages.ts';

export const ALONE = lastSitePage
  .map(({ command }) => command.replace(/^sudo /, '').replace(' web ', ' db '))
  .join('\n');

export async function serveAlone(hosts: Lab): Promise<void> {
  await Promise.all([hosts.cutPower(one), hosts.cutPower(arbitrator)]);
  await untilReported(hosts, two, /--without-quorum/);
  await untilSaid(hosts, two, 'geo status', /--force --without-quorum/);
  await hosts.say(two, ALONE);
  await untilSaid(hosts, two, 'geo status', /^db up at cluster2-node1.*WITHOUT QUORUM/);
}
