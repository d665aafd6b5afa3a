// What a cluster takes in another way than it is written is warned of.
import { expect, test } from 'vitest';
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
