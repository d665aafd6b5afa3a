// When the cluster tells the ring that a move may pass the ticket on (R25).
import { expect, it } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import { moveStandby } from '../../../core/ring/wire/extended-requests.ts';
import { cibDocument } from '../../core/cluster/cib/cib-text.ts';
import { type Host, boot, commit, finish, give } from './host.ts';

function holding(lossPolicy = 'stop'): Host {
  const site = cibDocument({
    resources: '<primitive id="db" class="ocf" provider="geobooth" type="dummy"/>',
    constraints: `<rsc_ticket id="tie" ticket="T" rsc="db" loss-policy="${lossPolicy}"/>`,
  });
  const host = boot(site, { hanging: ['stop db'] });
  give(host, { kind: 'watch', tickets: ['T'] });
  commit(host, 'T', true, { leaseUntil: after(host.now, 60_000) });
  return host;
}

const standBy = (host: Host, value: string) =>
  give(host, { kind: 'attribute', request: 900, ticket: 'T', name: 'standby', value });

const hasStopped = ({ changes }: Host) =>
  changes.findLast((one) => one.kind === 'stops')?.stops.hasStoppedForMove === true;

it.each(['stop', 'freeze'])('with loss-policy=%s, only while nothing runs', (lossPolicy) => {
  const host = holding(lossPolicy);
  standBy(host, moveStandby.begin);
  expect(hasStopped(host)).toBe(false);
  finish(host, 'stop db');
  expect(hasStopped(host)).toBe(true);
  standBy(host, moveStandby.end);
  expect(hasStopped(host)).toBe(false);
});

it('not in the standby of an operator', () => {
  const host = holding();
  give(host, { kind: 'ticket-standby', ticket: 'T', isStandby: true });
  finish(host, 'stop db');
  expect(hasStopped(host)).toBe(false);
});
