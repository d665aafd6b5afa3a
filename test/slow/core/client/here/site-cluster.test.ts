// Checks which cluster geobooth selects on a Pacemaker node. A mount namespace makes the host look like such a
// node.
import { chmodSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { build } from 'esbuild';
import { beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../../../support/requirements.ts';
import { runCommand } from '../../../../support/run-command.ts';
import { folderForAllTests } from '../../../../support/test-folder.ts';

const resolveDir = resolve(import.meta.dirname, '../../../../../core/cli');
const asNode = `mount -t tmpfs tmpfs /var/lib && mkdir -p /var/lib/pacemaker/cib &&
  echo '<cib/>' >/var/lib/pacemaker/cib/cib.xml && chmod 750 /var/lib/pacemaker/cib && exec "$0" "$@"`;
const look = `
import { geoProgram } from '../../site/geo-with-kinds.ts';
import { resolveHere } from '../client/here/here.ts';
import { readSettings } from './booth/daemon-arguments.ts';
void (async () => {
const [config, self] = process.argv.slice(2);
const { cluster } = resolveHere({ configPath: config, self: null, stateDir: null });
const daemon = await readSettings(['-c', config, '--self', self], null);
const { local, warnings } = daemon.ok ? daemon.value : { local: { cluster: 'none' }, warnings: daemon.error };
const told = [];
const terminal = { out: () => undefined, err: (text) => void told.push(text) };
await geoProgram(['resource', 'config', '-c', config], terminal);
const isTold = told.join('').includes('[cluster-doubtful]');
const codes = warnings.map(({ severity, code }) => severity + ' ' + code);
console.log(cluster.ok ? cluster.value.kind : cluster.error.code, local.cluster, ...codes, isTold ? 'told' : '');
})();`;

describeWith(['linux', 'root', 'namespaces'], 'on a node of a Pacemaker cluster', () => {
  const folder = folderForAllTests('site-cluster');
  const at = (name: string): string => join(folder.path, name);
  const clusters = async (self: string, before: readonly string[] = []): Promise<string> => {
    const node = ['env', ...before, process.execPath, at('look.cjs'), at('ring.conf'), self];
    const args = ['--mount', 'sh', '-c', asNode, ...node];
    const { stdout, stderr } = await runCommand('unshare', args, { timeoutMs: 60_000 });
    return (stdout === '' ? stderr : stdout).trim();
  };

  beforeAll(async () => {
    const stdin = { contents: look, resolveDir };
    const output = { format: 'cjs', platform: 'node', outfile: at('look.cjs') } as const;
    await build({ stdin, bundle: true, logLevel: 'warning', ...output });
    writeFileSync(at('ring.conf'), 'site = 192.0.2.1\nsite = 192.0.2.2\narbitrator = 192.0.2.3\n');
    writeFileSync(at('ring.local.conf'), `state-dir = ${at('state')}\n`);
  });

  test('a site uses Pacemaker unless it last used the embedded cluster, and an arbitrator daemon does not use Pacemaker', async () => {
    expect(await clusters('192.0.2.1')).toBe('pacemaker pacemaker');
    expect(await clusters('192.0.2.3')).toBe('pacemaker embedded');
    // Who may not look there is told so.
    chmodSync(folder.path, 0o755);
    const nobody = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];
    expect(await clusters('192.0.2.1', nobody)).toMatch(/^cluster-hidden /);
    mkdirSync(at('state'));
    writeFileSync(at('state/cib.xml'), '<cib/>');
    const site = '192.0.2.1';
    expect(await clusters(site)).toBe('embedded embedded warning cluster-doubtful told');
    const agent = ['OCF_RESOURCE_INSTANCE=booth'];
    expect(await clusters(site, agent)).toBe('embedded none error cluster-doubtful told');
    writeFileSync(at('state/seat'), 'of a daemon that has served Pacemaker since');
    utimesSync(at('state/cib.xml'), 1000, 1000);
    expect(await clusters(site, agent)).toBe('pacemaker pacemaker');
    utimesSync(at('state/seat'), 999, 999);
    expect(await clusters(site)).toBe('embedded embedded warning cluster-doubtful told');
  });
});
