// What a cluster that watches over the daemon makes of the findings of `geo booth health`.
import { expect, test } from 'vitest';
import { finding, reportedFinding } from '../../../../../core/ring/view/explanation.ts';
import type { Trouble } from '../../../../../core/ring/report/named-state.ts';
import { healthOf } from '../../../../../core/cli/geo/daemon/booth-health.ts';

const [here, there] = ['192.0.2.1', '192.0.2.2'];

test.each<readonly [string, readonly (readonly [Trouble, string | null])[], number]>([
  ['nothing is found', [], 0],
  ['the journal cannot be written', [['journal-unusable', here]], 1],
  ['the cluster cannot be asked', [['cluster-unseen', here]], 1],
  ['the cluster is slow', [['cluster-slow', here]], 5],
  ['the cluster does not take a revoke', [['revoke-not-stored', here]], 5],
  ['the cluster does not take a renewal', [['grant-not-stored', here]], 5],
  ['too few members answer', [['no-quorum', null]], 5],
  [
    'it fails, and too few answer',
    [
      ['no-quorum', null],
      ['journal-unusable', here],
    ],
    1,
  ],
  ['only another member is in trouble', [['journal-unusable', there]], 0],
  ['a ticket could not move', [['no-standby-site', null]], 0],
  ['a resource has failed here', [['resource-failed', here]], 5],
  ['a resource has failed at another site', [['resource-failed', there]], 0],
  ['another member does not answer', [['member-silent', there]], 5],
])('%s', (_, found, exit) => {
  const findings = found.map(([state, member]) =>
    reportedFinding(finding(state, member, 'as told')),
  );
  expect(healthOf({ server: here, findings }).exit).toBe(exit);
});
