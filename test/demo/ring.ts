// Prepares the ring of the demo: its files in one temporary folder, and the configuration of each site's cluster.
import { randomBytes } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { makeRing } from '../processes/ring.ts';
import { freePort } from '../support/free-port.ts';
import { markOf } from './own-processes.ts';
import { ticket, timings, type DemoRing, type MemberKey, type PlannedMember } from './plan.ts';
import { siteCib } from './site-cib.ts';

/** Starts nothing. */
export async function prepareRing(): Promise<DemoRing> {
  const ring = await makeRing({
    name: 'demo',
    key: randomBytes(24).toString('hex'),
    embedded: [1, 2],
    ticketName: ticket,
    ticket: [
      `  expire = ${timings.expireSecs}`,
      `  renewal-freq = ${timings.renewalSecs}`,
      `  timeout = ${timings.timeoutMs}ms`,
      `  retries = ${timings.retries}`,
    ],
  });
  const pagePort = await freePort(ring.addresses, [ring.port]);
  const prepare = (key: MemberKey, number: number): PlannedMember => {
    const member = {
      key,
      number,
      title: key.replace('-', ' '),
      address: ring.addressOf(number),
      folder: ring.pathOf(number),
      configuration: ring.configOf(number),
      stateDirectory: ring.stateDirOf(number),
      runDirectory: ring.pathOf(number, 'run'),
      logFile: ring.pathOf(number, 'log'),
    };
    ring.addLocal(number, `member-name = ${key}`);
    ring.setupOf(number).env = {
      HA_RSCTMP: ring.pathOf(number, 'runtime'),
      ...markOf(member.folder),
    };
    if (key === 'arbitrator') return member;
    for (const folder of [member.stateDirectory, member.runDirectory])
      mkdirSync(folder, { mode: 0o700 });
    writeFileSync(ring.pathOf(number, 'state/cib.xml'), siteCib({ site: member, pagePort }), {
      mode: 0o600,
    });
    return member;
  };
  const members = {
    'site-1': prepare('site-1', 1),
    'site-2': prepare('site-2', 2),
    arbitrator: prepare('arbitrator', 3),
  };
  return { ring, folder: ring.folder, pagePort, members };
}
