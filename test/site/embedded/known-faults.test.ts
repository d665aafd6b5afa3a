/** Faults of docs/known-faults.md. Each test states the correct result, and is expected to fail until its fault is fixed. */
import { expect, test } from 'vitest';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { boot, give, pass } from './host.ts';

/** The site lacks the ticket of its resource. */
const standbyWith = (operations: string) =>
  cibDocument({
    resources: `<primitive id="web" class="ocf" provider="geobooth" type="dummy"><operations>${operations}</operations></primitive>`,
    constraints: '<rsc_ticket id="c" ticket="T" rsc="web" loss-policy="stop"/>',
  });

/** Returns the actions that follow at once when a service that runs becomes a resource. */
function adopt(before) {
  const host = boot(before);
  give(host, { kind: 'configuration', foreign: cibDocument({}) });
  host.running.add('web');
  give(host, { kind: 'configuration', foreign: standbyWith('') });
  return host.calls;
}

test('a new resource that runs without its ticket is stopped at once', () => {
  expect(adopt(cibDocument({}))).toEqual(['stop web']);
});

test.fails('the same holds if it has the name of a deleted resource', () => {
  expect(adopt(standbyWith(''))).toEqual(['stop web']);
});

test.fails('a monitor with role=Stopped succeeds while its resource is stopped', () => {
  const monitor = '<op id="m" name="monitor" interval="3s" role="Stopped"/>';
  // The stop hangs, because the site would otherwise repeat it forever.
  const host = boot(standbyWith(monitor), { hanging: ['stop web'] });
  pass(host, 10_000);
  expect(host.calls).toEqual([]);
});
