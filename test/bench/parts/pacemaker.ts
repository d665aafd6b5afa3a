// A site that held hundreds of tickets dies, and another one takes them all over into a real Pacemaker cluster. Beside
// it, in the same cluster while it holds nothing yet: some more as booth stores them, one crm_ticket after the other.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import type { Member } from '../../lab/members.ts';
import { addressOf, type BoothRing } from '../../lab/booth-ring.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { quantile } from '../measure.ts';
import type { Part } from '../part.ts';
import { runProbe } from '../probe.ts';
import { startBenchRing } from '../ring.ts';

const timings = { expireSeconds: 60, renewalSeconds: 15, timeoutSeconds: 2, retries: 3 };
const LIMIT_MS = 180_000;
/** Hundreds would take minutes. No ring knows these. */
const oneByOne = Array.from({ length: 20 }, (_, index) => `alone-${String(index)}`);

export const pacemakerPart: Part = {
  name: 'pacemaker',
  title: 'The holder of many tickets is killed, the other site has Pacemaker',
  needs: ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'],
  limitSecs: { full: 600, quick: 240 },
  run: async (context) => {
    const ticketCount = context.isQuick ? 100 : 500;
    const plan = { kind: 'geobooth', ticketCount, timings, cluster: 'pacemaker' } as const;
    const ring = await startBenchRing(context, plan);
    const { tickets } = ring;
    const address = addressOf.site1;
    const site = ring.lab.host('site2');
    await tieToAll(site, [...tickets, ...oneByOne]);
    const value = (await oneByOneMs(site, oneByOne)) / oneByOne.length;
    await runProbe(
      ring.lab.host('site1'),
      { kind: 'grant-all', address, tickets, atOnce: 20 },
      LIMIT_MS,
    );
    await killWithAllLeases(ring.member('site1'));
    const spans = await takeOverMs(ring);
    const slowestMs = quantile(spans, 1);
    const [unit, note] = ['ms', ''] as const;
    // A failover that has not settled shows within a lease.
    await sleep(timings.expireSeconds * 1000);
    context.report({
      what: 'tickets that were lost again within a lease',
      unit: 'tickets',
      geobooth:
        ring
          .member('site2')
          .log()
          .match(/"event":"lease-lost"/g)?.length ?? 0,
      reference: null,
      samples: ticketCount,
      note,
    });
    context.report({
      what: `${String(ticketCount)} tickets, from election to cluster, the slowest`,
      unit,
      geobooth: slowestMs,
      reference: null,
      samples: ticketCount,
      note,
    });
    context.report({
      what: 'for each ticket',
      unit,
      geobooth: slowestMs / ticketCount,
      samples: oneByOne.length,
      note,
      reference: { what: 'one crm_ticket after the other, as booth', value },
    });
  },
};

/** Each ticket has something tied to it, so that each lease is to be ended by the cluster. */
async function tieToAll(site: Host, tickets: readonly string[]): Promise<void> {
  const ties = tickets.map(
    (ticket, index) => `<rsc_ticket id="tie-${String(index)}" ticket="${ticket}" rsc="web"/>`,
  );
  const input = `<configuration><resources>
<primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>
<constraints>${ties.join('')}</constraints></configuration>`;
  await site.say('cibadmin --modify --xml-pipe', input);
}

/**
 * A holder that is stopped until every renewal is due makes all of them at once when it goes on, so that all its leases
 * also end at once.
 */
async function killWithAllLeases({ process }: Member): Promise<void> {
  process.signal('SIGSTOP');
  await sleep((timings.renewalSeconds + 1) * 1000);
  process.signal('SIGCONT');
  await sleep((timings.renewalSeconds - 1) * 1000);
  await process.kill();
}

const storedTickets = async (site: Host): Promise<string> =>
  (await site.exec('cibadmin', ['--query', '--xpath', '//tickets'])).stdout;

/** For each ticket, from its election to the cluster's word that it is granted. */
async function takeOverMs(ring: BoothRing): Promise<readonly number[]> {
  const storedAt = new Map<string, number>();
  await waitUntil(
    'all tickets to be granted in the cluster',
    async () => {
      const stored = await storedTickets(ring.lab.host('site2'));
      for (const [state, ticket = ''] of stored.matchAll(/<ticket_state id="([^"]+)"[^>]*>/g)) {
        const isNew = !storedAt.has(ticket) && !oneByOne.includes(ticket);
        if (isNew && state.includes(' granted="true"')) storedAt.set(ticket, Date.now());
      }
      return storedAt.size === ring.tickets.length;
    },
    { timeoutMs: LIMIT_MS, everyMs: 200 },
  );
  const log = ring.member('site2').log();
  const elections = log.matchAll(
    /"time":"([^"]+)".*"ticket":"([^"]+)","state":"leader","before":"candidate"/g,
  );
  const electedAt = new Map([...elections].map(([, time = '', ticket = '']) => [ticket, time]));
  return [...storedAt].map(([ticket, atMs]) => {
    const time = electedAt.get(ticket);
    if (time === undefined) throw new Error(`the log of site2 has no election of ${ticket}`);
    return atMs - Date.parse(time);
  });
}

const loop = `for ticket; do
  crm_ticket -t "$ticket" -g --force -S owner --attr-value=1 -S expires --attr-value=1 -S term --attr-value=9 -S booth-cfg-name --attr-value=booth
done`;

async function oneByOneMs(site: Host, tickets: readonly string[]): Promise<number> {
  const { code, stderr, elapsedMs } = await site.exec('bash', ['-c', loop, 'bash', ...tickets], {
    timeoutMs: LIMIT_MS,
  });
  if (code !== 0) throw new Error(stderr);
  return elapsedMs;
}
