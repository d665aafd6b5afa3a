import { expect, test } from 'vitest';
import { missingStopMonitors } from '../../../core/cluster/scheduler/ticket-loss/stop-monitors.ts';
import { OCF } from '../../../core/cluster/transition/operation.ts';
import { inspectionTargets, withFollowers } from '../../../site/cluster/inspection-targets.ts';
import {
  findingsOf,
  withAnswer,
  withInspections,
  withTarget,
  type Inspected,
  type InspectionKind,
} from '../../../site/cluster/inspections.ts';
import { snapshotOf } from '../../../site/embedded/snapshot.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { boot } from '../embedded/host.ts';

/** A stopped web server, in a group behind a resource of type `base`. */
function webBehind(base: string | null, meta = '', policy = 'stop') {
  const primitive = (id: string, type: string, inner = '') =>
    `<primitive id="${id}" class="ocf" provider="heartbeat" type="${type}">${inner}</primitive>`;
  const { state } = boot(
    cibDocument({
      resources: `<group id="g">${base === null ? '' : primitive('base', base)}${primitive('web', 'apache', meta)}</group>`,
      constraints: `<rsc_ticket id="c" ticket="db" rsc="g" loss-policy="${policy}"/>`,
    }),
    {},
  );
  const target = inspectionTargets(snapshotOf(state, 0), 'node')('db').at(-1);
  if (target === undefined) throw new Error('the web server is not inspected');
  return { cib: state.cib, inspected: withTarget(undefined, target, 0) };
}

const answer = (before: Inspected, kind: InspectionKind, returnCode: number) =>
  withAnswer(
    before,
    kind,
    { status: 'done', returnCode, exitReason: 'why' },
    { nowMs: 0, epochMs: 0 },
  );

test.each([
  [null, OCF.success, []],
  [null, OCF.unimplemented, []],
  [null, OCF.notInstalled, ['resource-invalid']],
  ['IPaddr2', OCF.notInstalled, ['resource-invalid']],
  ['IPaddr2', OCF.generic, ['resource-invalid']],
  ['own-script', OCF.generic, ['not-confirmed']],
])('behind %s, a validation that returns %i gives %j', (base, returnCode, expected) => {
  const { inspected } = answer(webBehind(base).inspected, 'validation', returnCode);
  expect(findingsOf(inspected).map(({ code }) => code)).toEqual(expected);
});

test('a failed validation of a resource that the service does not need is only a warning', () => {
  const { inspected } = answer(webBehind(null).inspected, 'validation', OCF.notInstalled);
  const resources = [{ id: 'web', state: 'stopped' as const, reason: '', isOptional: true }];
  const report = { resources, waitingFor: [], obstacles: [], targets: [inspected.target] };
  expect(withInspections(report, new Map([['web', inspected]]))).toMatchObject({
    obstacles: [],
    warnings: [{ code: 'resource-invalid' }],
    resources: [{ wrong: expect.any(String) }],
  });
});

test('an operator can turn validation off, but not the probe', () => {
  const { target } = webBehind(
    null,
    '<meta_attributes id="m"><nvpair id="v" name="validate-at-standby" value="false"/></meta_attributes>',
  ).inspected;
  expect(target).toMatchObject({ validation: null, probe: { action: 'monitor' } });
});

test.each([
  [OCF.notRunning, [false, false]],
  [OCF.notInstalled, [false, false]],
  [OCF.success, [true, true]],
  [OCF.promoted, [true, true]],
  [OCF.generic, [true, false]],
])('two probes that return %i make the cluster act: %j', (returnCode, expected) => {
  const first = answer(webBehind(null).inspected, 'probe', returnCode);
  expect([first.mustAct, answer(first.inspected, 'probe', returnCode).mustAct]).toEqual(expected);
});

test.each([
  ['IPaddr2', ['base', 'web']],
  ['Filesystem', ['base']],
])('behind %s, Pacemaker should watch %j while they are stopped', (base, expected) => {
  expect(missingStopMonitors(webBehind(base).cib, ['db']).map(({ resource }) => resource)).toEqual(
    expected,
  );
});

test.each([
  ['90s', '90s'],
  ['10s', undefined],
])('if the monitor may take %s, the one with role=Stopped gets the timeout %s', (given, wanted) => {
  const monitor = `<operations><op id="m" name="monitor" interval="60s" timeout="${given}"/></operations>`;
  const [{ options }] = missingStopMonitors(webBehind(null, monitor).cib, ['db']);
  expect(options.get('timeout')).toBe(wanted);
});

test('if a file system is found mounted, the service on it is probed first', () => {
  expect(withFollowers({ ...webBehind('Filesystem').inspected.target, resource: 'base' })).toEqual([
    'web',
    'base',
  ]);
});

test.each([
  ['freeze', {}, OCF.success, { mustAct: true, inspected: { foundEpochMs: 0 } }],
  ['stop', { mayFence: true }, OCF.generic, { mustAct: false }],
  ['stop', { role: 'started' }, OCF.notRunning, { mustAct: true }],
  ['stop', { role: 'started', isOnlyPromoted: true }, OCF.success, { mustAct: false }],
  [
    'stop',
    { role: 'started', isOnlyPromoted: true },
    OCF.promoted,
    { mustAct: true, inspected: { foundEpochMs: 0 } },
  ],
])('with loss-policy %s and %j, a probe returns %i', (policy, target, returnCode, expected) => {
  const { inspected } = webBehind(null, '', policy);
  expect(
    answer({ ...inspected, target: { ...inspected.target, ...target } }, 'probe', returnCode),
  ).toMatchObject(expected);
});
