// geo booth sync on a site with Pacemaker: the other nodes of the cluster get the files too, without a daemon there.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { credentialText } from '../../../../../core/api/token.ts';
import { assert } from '../../../../../core/base/assert.ts';
import { err, ok, problem } from '../../../../../core/base/problem.ts';
import { serveHttp, type OwnWorld } from '../../../../../core/daemon/http/serve-http.ts';
import { configFiles } from '../../../../../core/daemon/http/config-files.ts';
import type { ApiWorld, HostWorld } from '../../../../../core/daemon/http/world.ts';
import { freePort } from '../../../../support/free-port.ts';
import { apiWorld } from '../../../daemon/http/api-world.ts';
import { ringWithoutDaemon } from '../../../../../core/daemon/http/missed-removals.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const trusted = new Map<string, object>();
const inherited = process.env['PATH'];
const folder = folderForEachTest('sync-nodes');
const at = (name: string): string => join(folder.path, name);

beforeEach(() => {
  for (const name of ['bin', 'node2', 'members']) mkdirSync(at(name));
  const names = [hostname(), 'node2', 'node3'];
  const nodes = names.map((name, index) => `<node id="${String(index)}" uname="${name}"/>`);
  const remote = '<node id="far" type="remote" uname="far"/>';
  const parts = `<crm_config/><nodes>${nodes.join('')}${remote}</nodes><resources/><constraints/>`;
  const cib = `<cib><configuration>${parts}</configuration><status/></cib>`;
  writeFileSync(at('bin/cibadmin'), `#!/bin/sh\necho '${cib}'\n`, { mode: 0o755 });
  process.env['PATH'] = `${at('bin')}:${inherited ?? ''}`;
  writeFileSync(at('ring.conf'), 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n');
  writeFileSync(at('ring.local.conf'), 'cluster = pacemaker\n');
});
afterEach(() => {
  process.env['PATH'] = inherited;
  trusted.clear();
});

function sync(...more: readonly string[]) {
  const place = ['-c', at('ring.conf'), '--self', '192.0.2.1', '--known-hosts', at('known')];
  return runGeo(['booth', 'sync', ...place, ...more]);
}

/** As `geo host serve` there, or a daemon; trusted here from then on, under these names. */
async function serve(
  state: string,
  names: readonly string[],
  worldOf: (own: OwnWorld) => ApiWorld | HostWorld,
) {
  const place = { address: '127.0.0.1', port: await freePort('127.0.0.1') };
  const found: string[] = [];
  const options = {
    stateDir: at(state),
    server: state,
    place,
    trustedProxies: [],
    epochMs: Date.now,
    log: { write: () => undefined },
    ring: ringWithoutDaemon(at('none.conf')),
    givenCertificate: null,
    onFinding: ({ message }: { readonly message: string }) => void found.push(message),
  };
  const worlds: OwnWorld[] = [];
  const listening = await serveHttp(options, (own) => {
    worlds.push(own);
    return worldOf(own);
  });
  const made = await worlds[0]?.tokens.make({
    user: 'ops',
    rights: ['read', 'administer'],
    lifetimeMs: null,
  });
  assert(made?.ok === true, found.join());
  const token = credentialText(made.value.credential);
  const host = { ...place, fingerprint: worlds[0]?.certificate()?.fingerprint, token, user: 'ops' };
  for (const name of names) trusted.set(name, host);
  const hosts = Object.fromEntries(trusted);
  writeFileSync(at('known'), JSON.stringify({ version: 1, hosts }), { mode: 0o600 });
  return listening;
}

const serveNode2 = () =>
  serve('node2', ['node2'], (own) => {
    const place = { path: at('node2/ring.conf'), name: 'ring' };
    return { ...own, config: configFiles(place, null, () => null) };
  });

test('a node that is not trusted is named, with what to do, and can be left out', async () => {
  const refused = await sync();
  expect(refused.code).toBe(1);
  for (const node of ['node2', 'node3'])
    expect(refused.err).toMatch(
      new RegExp(
        `^Error: ${node} is not a trusted host yet: .*geo host auth ${node}.*--skip-offline`,
        'm',
      ),
    );
  expect(refused.err).not.toMatch(new RegExp(`far|Error: (${hostname()}|192)`));
  const borne = await sync('--skip-offline');
  expect(borne.code).toBe(0);
  expect(borne.err).toContain('Warning: node2 is not a trusted host yet');
});

test('one that is trusted gets the files; done in part is told so', async () => {
  const node2 = await serveNode2();
  try {
    const { code, out, err } = await sync('--output-format', 'json');
    expect(code, err).toBe(4);
    expect(JSON.parse(out)).toMatchObject({
      members: [
        { member: '192.0.2.2', isDone: false },
        { member: '192.0.2.3', isDone: false },
        { member: 'node2', isDone: true, isChanged: true },
        { member: 'node3', isDone: false, problems: [{ code: 'host-unknown' }] },
      ],
    });
    expect(readFileSync(at('node2/ring.conf'), 'utf8')).toBe(readFileSync(at('ring.conf'), 'utf8'));
    expect(await sync('--skip-offline')).toMatchObject({ code: 0 });
  } finally {
    await node2.close();
  }
});

test('with --activate they get the files when all members run with them, and not before', async () => {
  const node2 = await serveNode2();
  const world = apiWorld();
  const file = at('node2/ring.conf');
  let canAll = false;
  const findings = [problem('config-of-other-nodes', 'the other nodes have their own')];
  const done = { fingerprint: 'sha256:a', isActive: true, isKeyNew: false, findings };
  const reload = () =>
    Promise.resolve(
      canAll
        ? ok({ ...done, added: [], removed: [], changed: [] })
        : err([problem('reload-needs-restart', 'no')]),
    );
  // One daemon that stands for all members.
  const members = await serve('members', ['192.0.2.2', '192.0.2.3'], (own) => ({
    ...world.api,
    ...own,
    reloading: { reload, revert: reload, confirm: () => Promise.resolve(ok(undefined)) },
  }));
  const activate = () =>
    sync('--activate', '--state-dir', at('members'), '--output-format', 'json');
  try {
    expect(await activate()).toMatchObject({ code: 1 });
    expect(existsSync(file)).toBe(false);
    canAll = true;
    const { code, out, err: told } = await activate();
    expect(code, told).toBe(4);
    expect(told).toMatch(/^Error: node3 is not a trusted host yet/m);
    expect(JSON.parse(out)).toMatchObject({
      isActive: true,
      // What the daemon here asks for has been done; other sites have to do it.
      members: [{ findings: [] }, { findings: [{ code: 'config-of-other-nodes' }] }, {}],
      nodes: [
        { member: 'node2', isDone: true },
        { member: 'node3', isDone: false },
      ],
    });
    expect(readFileSync(file, 'utf8')).toBe(readFileSync(at('ring.conf'), 'utf8'));
  } finally {
    await Promise.all([node2.close(), members.close()]);
    world.close();
  }
});

test('a cluster that does not say which nodes there are is an error, unless that is borne', async () => {
  writeFileSync(at('bin/cibadmin'), '#!/bin/sh\necho no connection >&2\nexit 102\n');
  const refused = await sync();
  expect(refused).toMatchObject({ code: 1, out: '' });
  expect(refused.err).toMatch(/no connection.*--skip-offline.*\[cib-pacemaker\]/);
  expect(await sync('--skip-offline')).toMatchObject({ code: 0 });
});
