import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import type { LogEvent } from '../../../../core/ring/member/ports.ts';
import type { AgentOperation } from '../../../../core/cluster/transition/operation.ts';
import { readClusterReport } from '../../../../core/client/here/status-files.ts';
import type { AgentFolders } from '../../../../core/host/agent-folders.ts';
import { fenceHost } from '../../../../site/io/fence/fence-this-host.ts';
import { type EmbeddedCluster, runEmbedded } from '../../../../site/io/run-embedded.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { foldersIn, installScript, operationOf } from '../agents-on-disk.ts';
import {
  commit,
  grantOf,
  linesOf,
  optionsOf,
  primitive,
  revokeOf,
  roles,
} from '../embedded-site.ts';
import { folderForEachTest } from '../../../support/test-folder.ts';

const folder = folderForEachTest('fence-host');
let folders: AgentFolders;
let said: string[];
let heard: string;

beforeEach(() => {
  folders = foldersIn(folder.path);
  said = [];
  heard = join(folder.path, 'heard');
});

const device = (name: string, script: string): AgentOperation => {
  installScript(join(folders.fenceAgents, `fence_${name}`), script);
  const agent = { class: 'stonith', provider: null, type: `fence_${name}` };
  return { ...operationOf(name, 'reboot', { agent }), resource: name };
};
const fence = (devices: readonly AgentOperation[], selfFence: readonly string[] | null) =>
  fenceHost({ reason: 'why', devices, selfFence, folders, log: (message) => said.push(message) });
const command = (script: string): readonly string[] => [
  installScript(join(folder.path, 'command'), script),
];

it('the first device that says it is done ends it', async () => {
  const devices = [
    device('dead', 'echo "no wire" >&2; exit 1'),
    device('good', `cat >${heard}`),
    device('never', `echo never >>${heard}`),
  ];
  expect(await fence(devices, command(`echo command >>${heard}`))).toBe(null);
  expect(readFileSync(heard, 'utf8')).toBe('action=reboot\n');
  expect(said).toEqual([
    'running reboot of fence device dead (stonith:fence_dead)',
    'reboot of fence device dead (stonith:fence_dead) failed: no wire',
    'running reboot of fence device good (stonith:fence_good)',
  ]);
});

it('a device reboots this host in one step, or switches it off if its agent cannot reboot', async () => {
  const describing = (description: string): string =>
    `read -r action; case $action in
       action=metadata) echo '<resource-agent name="x">${description}</resource-agent>' ;;
       *) { echo "$action"; cat; } >${heard} ;;
     esac`;
  const methods = '<option value="onoff"/><option value="cycle"/>';
  const cycling = `<parameters><parameter name="method"><content type="select">${methods}</content></parameter></parameters><actions><action name="reboot"/></actions>`;
  expect(await fence([device('cycling', describing(cycling))], null)).toBe(null);
  expect(readFileSync(heard, 'utf8')).toBe('action=reboot\nmethod=cycle\n');
  const off = '<actions><action name="off"/></actions>';
  expect(await fence([device('switch', describing(off))], null)).toBe(null);
  expect(readFileSync(heard, 'utf8')).toBe('action=off\n');
  expect(said.at(-1)).toBe(
    'running off of fence device switch (stonith:fence_switch); this host will stay off: its agent cannot reboot',
  );
});

it("the operator's command is run when no device does it, and is told why", async () => {
  const devices = [device('dead', 'exit 1')];
  expect(await fence(devices, command(`echo "$GEOBOOTH_REASON" >${heard}`))).toBe(null);
  expect(readFileSync(heard, 'utf8')).toBe('why\n');
});

it('why nothing worked is told of each', async () => {
  const devices = [device('dead', 'exit 1')];
  expect(await fence(devices, command('echo "must be root" >&2; exit 4'))).toBe(
    `fence device dead (stonith:fence_dead): exit code 1; ${folder.path}/command: must be root`,
  );
  expect(await fence(devices, null)).toBe('fence device dead (stonith:fence_dead): exit code 1');
  expect(await fence([], null)).toBe('no fence device and no self-fence command is configured');
  expect(await fence([], ['/nonexistent/reboot'])).toBe(
    '/nonexistent/reboot: cannot start /nonexistent/reboot: no such file or directory (ENOENT)',
  );
});

it('a ticket lost under loss-policy fence: all is stopped, then the device of the site is run', async () => {
  const calls = join(folder.path, 'calls');
  device('site', `[ "$(head -1)" = action=reboot ] && echo fenced >>${calls}; exit 0`);
  const dummy = (id: string): string =>
    primitive(id, 'dummy', { state: join(folder.path, `${id}.state`), log: calls });
  mkdirSync(join(folder.path, 'state'));
  writeFileSync(
    join(folder.path, 'state', 'cib.xml'),
    `<cib admin_epoch="0" epoch="5" num_updates="0" validate-with="pacemaker-3.9"><configuration>
      <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="true"/></cluster_property_set></crm_config>
      <nodes><node id="1" uname="alpha"/></nodes><resources>${dummy('web')}${dummy('free')}
      <primitive id="d" class="stonith" type="fence_site"/></resources>
      <constraints><rsc_ticket id="c" ticket="T" rsc="web" loss-policy="fence"/></constraints></configuration><status/></cib>`,
  );
  const logs: LogEvent[] = [];
  const site = optionsOf({ folder: folder.path, guardProgram: null }, logs);
  const opened = await runEmbedded({
    ...site,
    agents: { ...site.agents, fenceAgents: folders.fenceAgents },
  });
  if (!opened.ok) throw new Error(opened.error.message);
  const cluster: EmbeddedCluster = opened.value;
  try {
    await commit(cluster, grantOf('T', null));
    await waitUntil('all to run', () => roles(cluster).every((one) => one.endsWith('started')));
    await commit(cluster, revokeOf('T'));
    await waitUntil('the fencing', () => linesOf(calls).includes('fenced'));
    expect(linesOf(calls).slice(2, 4).sort()).toEqual(['stop free', 'stop web']);
    expect(linesOf(calls).at(-1)).toBe('fenced');
    await waitUntil(
      'the report',
      () => readClusterReport(join(folder.path, 'state')).fencing?.phase === 'fenced',
    );
    expect(logs.filter(({ event }) => event === 'fencing').map(({ message }) => message)).toEqual([
      'fencing this host: ticket T was lost while web was running (loss-policy=fence)',
      'running reboot of fence device d (stonith:fence_site)',
    ]);
  } finally {
    await cluster.stop({ stopResources: true });
  }
});
