// Checks the timeouts that geobooth's tests expect against the transition graph of the installed Pacemaker.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { writeXml } from '../../../core/cluster/xml/element.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { defaultTimeout, timeoutCases } from '../../core/cluster/cib/timeout-cases.ts';
import { describeWith } from '../../support/requirements.ts';
import { noHurry, runCommand } from '../../support/run-command.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

describeWith(['crm-simulate'], 'the timeouts that Pacemaker gives a probe and a start', () => {
  it.each(timeoutCases)('%s', async (_, resources, probeS, startS) => {
    const folder = await folderForThisTest('timeouts');
    const [cib, graph] = [join(folder.path, 'cib.xml'), join(folder.path, 'graph.xml')];
    writeFileSync(cib, writeXml(cibDocument({ resources, more: defaultTimeout })));
    const args = ['-x', cib, '--quorum=true', '--node-up=alpha', '--save-graph', graph];
    await runCommand('crm_simulate', args, {
      ...noHurry,
      env: { ...process.env, CIB_shadow_dir: folder.path },
    });
    const actions = readFileSync(graph, 'utf8').split('<action_set>');
    const secondsOf = (key: string): number => {
      const action = actions.find((one) => one.split('</action_set>')[0]?.includes(`"${key}"`));
      return Number(/CRM_meta_timeout="(\d+)"/.exec(action ?? '')?.[1]) / 1000;
    };
    expect(['a_monitor_0', 'a_start_0'].map(secondsOf)).toEqual([probeS, startS]);
  });
});
