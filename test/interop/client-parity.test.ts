// Scripts that call booth must not notice whose client it is: the same arguments, against the same C daemons, print
// the same on standard output and exit with the same code. Where geobooth differs on purpose the table says so.
import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  addressOf,
  type BoothRing,
  createBoothRing,
  shortLease,
  ticketLines,
  writeRing,
} from '../lab/booth-ring.ts';
import type { ClientProgram } from '../lab/members.ts';
import { describeWith } from '../support/requirements.ts';

const { site1, site2, arbitrator } = addressOf;
/** Configured, but no daemon runs there. */
const absent = '10.77.0.4';
const stranger = '192.0.2.1';

/** Debian's booth exits with 0 after a local mistake. Upstream's exits with 1, and so does geobooth. */
const FORGIVEN = 'forgiven';

type Case = readonly [title: string, line: string, code: number | typeof FORGIVEN, host?: string];
const cases: readonly Case[] = [
  ['list', 'booth list', 0],
  ['client list', 'booth client list', 0],
  ['list at the arbitrator', 'booth list', 0, 'arbitrator'],
  ['list of another', `booth list -s ${site2}`, 0],
  ['list with a configuration by name', 'booth list -c booth', 0],
  ['list with a configuration by path', 'booth list -c /etc/booth/booth.conf', 0],
  ['list without a daemon', `booth list -s ${absent}`, 1],
  ['list of a stranger', `booth list -s ${stranger}`, 2],
  ['peers of a stranger', `booth peers -s ${stranger}`, 2],
  ['list without a configuration', 'booth list -c missing', 1],
  ['list with a wrong key', 'booth list -c wrong-key', 1],
  ['grant with a wrong key', 'booth grant -c wrong-key second', 1],
  ['grant of a held ticket', 'booth grant first', 1],
  ['grant of a held ticket elsewhere', `booth grant -s ${site2} first`, 1],
  ['grant of an unknown ticket', 'booth grant unknown', 1],
  ['grant of no ticket', 'booth grant', FORGIVEN],
  ['grant to an arbitrator', `booth grant -s ${arbitrator} second`, FORGIVEN],
  ['grant to a stranger', `booth grant -s ${stranger} second`, FORGIVEN],
  ['grant without a daemon', `booth grant -s ${absent} second`, 1],
  ['revoke of an idle ticket', 'booth revoke second', 0],
  ['revoke of an unknown ticket', 'booth revoke -t unknown', 1],
  ['revoke at an arbitrator', `booth revoke -s ${arbitrator} second`, FORGIVEN],
  ['geostore get', 'geostore get -t first colour', 0],
  ['geostore list', 'geostore list -t first', 0],
  ['geostore list of nothing', 'geostore list -t second', 0],
  ['geostore get of an unset attribute', 'geostore get -t first shape', 1],
  ['geostore delete of an unset attribute', 'geostore delete -t first shape', 1],
  ['geostore get of an unknown ticket', 'geostore get -t unknown colour', 1],
  ['geostore get with a wrong key', 'geostore get -c wrong-key -t first colour', 1],
];

const file = {
  sites: [site1, site2, absent],
  arbitrators: [arbitrator, '10.77.0.5'],
  lines: ticketLines(['first', 'second'], { ...shortLease, expireSeconds: 300 }),
};
const needs = ['linux', 'root', 'namespaces', 'nft', 'debian-booth', 'geobooth-build'] as const;

describeWith(needs, 'clients of both kinds at C daemons', () => {
  let ring: BoothRing;
  beforeAll(async () => {
    ring = await createBoothRing({ ...file, key: 'the key of the ring' });
    await writeRing(ring.lab, { ...file, key: 'not the key of the ring' }, 'wrong-key');
    await ring.start({ site1: 'c', site2: 'c', arbitrator: 'c' });
    await ring.lab.say(
      'site1',
      'booth grant -F -w first && geostore set -t first colour "deep green"',
    );
  });
  afterAll(() => ring.lab.dispose());

  for (const [title, line, code, host = 'site1'] of cases) {
    const [boothCode, ourCode] = code === FORGIVEN ? [0, 1] : [code, code];
    it(`${title} exits with ${ourCode}, and with ${boothCode} in Debian's booth`, async () => {
      const command = line.split(' ') as [ClientProgram, ...string[]];
      const c = await ring.run('c', host, command);
      const ours = await ring.run('geobooth', host, command);
      expect(c.code, `Debian's ${line}: ${c.stderr}`).toBe(boothCode);
      expect(ours.code, `${line}: ${ours.stderr}`).toBe(ourCode);
      expect(ours.stdout).toBe(c.stdout);
      // Whoever fails says why, on standard error.
      if (ourCode !== 0) expect(ours.stderr.trim()).not.toBe('');
    });
  }
});
