// Pacemaker's own scheduler stops the same resources with the daemon as the tests of `geo doctor` expect.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { formatXml } from '../../../core/cluster/xml/element.ts';
import { boothCluster, harmful, harmless } from '../../core/cli/geo/doctor/booth-dependents.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { describeWith } from '../../support/requirements.ts';
import { noHurry, runOrThrow } from '../../support/run-command.ts';
import { folderForThisTest } from '../../support/test-folder.ts';

const RESTART = `set -e
settle() { for _ in 1 2 3; do crm_simulate --simulate --xml-file "$CIB_file" --save-output "$CIB_file"; done; }
role() { crm_resource --resource daemon --meta --set-parameter target-role --parameter-value "$1"; }
crm_attribute --node one --lifetime reboot --name master-db --update 1
settle >/dev/null
role Stopped; settle; role Started; settle`;

const variants = [
  ...Object.entries(harmful),
  ...Object.entries(harmless).map(([title, parts]) => [title, { ...parts, stops: [] }] as const),
];

describeWith(['linux', 'pacemaker-tools'], 'a restart of the daemon in crm_simulate', () => {
  test.each(variants)('%s', async (_, { stops, ...parts }) => {
    const folder = await folderForThisTest('daemon-restart');
    const file = join(folder.path, 'cib.xml');
    writeFileSync(file, formatXml(cibDocument(boothCluster(parts, true))));
    const { stdout } = await runOrThrow('bash', ['-c', RESTART], {
      ...noHurry,
      env: { CIB_file: file },
    });
    const stopped = [...stdout.matchAll(/Resource action: (\w+)\S* +(?:stop|demote) on/g)];
    expect([...new Set(stopped.map(([, id]) => id))].toSorted()).toEqual(
      ['daemon', ...stops].toSorted(),
    );
  });
});
