// What a calm site costs its host when its Pacemaker cluster has many resources. Other members ask it every 10 s what runs.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Host } from '../../lab/host.ts';
import { addressOf } from '../../lab/booth-ring.ts';
import type { Part } from '../part.ts';
import { runProbe } from '../probe.ts';
import { readProcessUsage } from '../process-usage.ts';
import { startBenchRing } from '../ring.ts';

/** The defaults of booth.conf. */
const timings = { expireSeconds: 600, timeoutSeconds: 5, retries: 10 };
const LIMIT_MS = 120_000;
/** Longer than the daemon needs to notice new resources, and to write their lease rules. */
const SETTLING_MS = 15_000;
const MINUTE_MS = 60_000;

export const resourcesPart: Part = {
  name: 'resources',
  title: 'The holder of one ticket, with the default times, while nothing changes in Pacemaker',
  needs: ['linux', 'root', 'namespaces', 'pacemaker', 'geobooth-build'],
  limitSecs: { full: 600, quick: 150 },
  run: async (context) => {
    const plan = { kind: 'geobooth', ticketCount: 1, timings, cluster: 'pacemaker' } as const;
    const ring = await startBenchRing(context, plan);
    const { tickets } = ring;
    const site = ring.lab.host('site1');
    const address = addressOf.site1;
    await runProbe(site, { kind: 'grant-all', address, tickets, atOnce: 1 }, LIMIT_MS);
    const cpuSecs = (): number => {
      const { ownCpuSecs, childrenCpuSecs } = readProcessUsage(ring.member('site1').process.pid);
      return ownCpuSecs + childrenCpuSecs;
    };
    for (const count of context.isQuick ? [100] : [10, 100, 500]) {
      await runResources(site, count, tickets[0] ?? '');
      await sleep(SETTLING_MS);
      const before = cpuSecs();
      await sleep(MINUTE_MS);
      context.report({
        what: `${String(count)} resources: processor, with the programs it runs`,
        unit: 's/min',
        geobooth: cpuSecs() - before,
        reference: null,
        samples: 1,
        note: '',
      });
    }
  },
};

/** Resolves when so many resources run under the ticket. */
async function runResources(site: Host, count: number, ticket: string): Promise<void> {
  const ids = Array.from({ length: count }, (_, index) => `r${String(index)}`);
  const resources = ids.map(
    (id) => `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"/>`,
  );
  const ties = ids.map(
    (id) => `<rsc_ticket id="tie-${id}" ticket="${ticket}" rsc="${id}" loss-policy="stop"/>`,
  );
  const input = `<configuration><resources>${resources.join('')}</resources>
<constraints>${ties.join('')}</constraints></configuration>`;
  await site.say('cibadmin --modify --xml-pipe && crm_resource --wait', input);
}
