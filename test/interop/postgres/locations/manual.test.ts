/** docs/locations.md on real hosts. */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { PATIENCE } from '../../../lab/until.ts';
import { describeWith } from '../../../support/requirements.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { locationsSection } from '../../chapter/typed-pages.ts';
import { addresses, needsWithDisks, type Name } from '../database-hosts.ts';
import { expectNoLoss } from '../stage.ts';
import {
  exampleFile,
  hostOf,
  lyon,
  makeFourHosts,
  paris,
  servers,
  type FourHosts,
} from './four-hosts.ts';

const [first, second] = paris;

const twoHosts = exampleFile('everywhere')
  .replace(/^locations:\n.*\n.*\n/m, '')
  .replaceAll(/^ {2}\w+-2: .*\n/gm, '')
  .replaceAll('-1', '');

describeWith([...needsWithDisks, 'clients'], 'the page on locations', () => {
  let lab: FourHosts;
  const type = async (title: string): Promise<string> => {
    let said = '';
    for (const { host, command } of locationsSection(title))
      said += await lab.hosts.say(hostOf[host], command.replace(/^sudo /, ''));
    return said.replaceAll(/\s+/g, ' ');
  };
  const explain = async (host: Name) =>
    JSON.parse(await lab.hosts.say(host, 'geo booth ticket explain db --json'));
  const startTime = () => lab.hosts.sql(first, 'select pg_postmaster_start_time()');

  beforeAll(async () => {
    lab = await makeFourHosts();
    await lab.apply(twoHosts);
    await lab.hosts.startWriter(servers);
  });
  afterAll(() => lab.dispose());

  test('two hosts grow to four without a stop, and lyon-2 copies from lyon-1', async () => {
    const before = await startTime();
    await lab.apply(exampleFile('everywhere'), '--replace-data');
    await lab.untilHealthy(first, 'everywhere');
    expect(await startTime()).toBe(before);
    expect(
      await lab.hosts.say(lyon[1], 'cat /var/lib/postgresql/*/main/backup_label.old'),
    ).toContain('BACKUP FROM: standby');
  });

  test('commands remove and set the same labels as the file', async () => {
    const before = await startTime();
    await lab.hosts.say(first, 'geo booth location remove paris && geo booth sync --activate');
    expect(await explain(lyon[0])).not.toHaveProperty('locationFailover');
    await type('Without a ring file');
    await lab.hosts.say(first, 'geo diff /etc/booth/ring.yaml');
    expect(await startTime()).toBe(before);
  });

  test('a preferred location is renamed without a warning about its old name', async () => {
    const file = `${exampleFile('everywhere')}  prefer: db paris manual\n`;
    await lab.apply(file);
    expect(await lab.apply(file.replaceAll(/\bparis(?!-)/g, 'north'))).not.toContain(
      'prefer-stray',
    );
    await lab.apply(file);
  });

  test('the removal of a member warns if a location becomes indispensable', async () => {
    const { stdout } = await lab.hosts.run(
      first,
      'geo booth member remove lyon-2 --dry-run --json',
    );
    expect(stdout).toContain('location-fatal');
  });

  test('replication changes to nearby, and status and the export say so', async () => {
    await lab.apply(exampleFile('nearby'), '--force');
    await lab.untilHealthy(first, 'nearby');
    expect(await type('Would the service survive?')).toMatch(
      /next: paris-2 .* all of paris fails, lyon-1 or lyon-2 .* 64 MB/,
    );
    expect(await lab.hosts.say(lyon[0], 'geo export | tee /run/ring.yaml')).toContain(
      'replication: nearby',
    );
    await lab.hosts.say(lyon[0], 'geo diff /run/ring.yaml');
  });

  test('HAProxy reads from the neighbour, and without it from the other location', async () => {
    const [, config] =
      /^```haproxy\n([^]*?)^```$/m.exec(readFileSync('docs/locations.md', 'utf8')) ?? [];
    await lab.hosts.say(
      'client',
      'cat >/run/haproxy.cfg && haproxy -D -f /run/haproxy.cfg >/dev/null 2>&1',
      config,
    );
    const read = `for try in 1 2 3; do psql -h 127.0.0.1 -p 5433 -U app postgres -Atc 'select inet_server_addr()'; done | sort -u`;
    const untilReadsAt = (site) =>
      waitUntil(
        `reads at ${site}`,
        async () => (await lab.hosts.say('client', read)) === addresses[site],
        PATIENCE,
      );
    await untilReadsAt(second);
    await lab.hosts.say(second, 'geo standby');
    await untilReadsAt(lyon[0]);
    await lab.hosts.say(second, 'geo unstandby');
    await untilReadsAt(second);
  });

  test('drills, the standby and moves take a location, and lose no commit', async () => {
    await type('Move to a location');
    const { holder } = await explain(first);
    const primary = paris.find((one) => addresses[one] === holder);
    await lab.untilHealthy(primary, 'nearby');
    await lab.hosts.say(first, 'geo move db');
    const neighbour = primary === first ? second : first;
    await lab.hosts.nextCommit(neighbour);
    await expectNoLoss(lab.hosts, neighbour);
  });
});
