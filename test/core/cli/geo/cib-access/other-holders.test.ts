/** Which changes at a site without the ticket take the failover from a service. */
import { expect, test } from 'vitest';
import { haltedBy } from '../../../../../core/cli/geo/cib-access/other-holders.ts';
import { cibOf, type Site } from '../../../cluster/scheduler/site.ts';

const site: Site = { resources: ['all: ip web', 'local'], tickets: ['db all'] };

test.each<[Partial<Site>, readonly string[]]>([
  [{}, []],
  [{ meta: { web: 'target-role=Stopped' } }, ['web']],
  [{ meta: { ip: 'target-role=Stopped' } }, ['ip', 'web']],
  [{ meta: { local: 'target-role=Stopped' } }, []],
  [{ meta: { web: 'is-managed=false' } }, ['web']],
  [{ resources: ['all: ip', 'local'] }, ['web']],
  [{ nodeAttributes: 'standby=on' }, ['ip', 'web']],
])('%j halts %j', (change, halted) => {
  const after = cibOf({ ...site, ...change });
  expect(haltedBy(cibOf(site), after)).toEqual(halted);
  expect(haltedBy(after, after)).toEqual([]);
});
