// Checks how a Pacemaker site reports a bundle that depends on a ticket. Pacemaker generates the cluster states.
import { expect, test } from 'vitest';
import { ok } from '../../../core/base/problem.ts';
import { withBundles } from '../../../core/cli/geo/cib-access/bundle-status.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { resourcesOf } from '../../../core/cluster/scheduler/shown-resources.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { clusterReports } from '../../../site/io/cluster-report.ts';
import { snapshotOfCib } from '../../../site/pacemaker/snapshot.ts';
import { describeWith } from '../../support/requirements.ts';
import { settled } from '../random-cib/at-work.ts';

const node = (name: string): string =>
  `<node id="${name}" uname="${name}"><instance_attributes id="${name}-a"><nvpair id="${name}-m" name="master-db" value="5"/></instance_attributes></node>`;
const inside = `<primitive id="db" class="ocf" provider="pacemaker" type="Stateful"><operations><op id="s" name="stop" interval="0" timeout="90s"/></operations></primitive>`;

const cibWith = (container: string, child: string, tie: string): string =>
  `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" dc-uuid="n1"><configuration>
<crm_config><cluster_property_set id="o"><nvpair id="f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes>${node('n1')}${node('n2')}</nodes>
<resources><bundle id="box"><meta_attributes id="m"><nvpair id="h" name="container-attribute-target" value="host"/></meta_attributes><podman image="i" ${container}/><network ip-range-start="10.0.0.1"/>${child}</bundle></resources>
<constraints><rsc_ticket id="k" ticket="t" rsc="box" ${tie}/></constraints></configuration><status/></cib>`;

async function seen(text: string) {
  const root = readXml(text);
  if (!root.ok) throw new Error(root.error.message);
  const [{ cib, problems }, nowEpochS] = [readCib(root.value), Math.floor(Date.now() / 1000)];
  const reports = clusterReports(() => Promise.resolve(ok(snapshotOfCib(cib, text, nowEpochS))));
  const shown = withBundles(resourcesOf(cib, nowEpochS), cib, nowEpochS);
  return { ...(await reports(['t'])).get('t'), shown, problems };
}

const ONLINE = ['--quorum', 'true', '-u', 'n1', '-u', 'n2'];
const stops = 'loss-policy="stop"';

describeWith(['crm-simulate'], 'a bundle that depends on a ticket', () => {
  test.each([
    ['with a resource inside', cibWith('replicas="2"', inside, stops), 260_000],
    ['with only containers', cibWith('replicas="2"', '', stops), 80_000],
    [
      'with two replicas per host',
      cibWith('replicas="3" replicas-per-host="2"', inside, stops),
      390_000,
    ],
    ['with more replicas than hosts', cibWith('replicas="3"', inside, stops), 390_000],
  ])('%s is waited for until Pacemaker has stopped it', async (_, text, longestStopMs) => {
    const never = settled(text, ...ONLINE);
    expect(await seen(never)).toMatchObject({ waitingFor: [], obstacles: [], longestStopMs });

    const running = settled(never, '--ticket-grant', 't');
    const held = await seen(running);
    expect(held.shown).toMatchObject([{ id: 'box', tickets: ['t'], nodes: ['n1', 'n2'] }]);
    expect(held.obstacles).toEqual([]);
    for (const { state } of held.resources ?? []) expect(state).toMatch(/^(?:started|promoted)$/);

    const revoked = running.replace('granted="true"', 'granted="false"');
    const awaited = (await seen(revoked)).waitingFor?.map(({ resource }) => resource);
    expect(awaited).toEqual(expect.arrayContaining(['box-podman-1', 'box-ip-10.0.0.2']));
    expect((await seen(settled(revoked))).waitingFor).toEqual([]);
  });

  test('only in its promoted role is promoted without the ticket, and the problem is reported', async () => {
    const text = cibWith('replicas="2" promoted-max="1"', inside, 'rsc-role="Promoted"');
    const { shown, waitingFor, problems } = await seen(settled(text, ...ONLINE));
    expect(shown).toMatchObject([{ id: 'box', state: 'promoted' }]);
    expect(waitingFor).toMatchObject([{ resource: 'db' }]);
    expect(problems.map(({ message }) => message).join()).toContain('does not protect bundle');
  });
});
