/** Changes that take the address of the ring from the host of an embedded site. */
import { copyFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { testWith } from '../../../../support/requirements.ts';
import { folderForThisTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

testWith(['ocf-agents'], 'a change that makes this site unreachable gives a warning', async () => {
  const folder = await folderForThisTest('own-address');
  const [state, config] = [join(folder.path, 'state'), join(folder.path, 'ring.conf')];
  const geo = async (line: string): Promise<string> => {
    const { code, err } = await runGeo([...line.split(' '), '-c', config]);
    expect(code, err).toBe(0);
    return err;
  };
  mkdirSync(state);
  copyFileSync(join(import.meta.dirname, '../pcs/base.xml'), join(state, 'cib.xml'));
  writeFileSync(config, 'site = 192.0.2.1\nsite = 192.0.2.2\nticket = "t"\n');
  await geo(`booth create ip 192.0.2.1 -f ${join(state, 'cib.xml')}`);
  const here = `--state-dir ${state}`;
  const leaves = '192.0.2.1, the address of this site in the ring, is removed from this host';
  expect(await geo(`property set symmetric-cluster=true ${here}`)).not.toContain(leaves);
  expect(await geo(`property set symmetric-cluster=false ${here}`)).toContain(leaves);
  expect(await geo(`node standby --all ${here}`)).toContain(leaves);
});
