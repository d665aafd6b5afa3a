import { expect, test } from 'vitest';
import { ok } from '../../../core/base/problem.ts';
import { closedApiPortText } from '../../../core/operations/closed-api-port.ts';

test('the missing firewall rule names the port that this host really dials', async () => {
  const member = { peer: async () => ok({ kind: 'remote', port: 19930 }) };
  expect(await closedApiPortText(member, 'lyon')).toContain('allow incoming TCP port 19930');
});
