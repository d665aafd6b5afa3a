// `geo` at work on a real cluster of two nodes, from either of them, and what a ring has of them without quorum.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { attribute, childrenNamed, descendantsNamed } from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import type { Instance } from '../../../core/cluster/scheduler/instances.ts';
import { boothRingOn, ticketLines } from '../../lab/booth-ring.ts';
import { createLab, type Lab } from '../../lab/lab.ts';
import { installGeobooth, stateDirectoryOf } from '../../lab/members.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { withClusterShim, withBooth } from '../../lab/plain-host.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { changesOf, changingLines, otherLines, prepare, sayAll } from './every-command.ts';

const needs = [
  'linux',
  'root',
  'namespaces',
  'pacemaker',
  'pcs',
  'pcsd',
  'geobooth-build',
] as const;

const shownInstance = (id: string, role: string, node: string, isOrphaned: boolean): string =>
  `${id.replace(/:\d+$/, '')} ${role.toLowerCase()} on ${node}${isOrphaned ? ', orphaned' : ''}`;

/** What runs, instance by instance, as `geo status` has it in its JSON document. */
async function instancesShown(lab: Lab): Promise<readonly string[]> {
  const words = ['status', '--output-format', 'json'];
  const { stdout } = await lab.host('alpha').exec(join(distDirectory, 'geo'), words);
  const { cluster } = JSON.parse(stdout) as {
    readonly cluster: {
      readonly resources: readonly { readonly instances: readonly Instance[] }[];
    };
  };
  return cluster.resources
    .flatMap(({ instances }) => instances)
    .flatMap(({ id, node, state, flags }) =>
      node === null ? [] : [shownInstance(id, state, node, flags.includes('orphaned'))],
    )
    .toSorted();
}

async function instancesInMonitor(lab: Lab): Promise<readonly string[]> {
  const { stdout } = await lab.host('alpha').exec('crm_mon', ['-1', '--output-as=xml']);
  const root = readXml(stdout, 'crm_mon');
  if (!root.ok) throw new Error(root.error.message);
  return descendantsNamed(root.value, 'resource')
    .flatMap((resource) =>
      childrenNamed(resource, 'node').map((node) => {
        const [id = '', role = '', isOrphaned] = ['id', 'role', 'orphaned'].map(
          (name) => attribute(resource, name) ?? '',
        );
        return shownInstance(id, role, attribute(node, 'name') ?? '', isOrphaned === 'true');
      }),
    )
    .toSorted();
}

/** The cluster falls into two halves without quorum while it holds T. Then its daemon ends, as one that the cluster runs would. */
async function loseQuorum(lab: Lab): Promise<void> {
  const [site, , arbitrator] = lab.hosts;
  const timings = { expireSeconds: 20, renewalSeconds: 9, timeoutSeconds: 2, retries: 3 };
  const ring = await boothRingOn(lab, {
    sites: [site.address],
    arbitrators: [arbitrator.address],
    lines: ticketLines(['T'], timings),
  });
  const until = (host: string, line: string, said: string) =>
    expect.poll(() => lab.say(host, line), { timeout: 90_000, interval: 1000 }).toContain(said);
  const explain = `geo booth ticket explain T --state-dir ${stateDirectoryOf(arbitrator)}`;
  const locate = 'crm_resource --locate -r till';
  for (const host of [site, arbitrator]) await installGeobooth(host);
  await ring.start({ alpha: 'geobooth', arbitrator: 'geobooth' });
  await ring.untilVoting();
  await site.say('booth grant -w T');
  await until('alpha', locate, 'is running on');
  await lab.network.cut('alpha', 'beta');
  await until('arbitrator', explain, 'site: its cluster has no quorum');
  expect(await arbitrator.say(explain)).toContain('T is held by site');
  for (const node of ['alpha', 'beta']) await until(node, 'crm_mon -1', 'WITHOUT quorum');

  await ring.member('alpha').process.stop();
  await until('arbitrator', 'booth list', 'leader: NONE');
  await lab.network.heal();
  await until('alpha', 'crm_mon -1', 'Online: [ alpha beta ]');
  await site.say('crm_resource --wait');
  // The cluster has the ticket as it was, and an end of the lease that nobody has moved.
  expect(await site.say('crm_ticket -t T -G granted')).toBe('true');
  await until('alpha', locate, 'is NOT running');
  await ring.start({ alpha: 'geobooth' });
  await until('alpha', locate, 'is running on');
}

