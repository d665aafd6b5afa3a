/** Commits wait for others of their moment, and nothing is lost or late by that. */
import { expect, test } from 'vitest';
import { virtualSite } from './virtual-site.ts';

/** Holds a and b; alarms are slow, so that it shows what waits for one. */
function holding(): ReturnType<typeof virtualSite> {
  const site = virtualSite();
  site.commit(site.change('a'), site.change('b'));
  site.pass(1000);
  site.alarmMs = 100;
  site.calls.length = 0;
  return site;
}

const writes = ({ calls }: { readonly calls: readonly string[] }): number =>
  calls.filter((call) => call.includes('--modify')).length;

test('renewals that arrive one after the other are one write', () => {
  const site = holding();
  site.commit(site.change('a'));
  site.pass(50);
  site.commit(site.change('b'));
  site.pass(1000);
  expect(writes(site)).toBe(1);
  expect(Object.fromEntries(site.outcomes)).toEqual({ a: null, b: null });
});

test('revokes of one moment are one write, which waits for no alarm', () => {
  const site = holding();
  site.commit(site.change('a', false));
  site.commit(site.change('b', false));
  site.pass(1);
  expect(writes(site)).toBe(1);
});

test('a revoke just before the end still cancels a grant that is being written', () => {
  const site = holding();
  site.commit(site.change('c'));
  site.pass(1);
  site.commit(site.change('c', false));
  site.driver.close();
  const written = [...site.driver.state().underWay.values()].flatMap((task) =>
    task.kind === 'write' ? task.writes.map(({ change }) => change.granted) : [],
  );
  expect(written).toEqual([false]);
});
