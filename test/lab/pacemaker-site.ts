// A site with a real cluster: Corosync and Pacemaker on lab hosts, as an administrator would have set it up.
import { copyFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { waitUntil } from '../support/wait-until.ts';
import type { Host } from './host.ts';

/** A cluster of one or more nodes. */
export interface PacemakerSite {
  readonly name: string;
  readonly nodes: readonly Host[];
}

export interface ClusterOptions {
  /** One of two nodes keeps running without the other; false: a single node has no quorum and stops its resources. */
  readonly isRunByHalf: boolean;
  /** Corosync encrypts its messages with it, as after `pcs cluster setup`. The default is no encryption. */
  readonly key?: Uint8Array;
}

interface ClusterPlan extends PacemakerSite, ClusterOptions {}

/** Without dc-deadtime a single node waits 20 s for others before it starts anything. */
const properties = { 'dc-deadtime': '2s', 'stonith-enabled': 'false' } as const;

/** `ocf:test:ledger` writes down its starts and stops; `fence_lab` throws the switch of a node. */
const agents = {
  ledger: join(import.meta.dirname, '..', 'processes', 'chaos', 'ledger-agent'),
  fence_lab: join(import.meta.dirname, 'fence_lab'),
} as const;

/** Limit for the start of the cluster; on an idle machine it takes some seconds. */
const ONLINE_MS_MAX = 60_000;

/**
 * Starts a cluster on hosts that have no shim; resolves when all its nodes are online. One of
 * several nodes fences those it has lost.
 */
export async function startPacemakerSite(
  name: string,
  nodes: readonly Host[],
  options: ClusterOptions = { isRunByHalf: true },
): Promise<PacemakerSite> {
  const begunAtMs = performance.now();
  const tookMs = (): number => performance.now() - begunAtMs;
  await Promise.all(nodes.map((node) => startNode({ name, nodes, ...options }, node)));
  await waitUntil(
    `${name} to be online`,
    async () => {
      const { stdout } = await firstOf(nodes).exec('crm_mon', ['-1']);
      const online = /Online: \[ ([^\]]*) \]/.exec(stdout)?.[1]?.trim().split(' ') ?? [];
      if (online.length === nodes.length) return true;
      throw new Error(stdout);
    },
    { timeoutMs: ONLINE_MS_MAX - tookMs(), everyMs: 250 },
  );
  // On standard error, as programs that use this module print their results on standard output.
  console.error(`${name}: ${String(nodes.length)} online after ${(tookMs() / 1000).toFixed(1)} s`);
  // Only when all nodes are online, or the first one would fence the others.
  if (nodes.length > 1) await addFencing(firstOf(nodes), nodes);
  return { name, nodes };
}

/** A change of the power of a node; milliseconds since the epoch. */
export interface PowerChange {
  readonly atMs: number;
  readonly power: 'on' | 'off';
}

/** Ends all processes of the node at once, as a power failure does; its disk stays. Its peers fence it the same way. */
export async function cutPower(node: Host): Promise<void> {
  await writeFile(join(node.folder, 'node', 'switch'), 'off\n');
  await waitUntil(
    `${node.name} to be without power`,
    async () => (await powerChanges(node)).at(-1)?.power === 'off',
  );
}

/** Since the node was made, oldest first. */
export async function powerChanges(node: Host): Promise<readonly PowerChange[]> {
  const text = await readFile(join(node.folder, 'node', 'power.log'), 'utf8');
  return text
    .split('\n')
    .slice(0, -1)
    .map((line) => ({
      atMs: Number(line.split(' ')[0]) * 1000,
      power: line.endsWith(' on') ? 'on' : 'off',
    }));
}

async function addFencing(node: Host, nodes: readonly Host[]): Promise<void> {
  const parameters = {
    rack: dirname(node.folder),
    pcmk_host_list: nodes.map(({ name }) => name).join(' '),
    pcmk_host_check: 'static-list',
  };
  const pairs = Object.entries(parameters).map(
    ([name, value]) => `<nvpair id="fence-${name}" name="${name}" value="${value}"/>`,
  );
  const text = `<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="opt-stonith-enabled" name="stonith-enabled" value="true"/>
<nvpair id="opt-stonith-action" name="stonith-action" value="off"/></cluster_property_set></crm_config>
<resources><primitive id="fence" class="stonith" type="fence_lab"><instance_attributes id="fence-p">${pairs.join('')}</instance_attributes></primitive></resources>
</configuration>`;
  const { code, stderr } = await node.exec('cibadmin', ['-M', '-p'], { input: text });
  if (code !== 0) throw new Error(`no fencing at ${node.name}: ${stderr}`);
}

async function startNode(plan: ClusterPlan, node: Host): Promise<void> {
  const folder = join(node.folder, 'node');
  const configuration = join(folder, 'corosync.conf');
  await mkdir(folder);
  await writeFile(configuration, printCorosync(plan, join(folder, 'corosync-own.log')));
  await writeFile(join(folder, 'cib.xml'), firstCib());
  if (plan.key !== undefined) {
    await mkdir(join(folder, 'etc-corosync'));
    await writeFile(join(folder, 'etc-corosync', 'authkey'), plan.key, { mode: 0o400 });
  }
  for (const [name, file] of Object.entries(agents)) await copyFile(file, join(folder, name));
  const script = join(import.meta.dirname, 'pacemaker-node.bash');
  const { code, stderr } = await node.exec('bash', [script, folder], { timeoutMs: 60_000 });
  if (code !== 0) throw new Error(`no cluster at ${node.name}: ${stderr}`);
}

const firstOf = (nodes: readonly Host[]): Host => {
  const [first] = nodes;
  if (first === undefined) throw new Error('a cluster has at least one node');
  return first;
};

function firstCib(): string {
  const pairs = Object.entries(properties).map(
    ([name, value]) => `<nvpair id="opt-${name}" name="${name}" value="${value}"/>`,
  );
  return `<cib crm_feature_set="3.0.14" validate-with="pacemaker-3.0" epoch="1" num_updates="0" admin_epoch="0">
<configuration><crm_config><cluster_property_set id="cib-bootstrap-options">${pairs.join('')}</cluster_property_set></crm_config>
<nodes/><resources/><constraints/></configuration><status/></cib>\n`;
}

/** Corosync requires that an opening brace ends its line. */
function printCorosync({ name: site, nodes, isRunByHalf, key }: ClusterPlan, log: string): string {
  const members = nodes.map(
    ({ name, address }, index) =>
      `  node {\n    ring0_addr: ${address}\n    name: ${name}\n    nodeid: ${String(index + 1)}\n  }\n`,
  );
  const twoNodes = nodes.length === 2 && isRunByHalf ? '  two_node: 1\n' : '';
  const [transport, cipher, hash] =
    key === undefined ? ['udpu', 'none', 'none'] : ['knet', 'aes256', 'sha256'];
  return `totem {
  version: 2
  cluster_name: ${site}
  transport: ${transport}
  crypto_cipher: ${cipher}
  crypto_hash: ${hash}
  token: 3000
}
nodelist {
${members.join('')}}
quorum {
  provider: corosync_votequorum
${twoNodes}}
logging {
  to_logfile: yes
  logfile: ${log}
  to_syslog: no
}
`;
}
