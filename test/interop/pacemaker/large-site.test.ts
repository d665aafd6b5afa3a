// A cluster with a thousand resources, as Pacemaker's own tool tells it: the daemon has a program read it.
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { pacemakerReports } from '../../../site/io/pacemaker/reports.ts';
import { describeWith, distDirectory } from '../../support/requirements.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const GROUPS = 250;
const members = ['a', 'b', 'c', 'd'];

/** All run on the first of two nodes. */
function largeCib(): string {
  const groups = Array.from({ length: GROUPS }, (_, index) => `g${String(index)}`);
  const resources = groups.map((group) => {
    const inside = members.map(
      (name) => `<primitive id="${group}${name}" class="ocf" provider="heartbeat" type="Dummy"/>`,
    );
    return `<group id="${group}">${inside.join('')}</group>`;
  });
  const constraints = groups.map(
    (group, index) =>
      `<rsc_ticket id="t-${group}" rsc="${group}" ticket="T${String(index % 2)}" loss-policy="stop"/>`,
  );
  const states = ['n1', 'n2'].map((node, index) => {
    const [task, code] = index === 0 ? ['start', '0'] : ['monitor', '7'];
    const records = groups.flatMap((group) =>
      members.map((name) => {
        const key = `1:2:${code}:8b1e8a4e-2ad6-4b0b-a8a7-0c3f7f2a7c0a`;
        const operation = `<lrm_rsc_op id="${group}${name}_last_0" operation_key="${group}${name}_${task}_0" operation="${task}" transition-key="${key}" transition-magic="0:${code};${key}" call-id="9" rc-code="${code}" op-status="0" interval="0"/>`;
        return `<lrm_resource id="${group}${name}" class="ocf" provider="heartbeat" type="Dummy">${operation}</lrm_resource>`;
      }),
    );
    const id = String(index + 1);
    return `<node_state id="${id}" uname="${node}" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="${id}"><lrm_resources>${records.join('')}</lrm_resources></lrm></node_state>`;
  });
  return `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
<configuration><crm_config><cluster_property_set id="o"><nvpair id="o-s" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes><resources>${resources.join('')}</resources>
<constraints>${constraints.join('')}</constraints></configuration>
<status>${states.join('')}<tickets><ticket_state id="T0" granted="true"/><ticket_state id="T1" granted="false"/></tickets></status></cib>`;
}

describeWith(['linux', 'pcs', 'geobooth-build'], 'a large Pacemaker site', () => {
  const folder = folderForEachTest('large-site');
  beforeEach(() => {
    mkdirSync(join(folder.path, 'cluster'));
    const path = join(folder.path, 'cluster', 'cib.xml');
    writeFileSync(path, largeCib());
    vi.stubEnv('CIB_file', path);
  });
  afterEach(() => void vi.unstubAllEnvs());

  test('says what runs under its tickets, and what still does under a lost one', async () => {
    const look = [process.execPath, join(distDirectory, 'geobooth-look')];
    const reports = await pacemakerReports(look, 60_000)(['T0', 'T1']);
    const [held, lost] = [reports.get('T0'), reports.get('T1')];
    expect(held?.obstacles).toEqual([]);
    expect(held?.resources).toHaveLength((GROUPS / 2) * members.length);
    expect(held?.resources[0]).toMatchObject({ id: 'g0a', state: 'started' });
    expect(held?.waitingFor).toEqual([]);
    expect(lost?.waitingFor).toHaveLength((GROUPS / 2) * members.length);
  });

  test('is read again when a ticket has changed, not before', async () => {
    const look = [process.execPath, join(distDirectory, 'geobooth-look')];
    const report = pacemakerReports(look, 60_000);
    const first = await report(['T0']);
    expect(await report(['T0'])).toBe(first);
    execFileSync('crm_ticket', ['--ticket', 'T0', '--revoke', '--force']);
    expect((await report(['T0'])).get('T0')?.waitingFor).not.toEqual([]);
  });

  test('is unseen when that cannot be told', async () => {
    const reports = await pacemakerReports(['/bin/false'], 60_000)(['T0']);
    expect(reports.get('T0')?.obstacles).toMatchObject([{ code: 'cluster-unseen' }]);
  });
});
