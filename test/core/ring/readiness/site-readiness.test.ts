import { expect, test } from 'vitest';
import { isReady, readinessFor } from '../../../../core/ring/readiness/site-readiness.ts';

const purposes = ['failover', 'move', 'drill', 'failback', 'move-on-failure'] as const;

test.each<[string, string[], string[], readonly string[]]>([
  ['nothing wrong', [], ['web'], purposes],
  ['a failed validation', ['resource-invalid'], ['web'], []],
  ['an obstacle of a later release', ['invented-later'], ['web'], []],
  ['no place in failover-sites', ['takeover-excluded'], ['web'], ['move', 'drill']],
  ['an unmet prerequisite for operators', ['prerequisite-manual'], ['web'], ['failover']],
  ['only a part of the service', [], ['web', 'address'], ['move']],
])('the purposes for which a site with %s is ready', (_, codes, model, expected) => {
  const ticket = {
    ticket: 'db',
    isHeldHere: false,
    waitingFor: [],
    resources: [{ id: 'web', state: 'stopped' as const, reason: '' }],
    obstacles: codes.map((code) => ({ code, message: code })),
  };
  const candidate = {
    address: '192.0.2.12',
    site: { kind: 'report' as const, ticket },
    copy: undefined,
    hasService: true,
    models: [model],
  };
  expect(purposes.filter((one) => isReady(readinessFor(one, candidate)))).toEqual(expected);
});
