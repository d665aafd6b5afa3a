import { expect, test } from 'vitest';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { forOneHost } from '../../../../core/cluster/scheduler/host-cib.ts';
import { longestStops } from '../../../../core/cluster/scheduler/ticket-loss/longest-stop.ts';
import { cibDocument } from '../cib/cib-text.ts';

const unique = { 'globally-unique': 'true', 'clone-node-max': '2', 'clone-max': '6' };

test.each([
  [{}, 10, 10],
  [{ ordered: 'true' }, 30, 10],
  [{ ordered: 'true', 'clone-max': '2' }, 20, 10],
  [{ ordered: 'true', ...unique }, 60, 20],
])(
  'a clone with %j stops within %i s on two nodes and a remote one, %i s on one host',
  (meta, onThree, onOne) => {
    const pairs = Object.entries(meta).map(
      ([name, value]) => `<nvpair id="${name}" name="${name}" value="${value}"/>`,
    );
    const { cib } = readCib(
      cibDocument({
        nodes: ['1', '2'].map((id) => `<node id="${id}" uname="n${id}"/>`).join(''),
        resources: `<primitive id="far" class="ocf" provider="pacemaker" type="remote"/><clone id="all"><meta_attributes id="m">${pairs.join('')}</meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Dummy">
        <operations><op id="o" name="stop" interval="0" timeout="10s"/></operations></primitive></clone>`,
        constraints: '<rsc_ticket id="c" rsc="all" ticket="t" loss-policy="stop"/>',
      }),
    );
    const seconds = [cib, forOneHost(cib)].map((one) => (longestStops(one)['t'] ?? 0) / 1000);
    expect(seconds).toEqual([onThree, onOne]);
  },
);
