import { expect, test } from 'vitest';
import { effectText, failureText } from '../../../../core/cluster/cib/failed-operation.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { cibWith } from '../../apply/described.ts';

const [web] = readCib(
  cibWith(`<primitive id="web" class="ocf" provider="heartbeat" type="nginx"><operations>
    <op id="a" name="monitor" interval="10s"/>
    <op id="b" name="monitor" interval="30s"><instance_attributes id="c">
      <nvpair id="d" name="OCF_CHECK_LEVEL" value="10"/></instance_attributes></op>
  </operations></primitive>`),
).cib.resources;

test.each([
  [10_000, 'monitor interval=10s'],
  [30_000, 'monitor interval=30s OCF_CHECK_LEVEL=10'],
  [1500, 'monitor interval=1500ms'],
])('a failure names the monitor of %i ms', (intervalMs, name) => {
  const failed = { operation: 'monitor', intervalMs, status: 0, returnCode: 1, exitReason: 'why' };
  expect(effectText(failed, web)).toBe(`failed its ${name} (why)`);
  expect(failureText(failed, 'alpha', web)).toBe(`its ${name} on alpha failed: why`);
});
