/** Applies docs/examples/postgresql.yaml as it is. */
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { credentialsText, READ_ONLY_KEYS } from '../../lab/object-stores.ts';
import { admit } from '../../lab/ring.ts';
import { untilProtected } from '../../lab/until.ts';
import { twoWritersMs } from '../../lab/writes.ts';
import { describeWith } from '../../support/requirements.ts';
import { labNeeds } from '../chapter/hosts.ts';
import { hostStore } from '../chapter/store-host.ts';
import {
  installDebianClusters,
  lostCommits,
  makeDatabaseHosts,
} from '../postgres/database-hosts.ts';
import { lyon, paris, ringFileOn, wipe } from './ring-file.ts';

describeWith([...labNeeds, 'postgresql', 's3-store'], 'the example with PostgreSQL', () => {
  test('loses no commit when the site of start-at is wiped and rebuilt', async () => {
    const hosts = await makeDatabaseHosts();
    onTestFinished(() => hosts.dispose());
    const ring = ringFileOn(hosts);
    const [store] = await Promise.all([hostStore(hosts), installDebianClusters(hosts)]);
    for (const site of [paris, lyon])
      await hosts.say(site, `cp -p ${store.credentials} /etc/booth/witness.ini`);
    ring.save(readFileSync('docs/examples/postgresql.yaml', 'utf8'));
    const { invitations } = await ring.apply(paris, '', 4);
    await hosts.say(lyon, 'geo join', invitations[0].invitation);
    const tryWitness = (path: string, credentials: string, exit = 1) =>
      ring.geo(
        paris,
        `booth witness add https://s3.example.com/${path} --credentials ${credentials} --dry-run`,
        exit,
      );
    const readOnly = store.credentialsWith('read-only.ini', credentialsText(READ_ONLY_KEYS));
    expect((await tryWitness('bucket', store.credentials)).findings[0].message).toContain(
      '/bucket/ring',
    );
    expect((await tryWitness('bucket/ring', readOnly)).codes).toContain('witness-denied');
    await tryWitness('bucket/ring', store.credentials, 0);
    expect(await ring.apply(paris, '--force', 1)).toMatchObject({
      isChanged: false,
      codes: ['postgres-data-in-the-way'],
    });
    expect(await ring.apply(paris, '--replace-data', 1)).toMatchObject({
      isChanged: false,
      codes: ['apply-interrupts'],
    });
    expect((await ring.apply(lyon, '--force --replace-data')).services).toMatchObject([
      { level: 'protected' },
    ]);
    for (const site of [paris, lyon])
      expect(await hosts.sql(site, 'show max_connections; show work_mem')).toBe('200\n16MB');
    expect(await hosts.say(paris, 'geo status')).toContain('https://s3.example.com/bucket/ring');
    await hosts.startWriter();
    await hosts.nextCommit(paris);
    expect((await ring.apply(paris, '--force --replace-data')).isChanged).toBe(false);
    await ring.expectExportMatches(lyon);
    await hosts.sql(lyon, "alter system set work_mem = '1MB'");
    expect((await ring.diff(paris, 1)).changes).toMatchObject([
      { place: 'lyon', name: 'work_mem' },
    ]);
    await ring.apply(paris);

    await hosts.say(lyon, 'geo resource disable postgres-db-clone --wait');
    expect((await ring.apply(paris, '', 1)).codes).toEqual(['apply-interrupts']);
    await ring.apply(paris, '--force');
    await untilProtected(hosts, lyon, 'paris');

    await wipe(hosts, paris);
    await hosts.nextCommit(lyon);
    await hosts.say(paris, 'pg_createcluster $(ls /usr/lib/postgresql | tail -n 1) main --start');
    await admit(hosts, lyon, paris);
    await hosts.say(paris, 'grep aws_access_key_id /etc/booth/booth.witness');
    expect((await ring.apply(paris, '--replace-data')).services).toMatchObject([
      { level: 'protected' },
    ]);
    await hosts.say(paris, 'geo move db paris');
    await hosts.nextCommit(paris);
    expect([await lostCommits(hosts, paris), twoWritersMs(hosts.writes())]).toEqual([[], 0]);
  });
});
