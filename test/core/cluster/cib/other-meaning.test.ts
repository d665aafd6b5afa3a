// What a cluster takes in another way than it is written is warned of.
import { expect, test } from 'vitest';
import { leftOut } from '../../../../core/cluster/scheduler/explain/not-considered.ts';
import { lines, read } from './cib-text.ts';

const property = (name: string, value: string) => ({
  options: `<nvpair id="p" name="${name}" value="${value}"/>`,
});
const operation = (name: string, onFail: string) => ({
  resources: `<primitive id="a" class="systemd" type="x"><operations><op id="o" name="${name}" interval="0" on-fail="${onFail}"/></operations></primitive>`,
});
const unused = {
  resources: `<template id="t" class="systemd" type="x"/>`,
  constraints:
    '<rsc_order id="c"><resource_set id="s"><resource_ref id="t"/></resource_set></rsc_order>',
};

const bundled = {
  resources: `<bundle id="box"><podman image="i"/><network control-port="3121"/><primitive id="db" class="systemd" type="x"/></bundle>`,
  constraints: '<rsc_ticket id="c" rsc="db" ticket="t"/>',
};

test('a ticket constraint on the resource in a bundle protects nothing', () => {
  expect(lines(read(bundled).problems)).toContainEqual(
    expect.stringContaining('Pacemaker ignores the constraint, and runs "db" without the ticket'),
  );
});

test.each([
  [
    property('cluster-delay', '2.5m'),
    'cib-bad-value: nvpair "p": cluster-delay "2.5m" is invalid, expected a time such as 30, 90s, 5min or 2h; the cluster uses 120s',
  ],
  [
    property('batch-limit', 'many'),
    'cib-bad-value: nvpair "p": batch-limit "many" is invalid, expected a whole number, INFINITY or -INFINITY; the cluster uses 0',
  ],
  [
    property('no-quorum-policy', 'suicide'),
    'cib-fence-without-fencing: no-quorum-policy "suicide" acts as "stop", because fencing is disabled',
  ],
  [
    operation('monitor', 'fence'),
    'cib-fence-without-fencing: op "o": on-fail "fence" acts as "stop", because fencing is disabled',
  ],
  [operation('stop', 'stop'), 'cib-bad-value: op "o": on-fail "stop" is ignored for a stop'],
  [unused, 'cib-unknown-reference: rsc_order "c" names "t", which contains no resource'],
])('a warning: %j', (parts, message) => {
  expect(lines(read(parts).problems)).toEqual([`warning ${message}`]);
});

test.each([
  ['no-quorum-policy', 'Stop'],
  ['stonith-watchdog-timeout', '-1'],
])('no warning, as the cluster takes it: %s=%s', (name, value) => {
  expect(read(property(name, value)).problems).toEqual([]);
});

const unit = (id: string): string => `<primitive id="${id}" class="systemd" type="x"/>`;
const box = (engine: string, network: string): string =>
  `<bundle id="box"><podman image="i" ${engine}/>${network}${unit('db')}</bundle>`;
const avoiding = (pattern: string) => ({
  resources: unit('web7') + unit('webd'),
  constraints: `<rsc_location id="l" rsc-pattern="${pattern}" node="alpha" score="-1"/>`,
});

test.each([
  [
    'may ignore the constraint, and run "db" without the ticket',
    { ...bundled, resources: `<clone id="all">${unit('db')}</clone>` },
  ],
  [
    'has no score',
    {
      resources: unit('a') + unit('b'),
      constraints: '<rsc_colocation id="c" rsc="a" with-rsc="b"/>',
    },
  ],
  [
    'because it has role=Started',
    {
      resources: unit('a'),
      constraints:
        '<rsc_location id="l" rsc="a"><rule id="r" role="Started" score="1"><expression id="e" attribute="x" operation="defined"/></rule></rsc_location>',
    },
  ],
  [
    'put the role into its rule',
    {
      resources: unit('a'),
      constraints:
        '<rsc_location id="l" rsc="a" role="Master"><rule id="r" score="1"><expression id="e" attribute="x" operation="defined"/></rule></rsc_location>',
    },
  ],
  ['as the letter d', avoiding('web\\d')],
  ['needs ip-range-start or control-port', { resources: box('', '') }],
  [
    'runs one replica on a host',
    { resources: box('replicas-per-host="2"', '<network control-port="1"/>') },
  ],
  ['needs a plain IPv4 address', { resources: box('', '<network ip-range-start="10.0.0.0/8"/>') }],
])('a warning: %s', (told, parts) => {
  expect(lines(read(parts).problems)).toContainEqual(expect.stringContaining(told));
});

test('a pattern has the classes of POSIX', () => {
  expect(read(avoiding('^web[[:digit:]]$')).cib.locations).toMatchObject([{ resources: ['web7'] }]);
});

test.each([
  ['a clone cannot be a guest node', (vm: string) => `<clone id="c">${vm}</clone>`, 'guest'],
  ['that name is taken', (vm: string) => vm, 'vm'],
])('a plan says of remote-node: %s', (told, around, name) => {
  const vm = `<primitive id="vm" class="systemd" type="x"><meta_attributes id="m"><nvpair id="n" name="remote-node" value="${name}"/></meta_attributes></primitive>`;
  expect(leftOut(read({ resources: around(vm) }).cib)).toEqual([expect.stringContaining(told)]);
});
