import { expect, test } from 'vitest';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { element, writeXml } from '../../../core/cluster/xml/element.ts';
import {
  isDatedSo,
  leaseDate,
  missingReferences,
  readLeases,
} from '../../../site/pacemaker/node-lease.ts';

const END = Date.UTC(2026, 11, 18, 10, 20, 30, 900);
const dated = (id: string): string =>
  `<date_expression id="${id}-until-end" operation="lt" end="2026-12-18T10:20:30Z"/>`;
function answer(...parts: readonly string[]) {
  const stdout =
    parts.length === 1 ? parts.join('') : `<xpath-query>${parts.join('')}</xpath-query>`;
  const read = readLeases({ code: 0, stdout, detail: '' });
  if (!read.ok) throw new Error(read.error.message);
  return read.value;
}

test('the date is a whole second, and not after the end', () => {
  const text = writeXml(leaseDate('a/b', END));
  expect(text).toContain('operation="lt" end="2026-12-18T10:20:30Z"');
  expect(text).toContain('name="geobooth-lease-a_2Fb" value="held"');
});

test('each ticket has its own date, whatever the names', () => {
  const leases = answer(dated('geobooth-lease-T'), dated('geobooth-lease-T-until'));
  expect(isDatedSo(leases, 'T', END)).toBe(true);
  expect(isDatedSo(leases, 'T-until', END)).toBe(true);
  expect([-2000, 2000].map((ms) => isDatedSo(leases, 'T', END + ms))).toEqual([false, false]);
  expect(isDatedSo(leases, 'U', END)).toBe(false);
});

test('nodes refer to the dates of all tickets, once', () => {
  const reference = '<instance_attributes id="x" id-ref="geobooth-lease-T-until"/>';
  const { nodes } = answer('<node_state id="2" uname="n2"/>', reference, '<node_state id="3"/>');
  const text = missingReferences(nodes, ['T', 'U']).map(writeXml).join('');
  expect(text.match(/id-ref="[^"]*"/g)).toEqual([
    'id-ref="geobooth-lease-U-until"',
    'id-ref="geobooth-lease-T-until"',
    'id-ref="geobooth-lease-U-until"',
  ]);
  expect(missingReferences(nodes.slice(0, 1), ['T'])).toEqual([]);
});

test('a lone node comes as it is', () => {
  expect(answer('<node_state id="1" uname="n1"/>')).toMatchObject({ nodes: [{ id: '1' }] });
});

test('whoever reads the CIB finds the attribute at each node, until the date', () => {
  const { nodes } = answer('<node_state id="2" uname="n2"/>', '<node_state id="3" uname="n3"/>');
  const status = [...missingReferences(nodes, ['T']), leaseDate('T', END)];
  const cib = element('cib', {}, [element('status', {}, status)]);
  const found = [END - 2000, END + 2000].map((epochMs) => {
    const read = readCib(cib, { nowEpochS: epochMs / 1000 });
    return read.cib.nodeStates.map(({ attributes }) => attributes.get('geobooth-lease-T'));
  });
  expect(found).toEqual([
    ['held', 'held'],
    [undefined, undefined],
  ]);
});
