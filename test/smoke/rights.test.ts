/** Tries every row of the table in docs/security.md as every party, with real daemons, hosts and users. */
import { chmodSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import {
  addresses,
  arbitrator,
  hostNames,
  labNeeds,
  one,
  sites,
  third,
  two,
} from '../interop/chapter/hosts.ts';
import { hostsOfTest } from '../interop/chapter/service-ring.ts';
import { admitDuring, buildRing, invitationIn } from '../lab/ring.ts';
import { untilSaid } from '../lab/until.ts';
import { bundleProgram } from '../support/bundle-program.ts';
import { testWith } from '../support/requirements.ts';
import { makeTemporaryDirectory } from '../support/temporary-directory.ts';
import { rightsTable } from './rights-table.ts';

const needs = [...labNeeds, 'postgresql', 'pacemaker'] as const;
const [voter, removed, stranger] = [arbitrator, third, 'cluster2-node2'];

const PROGRAM = `import { readFileSync } from 'node:fs';
import { tryRequests } from './try-requests.ts';
void tryRequests(JSON.parse(readFileSync(0, 'utf8'))).then((allowed) => console.log(JSON.stringify(allowed)));`;

testWith(needs, 'each party can do what the manual says, and no more', async () => {
  const hosts = await hostsOfTest([...hostNames, removed, stranger]);
  const folder = await makeTemporaryDirectory('rights');
  onTestFinished(() => folder.remove());
  chmodSync(folder.path, 0o755);
  const program = await bundleProgram(PROGRAM, import.meta.dirname, join(folder.path, 'try.cjs'));

  const times = 'expire=10 renewal-freq=4 timeout=500ms retries=3';
  // The members must trust each other although site 1 shows the operator's certificate to everybody else.
  const issue = `umask 077; cd /etc/booth; openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=site -addext subjectAltName=IP:${addresses[one]} -keyout own.key -out own.crt`;
  const settings =
    'api-certificate = /etc/booth/own.crt\napi-certificate-key = /etc/booth/own.key\n';
  await hosts.say(one, `cat >/etc/booth/booth.local.conf; ${issue}`, settings);
  await buildRing(hosts, { sites, arbitrators: [removed], tickets: `db ${times} web ${times}` });
  const oldKey = await hosts.say(removed, 'base64 /etc/booth/booth.key');
  const replace = `geo booth member replace ${addresses[removed]} ${addresses[voter]} --vote-only`;
  await admitDuring(hosts, [one, replace], [voter]);
  expect(await hosts.say(two, 'base64 /etc/booth/booth.key')).not.toBe(oldKey);

  const secretOf = (text: string) => text.split('.').slice(-2).join('.');
  const token = async (options: string) => ({
    token: secretOf(await hosts.say(one, `geo token create ${options} 2>/dev/null`)),
  });
  // A token is used on a host that has nothing else.
  const parties: Record<string, { host: string; user?: string; token?: string }> = {
    Site: { host: two },
    Voter: { host: voter },
    Removed: { host: removed },
    read: { host: stranger, ...(await token('--right read')) },
    operate: { host: stranger, ...(await token('--right operate')) },
    Limited: { host: stranger, ...(await token('--right operate --no-force --ticket db')) },
    key: { host: stranger, ...(await token('--right key')) },
    administer: { host: stranger, ...(await token('--right administer')) },
    Invited: {
      host: stranger,
      token: secretOf(invitationIn(await hosts.say(one, `geo invite ${addresses[two]}`))),
    },
    postgres: { host: one, user: 'postgres' },
    hacluster: { host: one, user: 'hacluster' },
    User: { host: one, user: 'nobody' },
  };
  const table = rightsTable();
  expect(Object.keys(parties)).toEqual(table.parties);
  const requests = table.rows.flatMap((row) => row.requests);
  for (const [party, { host, user = 'root', ...given }] of Object.entries(parties)) {
    const attempt = JSON.stringify({ target: addresses[one], requests, ...given });
    // Node may be in the home folder of root.
    const mount = `mkdir -p /run/node && mount --bind ${dirname(process.execPath)} /run/node`;
    const line = `${mount} && cd / && runuser -u ${user} -- /run/node/node ${program}`;
    const expected = table.rows.flatMap((row) => (row.allowed.includes(party) ? row.requests : []));
    expect.soft(JSON.parse(await hosts.say(host, line, attempt)), party).toEqual(expected);
  }

  await hosts.say(one, issue);
  const verify = `curl -fsS --cacert /etc/booth/own.crt https://${addresses[one]}:19929/livez`;
  await untilSaid(hosts, one, verify);

  const { events } = JSON.parse(
    await hosts.say(one, 'geo history --limit 1000 --output-format json'),
  );
  const recorded = (action: string, address: string) =>
    expect.objectContaining({ access: { action, address, credential: expect.any(String) } });
  expect(events).toEqual(
    expect.arrayContaining([
      recorded('key-sent', addresses[removed]),
      recorded('member-withdrawn', 'this host'),
      recorded('token-made', 'the local socket'),
      recorded('key-sent', addresses[stranger]),
      recorded('force-asked', addresses[voter]),
    ]),
  );
  expect(await hosts.say(two, 'geo doctor || true')).toMatch(/^ok +security:/m);
});
