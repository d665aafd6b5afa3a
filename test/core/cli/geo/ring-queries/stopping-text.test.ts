import { expect, test } from 'vitest';
import { stoppingText } from '../../../../../core/cli/geo/ring-queries/stopping-text.ts';
import type { ShownResource } from '../../../../../core/cluster/scheduler/shown-resources.ts';

const resource = (id: string, state: ShownResource['state'], ticket?: string): ShownResource => ({
  id,
  state,
  agent: 'ocf:test:Dummy',
  group: null,
  node: null,
  reason: '',
  instances: [],
  nodes: state === 'stopped' ? [] : ['alpha'],
  tickets: ticket === undefined ? [] : [ticket],
});

test.each([
  ['nothing runs', [resource('web', 'stopped', 't')], null],
  ['a resource without a ticket', [resource('log', 'started')], 'log stops now'],
  [
    'resources of a ticket',
    [resource('ip', 'started', 't'), resource('db', 'promoted', 't')],
    'ip, db stop now, within 40 s; to run them at another site: geo move t',
  ],
])('%s', (_, resources, text) => {
  expect(stoppingText({ resources, longestStops: { t: 40_000 } }, () => true)).toBe(text);
});
