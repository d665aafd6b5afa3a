/** Resources whose operations lack a timeout of their own. The oracle test checks these values with `crm_simulate`. */
const op = (name: string, interval: string, more = '', inside = ''): string =>
  `<op id="${name}-${interval}" name="${name}" interval="${interval}" ${more}>${inside}</op>`;
const timeoutIn = (id: string, value: string): string =>
  `<meta_attributes id="${id}"><nvpair id="${id}-timeout" name="timeout" value="${value}"/></meta_attributes>`;
const dummy = (...operations: string[]): string =>
  `<primitive id="a" class="ocf" provider="pacemaker" type="Dummy"><operations>${operations.join('')}</operations></primitive>`;
const monitor = op('monitor', '60s', 'timeout="200s"');
const device = `<primitive id="a" class="stonith" type="fence_dummy">
  <instance_attributes id="i"><nvpair id="i-1" name="pcmk_monitor_timeout" value="77s"/></instance_attributes>
  <operations>${monitor}${op('start', '0s', 'timeout="5s"')}</operations></primitive>`;

export const defaultTimeout = `<op_defaults>${timeoutIn('defaults', '33s')}</op_defaults>`;

/** The title, the resource, and the seconds for its probe and its start with `defaultTimeout`. */
export const timeoutCases: readonly (readonly [string, string, number, number])[] = [
  ['no monitor', dummy(op('stop', '0s', 'timeout="9s"')), 33, 33],
  ['one monitor', dummy(monitor), 200, 33],
  ['a more frequent monitor', dummy(monitor, op('monitor', '10s', 'timeout="7s"')), 7, 33],
  ['a more frequent monitor without a timeout', dummy(monitor, op('monitor', '10s')), 33, 33],
  [
    'a disabled monitor',
    dummy(monitor, op('monitor', '10s', 'timeout="7s" enabled="false"')),
    200,
    33,
  ],
  [
    'a monitor for the stopped role',
    dummy(monitor, op('monitor', '11s', 'timeout="8s" role="Stopped"')),
    8,
    33,
  ],
  [
    'a monitor with a timeout in meta attributes',
    dummy(op('monitor', '10s', '', timeoutIn('m', '7s'))),
    33,
    33,
  ],
  ['a probe with a timeout', dummy(monitor, op('monitor', '0s', 'timeout="5s"')), 5, 33],
  [
    'a probe with a timeout in meta attributes',
    dummy(monitor, op('monitor', '0s', '', timeoutIn('m', '6s'))),
    6,
    33,
  ],
  ['a probe without a timeout', dummy(monitor, op('monitor', '0s', 'on-fail="block"')), 200, 33],
  ['a start without a timeout', dummy(monitor, op('start', '0s', 'on-fail="block"')), 200, 33],
  ['a disabled start', dummy(op('start', '0s', 'timeout="4s" enabled="false"')), 33, 4],
  ['a fence device', device, 77, 77],
];