describeWith(needs, 'the nodes of a Pacemaker cluster', () => {
  let lab: Lab;
  beforeAll(async () => {
    const hosts = ['alpha', 'beta', 'arbitrator'].map((name, index) => ({
      name,
      address: `10.77.1.${String(index + 1)}`,
      boot: name === 'arbitrator' ? withClusterShim : withBooth,
    }));
    lab = await createLab({ hosts });
    const nodes = [lab.host('alpha'), lab.host('beta')];
    await startPacemakerSite('site', nodes, { isRunByHalf: false });
  });
  afterAll(() => lab.dispose());

  /** `geo` at a node; there is no booth.conf, and so nothing that says which cluster is meant. */
  async function geo(node: string, words: string, code = 0, input = ''): Promise<string> {
    const done = await lab
      .host(node)
      .exec(join(distDirectory, 'geo'), words.split(' '), { timeoutMs: 200_000, input });
    const said = `${done.stdout}${done.stderr}`;
    expect(done.code, `geo ${words}: ${said}`).toBe(code);
    return said;
  }

  const push = (file: string): string => `cluster cib-push ${file} scope=configuration`;

  test('get the schema that a change needs', async () => {
    const node = lab.host('alpha');
    const before = join(node.folder, 'old.xml');
    await geo('alpha', `cluster cib ${before}`);
    const told = await geo('alpha', push(await prepare(node)));
    expect(told).toMatch(/the schema of the CIB is now pacemaker-3\.\d+ instead of pacemaker-/);
    await geo('alpha', push(before));
  });

  test('take every command of the table, or are told of the one of pcs', async () => {
    const node = lab.host('alpha');
    const before = join(node.folder, 'before.xml');
    await geo('alpha', `cluster cib ${before}`);
    await geo('alpha', push(await prepare(node)));
    const [changing = [], others = []] = await Promise.all(
      [changingLines, otherLines].map((lines) =>
        sayAll(
          node,
          lines.map(({ line }) => line),
        ),
      ),
    );
    for (const [index, said] of changing.entries()) {
      expect(said.code, `${said.line}: ${said.err}`).toBe(0);
      expect(changesOf(said), said.line).toEqual(changingLines[index]?.changes);
    }
    for (const [index, { line, code, err }] of others.entries()) {
      const isOffered = otherLines[index]?.isOffered;
      expect(code, `${line}: ${err}`).toBe(isOffered === true ? 0 : 1);
      if (isOffered === false)
        expect(err).toMatch(/ is not offered; instead: .*"(?:pcs|geo|booth-keygen) /);
    }
    await geo('alpha', push(before));
  });

  test('are configured and watched with geo, from any of their nodes', async () => {
    const made = await geo('beta', 'resource create web ocf:pacemaker:Dummy --wait=120');
    expect(made).toBe('');
    const runs = await geo('alpha', 'resource status web');
    const home = /Started (alpha|beta)/.exec(runs)?.[1] ?? runs;
    const other = home === 'alpha' ? 'beta' : 'alpha';

    await geo('beta', 'resource restart web');

    // Without any stickiness a resource of Pacemaker's is free to go back.
    await geo('alpha', 'resource defaults update resource-stickiness=1');
    expect(await geo('alpha', 'resource move web')).toContain(`"web" runs on ${other}`);
    expect(await geo('beta', 'constraint location')).not.toContain('web');
    await geo('beta', `node standby ${other} --wait=120`);
    expect(await geo('alpha', 'resource status')).toContain(`Started ${home}`);
    await geo('alpha', `node unstandby ${other}`);
    const told = await geo('alpha', 'status', 1);
    expect(told).toMatch(/^ {2}nodes: alpha \w+, beta \w+; DC: (?:alpha|beta); quorum: yes$/m);
    expect(told).not.toContain('do not run on this host');
    expect(told).toMatch(new RegExp(`^ {2}web +started on ${home}`, 'm'));
  });

  test('follow tickets as geo ties resources to them', async () => {
    await geo('alpha', 'constraint ticket add shop web --wait=120');
    expect(await geo('beta', 'resource status')).toContain('Stopped');
    expect(await geo('beta', 'resource move web', 1)).toContain(
      '"web" cannot be moved because it is not running',
    );
    await geo('beta', 'constraint ticket remove shop web --wait=120');
    expect(await geo('alpha', 'resource status')).toContain('Started');
  });

  test('take changes side by side, and say what they refuse', async () => {
    const ids = ['one', 'two', 'three', 'four'];
    await Promise.all(
      ids.map((id, index) =>
        geo(index % 2 === 0 ? 'alpha' : 'beta', `property set --force geobooth-${id}=1`),
      ),
    );
    const properties = await geo('alpha', 'property config');
    for (const id of ids) expect(properties).toContain(`geobooth-${id}`);

    const file = join(lab.host('alpha').folder, 'refused.xml');
    await geo('alpha', `cluster cib ${file}`);
    const text = await readFile(file, 'utf8');
    await writeFile(file, text.replaceAll('type="Dummy"', 'type="Dummy" colour="red"'));
    const refused = await geo('alpha', `cluster cib-push ${file}`, 1);
    expect(refused).toMatch(/primitive "web": unknown attribute "colour"/);
  });

  test('are shown instance by instance, as crm_mon shows them', async () => {
    await geo('alpha', 'resource create db ocf:pacemaker:Stateful promotable');
    const unique = 'clone globally-unique=true clone-max=4 clone-node-max=2';
    await geo('alpha', `resource create many ocf:pacemaker:Dummy ${unique}`);
    await geo('alpha', 'resource create gone ocf:pacemaker:Dummy --wait=120');
    await geo('alpha', 'property set stop-orphan-resources=false');
    await geo('alpha', 'property set maintenance-mode=true');
    const removed = ['--delete', '--xpath', "//primitive[@id='gone']"];
    expect(await lab.host('alpha').exec('cibadmin', removed)).toMatchObject({ code: 0 });
    const shown = await waitUntil(
      'geo and crm_mon to show the same instances',
      async () => {
        const [mine, theirs] = [await instancesShown(lab), await instancesInMonitor(lab)];
        expect(mine).toEqual(theirs);
        const isSettled = mine.some((one) => one.startsWith('db promoted on'));
        return isSettled && mine.some((one) => /^gone .*orphaned/.test(one)) ? mine : null;
      },
      { timeoutMs: 60_000, everyMs: 500 },
    );
    const of = (id: string): number => shown.filter((one) => one.startsWith(`${id} `)).length;
    expect([of('db'), of('many'), of('gone')]).toEqual([2, 4, 1]);
    const text = await geo('alpha', 'status', 1);
    expect(text).toMatch(/^ {2}db +promoted on \w+.*; unpromoted on \w+/m);
    expect(text).toMatch(/^ {2}gone +started on \w+ \(orphaned/m);
    expect(text).toContain('maintenance');
    await geo('alpha', 'property set maintenance-mode=');
    await geo('alpha', 'property set stop-orphan-resources= --wait=120');
    expect(await geo('alpha', 'status', 1)).not.toContain('gone');
  });

  test('have their failures forgotten', async () => {
    const [, node = ''] = /Started (\w+)/.exec(await geo('alpha', 'resource status web')) ?? [];
    const args = ['--fail', '--resource', 'web', '--node', node];
    const failed = await lab.host('alpha').exec('crm_resource', args);
    expect(failed.code, failed.stderr).toBe(0);
    await waitUntil(
      'the failure to be counted',
      async () => (await geo('beta', 'resource failcount')).includes(`${node}: `),
      { timeoutMs: 60_000, everyMs: 250 },
    );
    expect(await geo('alpha', 'resource cleanup web')).toContain('cleaned up: web');
    expect(await geo('alpha', 'resource failcount')).toContain('No failcounts');
    expect(await geo('alpha', 'stonith fence beta', 1)).toContain('"pcs stonith fence beta"');
  });

  test('get the configuration and the key of the ring from each other, through their pcsd', async () => {
    const [alpha, beta] = [lab.host('alpha'), lab.host('beta')];
    const script = join(import.meta.dirname, '..', '..', 'lab', 'pcsd.bash');
    const pcsd = await beta.exec('bash', [script, 'secret'], { timeoutMs: 90_000 });
    expect(pcsd.code, pcsd.stderr).toBe(0);
    await geo('alpha', `booth setup sites ${alpha.address} 10.77.1.9 arbitrators 10.77.1.3`);
    const known = `--known-hosts ${join(alpha.folder, 'known-hosts.json')}`;
    expect(await geo('alpha', `booth sync ${known}`, 1)).toContain('geo host auth beta:2224');
    const pcsAuth = ['host', 'auth', 'alpha', 'beta', '-u', 'hacluster', '-p', 'secret'];
    expect(await alpha.exec('bash', [script, 'secret'], { timeoutMs: 90_000 })).toMatchObject({
      code: 0,
    });
    const addressed = pcsAuth.flatMap((word) =>
      word === 'alpha' || word === 'beta' ? [word, `addr=${lab.host(word).address}`] : word,
    );
    expect(await alpha.exec('pcs', addressed, { timeoutMs: 90_000 })).toMatchObject({ code: 0 });
    // As in Red Hat's chapter: pcs trusts the nodes, and geo trusts nobody.
    expect(await geo('alpha', `booth sync ${known}`)).toMatch(/beta: Succeeded[^]*geo invite/);
    expect(await beta.exec('rm', ['/etc/booth/booth.conf', '/etc/booth/booth.key'])).toMatchObject({
      code: 0,
    });
    const place = `beta addr=${beta.address}:2224 -u hacluster`;
    const auth = `host auth ${place} --fingerprint ${pcsd.stdout.trim()} ${known}`;
    await geo('alpha', auth, 0, 'secret\n');
    expect(await geo('alpha', `booth sync ${known}`)).toContain('beta: Succeeded');
    const [sent, come] = await Promise.all(
      [alpha, beta].map((node) =>
        node.exec('sha256sum', ['/etc/booth/booth.conf', '/etc/booth/booth.key']),
      ),
    );
    expect(come).toMatchObject({ code: 0, stdout: sent?.stdout });
  });

  test('without quorum run nothing, and nothing that lost its ticket when it is back', async () => {
    await geo('alpha', 'resource create till ocf:pacemaker:Dummy');
    await geo('alpha', 'constraint ticket add T till --wait=120');
    await loseQuorum(lab);
  });
});
