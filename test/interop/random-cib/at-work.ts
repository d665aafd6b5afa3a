// A cluster at work: Pacemaker itself has started bundles, guests and other resources in it. Then one thing happens.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Draw, drawFrom, pairsText, range } from './draw.ts';

const nodes = ['n1', 'n2', 'n3'] as const;
const ON = ['--ticket-grant', 't', '--quorum', 'true', ...nodes.flatMap((node) => ['-u', node])];

export function clusterAtWork(seed: number): string {
  const draw = drawFrom(seed, []);
  const [changed, ...options] = happening(draw, settled(configuration(draw), ...ON));
  return after(changed, ...options, '--save-input');
}

/** The CIB when Pacemaker has done all that these options of `crm_simulate` lead to. */
export const settled = (text: string, ...options: readonly string[]): string =>
  after(after(text, ...options, '--simulate', '--save-output'), '--simulate', '--save-output');

function after(text: string, ...options: readonly string[]): string {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-at-work-'));
  const path = join(folder, 'cib.xml');
  try {
    writeFileSync(path, text);
    const env = { ...process.env, CIB_shadow_dir: folder };
    spawnSync('crm_simulate', ['-x', path, ...options, path], { env, timeout: 60_000 });
    return asInCluster(readFileSync(path, 'utf8'), text);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** `crm_simulate` saves remote and guest nodes as members, and their connections as configured. No cluster does. */
function asInCluster(saved: string, before: string): string {
  const configured = /<configuration>.*<\/configuration>/s;
  return saved
    .replace(configured, () => configured.exec(before)?.[0] ?? '')
    .replaceAll(/<node_state [^>]*uname="(?!n\d")([^"]+)"[^>]*?(\/?)>/g, REMOTE_STATE);
}

const REMOTE_STATE = '<node_state id="$1" uname="$1" remote_node="true" in_ccm="true"$2>';

const meta = (id: string, pairs: Readonly<Record<string, string>> = {}): string =>
  `<meta_attributes id="${id}-meta">${pairsText(`${id}-meta`, Object.entries(pairs))}</meta_attributes>`;

const primitive = (id: string, type = 'Dummy', pairs = {}): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="${type}">${meta(id, pairs)}<operations><op id="${id}-m" name="monitor" interval="10s"/></operations></primitive>`;

function bundle(draw: Draw, id: string, isPromotable: boolean): string {
  const options = meta(id, { 'container-attribute-target': 'host' });
  const replicas = `replicas="${2 + draw.count(2)}"${isPromotable ? ' promoted-max="1"' : ''}`;
  const network = draw.chance(0.3) ? `ip-range-start="10.0.${id.length}.1"` : 'control-port="3121"';
  const inside = isPromotable || draw.chance(0.7) ? primitive(`${id}-in`) : '';
  return `<bundle id="${id}">${options}<podman image="i" ${replicas}/><network ${network}/>${inside}</bundle>`;
}

function configuration(draw: Draw): string {
  const units = new Map([
    ['ip', primitive('ip')],
    ['web', `<group id="web">${meta('web')}${primitive('fs')}${primitive('httpd')}</group>`],
  ]);
  const maybe = (id: string, text: string): unknown => draw.chance(0.5) && units.set(id, text);
  maybe('db', bundle(draw, 'db', true));
  maybe('proxy', bundle(draw, 'proxy', false));
  maybe('all', `<clone id="all">${meta('all')}${primitive('each')}</clone>`);
  maybe('vm', primitive('vm', 'Dummy', { 'remote-node': 'guest' }));
  maybe('far', primitive('far', 'remote'));
  const isFencing = draw.chance(0.7);
  const fence = isFencing ? '<primitive id="f" class="stonith" type="fence_ipmilan"/>' : '';
  const nodeText = (name: string): string =>
    `<node id="${name}" uname="${name}"><instance_attributes id="${name}-a">${pairsText(`${name}-a`, [['master-db-in', draw.pick(['5', '10', '100'])]])}</instance_attributes></node>`;
  return `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" dc-uuid="n1"><configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">${pairsText('o', [['stonith-enabled', String(isFencing)]])}</cluster_property_set></crm_config>
<nodes>${nodes.map(nodeText).join('')}</nodes>
<resources>${[...units.values()].join('')}${fence}</resources><constraints>${constraints(draw, [...units.keys()])}</constraints>
<rsc_defaults>${meta('rd', { 'resource-stickiness': draw.pick(['0', '100']) })}</rsc_defaults></configuration><status/></cib>`;
}

/** A resource depends only on later ones, so that nothing leads in a circle. */
function constraints(draw: Draw, ids: readonly string[]): string {
  const ties = range(draw.count(4)).map((index) => {
    const at = draw.count(ids.length - 1);
    const [then, first] = [ids[at], draw.one(ids.slice(at + 1))];
    const [role, action] = first === 'db' ? ['Promoted', 'promote'] : ['Started', 'start'];
    const beside = `<rsc_colocation id="c${index}" rsc="${then}" with-rsc="${first}" with-rsc-role="${role}" score="${draw.pick(['INFINITY', 'INFINITY', '100'])}"/>`;
    const order = `<rsc_order id="o${index}" first="${first}" first-action="${action}" then="${then}" then-action="start"/>`;
    return draw.pick([beside, order, beside + order]);
  });
  const place = draw.one([...nodes, ...(ids.includes('vm') ? ['guest'] : [])]);
  const policy = draw.pick(['stop', 'stop', 'demote', 'freeze', 'fence']);
  return `${ties.join('')}<rsc_location id="l" rsc="${draw.pick(['ip', 'web'])}" node="${place}" score="50"/><rsc_ticket id="k" ticket="t" rsc="${draw.one(ids)}" loss-policy="${policy}"/>`;
}

/** The CIB, changed or not, and what `crm_simulate` is to do to it. */
function happening(draw: Draw, text: string): readonly [string, ...string[]] {
  const node = draw.pick(nodes);
  const within = (block: string, name: string, value: string): string =>
    text.replace(
      new RegExp(`(<\\w+ id="${block}")(?:/>|>(.*?)(</\\w+_attributes>))`, 's'),
      (_, start: string, pairs = '', end = '</meta_attributes>') =>
        `${start}>${String(pairs)}${pairsText('new', [[name, value]])}${String(end)}`,
    );
  const blocks = [...text.matchAll(/<meta_attributes id="(\w+-meta)"/g)].map(([, id]) => id);
  const monitors = text.split('<node_state ').flatMap((state) => {
    const on = /uname="([^"]+)"/.exec(state)?.[1];
    return [...state.matchAll(/operation_key="(\S+_monitor_[1-9]\d*)"/g)].map(
      ([, key]) => `${key}@${on}=7`,
    );
  });
  const failure = [text, '--op-inject', draw.one(monitors) ?? ''] as const;
  return draw.pick<readonly [string, ...string[]]>([
    [text, '--node-fail', node],
    [text, '--ticket-revoke', 't'],
    [text, '--quorum', 'false'],
    failure,
    failure,
    [within(`${node}-a`, 'standby', 'on')],
    [within(draw.one(blocks) ?? '', 'target-role', 'Stopped')],
  ]);
}
