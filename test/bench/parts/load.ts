// What a ring costs its hosts and how long its operators wait, with 1, 100 and 1,000 tickets that site 1 holds. One ring runs
// after the other: with 1,000 tickets, the programs that Debian's booth starts need more than one processor.
import { setTimeout as sleep } from 'node:timers/promises';
import { addressOf, type BoothRing } from '../../lab/booth-ring.ts';
import { daemonLine, type ProgramKind } from '../../lab/members.ts';
import { compareMedians, type Measure } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';
import { unmetRequirements } from '../../support/machine.ts';
import { runProbe } from '../probe.ts';
import { readProcessUsage } from '../process-usage.ts';
import {
  availableKinds,
  missingReference,
  startBenchRing,
  stockBooth,
  type BenchRingPlan,
} from '../ring.ts';

const RENEWAL_SECONDS = 10;
/** Processor time and memory are measured when each ticket has been renewed twice. */
const SETTLING_MS = 2000 * RENEWAL_SECONDS + 1000;
const timings = {
  expireSeconds: 30,
  renewalSeconds: RENEWAL_SECONDS,
  timeoutSeconds: 2,
  retries: 3,
};
const PROBE_LIMIT_MS = 200_000;
/** A site that starts without a journal first revokes each ticket in its cluster, and grants wait for that. */
const GRANT_ALL_LIMIT_MS = 500_000;

export const loadPart: Part = {
  name: 'load',
  title: 'Rings of two sites and an arbitrator; site 1 renews each ticket every 10 s',
  needs: ['linux', 'root', 'namespaces', 'geobooth-build'],
  limitSecs: { full: 1900, quick: 450 },
  run: async (context) => {
    const loads = [
      instant(1),
      instant(100),
      ...(context.isQuick ? [] : [instant(1000), ...pacemakerLoads()]),
    ];
    for (const load of loads) await compareRings(context, load);
  },
};

const rows = [
  ['grant', 'grant -w', 'ms'],
  ['revoke', 'revoke, until site 2 knows', 'ms'],
  ['start', 'daemon of site 1, from start to first answer', 'ms'],
  ['held', 'held in the end', 'tickets'],
  ['site1Cpu', 'processor at site 1', 's/min'],
  ['site1Programs', '  programs that it runs', 's/min'],
  ['site1Memory', 'memory at site 1', 'MiB'],
  ['arbitratorMemory', 'memory at the arbitrator', 'MiB'],
] as const;

interface Load extends Pick<BenchRingPlan, 'cluster'> {
  readonly count: number;
}

const instant = (count: number): Load => ({ count, cluster: 'instant' });
const pacemakerLoads = (): readonly Load[] =>
  unmetRequirements(['pacemaker']).length === 0 ? [{ count: 100, cluster: 'pacemaker' }] : [];

async function compareRings(context: PartContext, load: Load): Promise<void> {
  const { count, cluster } = load;
  const tickets = `${String(count)} ${count === 1 ? 'ticket' : 'tickets'}`;
  const name = cluster === 'pacemaker' ? `${tickets} in Pacemaker` : tickets;
  const measured = new Map<ProgramKind, Measured>();
  for (const kind of availableKinds())
    measured.set(kind, await measureRing(context, { kind, ...load }));
  const [ours, theirs] = [measured.get('geobooth'), measured.get('c')];
  const refusals = [...measured.values()].flatMap(({ refusal }) => refusal ?? []);
  context.report(
    ...rows.map(([row, what, unit]): Measure => {
      const measure = compareMedians({
        what: `${name}: ${what}`,
        unit,
        geobooth: ours?.samples[row] ?? [],
        reference: { what: stockBooth, samples: theirs?.samples[row] ?? [] },
      });
      const notes = [missingReference(), ...(row === 'held' ? refusals : [])];
      return { ...measure, note: notes.filter((note) => note !== '').join('; ') };
    }),
  );
}

type Samples = Readonly<Partial<Record<(typeof rows)[number][0], readonly number[]>>>;

interface Measured {
  readonly samples: Samples;
  /** Why not all tickets could be granted; null: they were. */
  readonly refusal: string | null;
}

async function measureRing(
  context: PartContext,
  { kind, count, cluster }: Load & Pick<BenchRingPlan, 'kind'>,
): Promise<Measured> {
  const ring = await startBenchRing(context, { kind, ticketCount: count, timings, cluster });
  const site1 = ring.lab.host('site1');
  const { tickets } = ring;
  const [ticket = ''] = tickets;
  const cycles = { kind: 'cycles', address, other: addressOf.site2, ticket } as const;
  const rounds = context.isQuick ? 5 : 15;
  const changes = await runProbe(site1, { ...cycles, rounds }, PROBE_LIMIT_MS);
  const grants = { kind: 'grant-all', address, tickets, atOnce: 8 } as const;
  const refusal = await runProbe(site1, grants, GRANT_ALL_LIMIT_MS).then(
    () => null,
    (thrown: unknown) => `${kind === 'c' ? stockBooth : kind}: ${String(thrown)}`,
  );
  const usage = await measureUsage(ring, context.isQuick ? 20 : 60);
  const held = await runProbe(site1, { kind: 'held', address }, PROBE_LIMIT_MS);
  const start = await measureStart(ring, count < 1000 ? 5 : 1);
  return { samples: { ...changes, ...usage, ...held, ...start }, refusal };
}

const address = addressOf.site1;

/** Memory is the highest of one reading a second, as it rises and falls with the collections of garbage. */
async function measureUsage(ring: BoothRing, seconds: number): Promise<Samples> {
  const read = (name: 'site1' | 'arbitrator') => readProcessUsage(ring.member(name).process.pid);
  await sleep(SETTLING_MS);
  const before = read('site1');
  let [siteMib, arbitratorMib] = [0, 0];
  for (let second = 0; second < seconds; second += 1) {
    await sleep(1000);
    siteMib = Math.max(siteMib, read('site1').residentMib);
    arbitratorMib = Math.max(arbitratorMib, read('arbitrator').residentMib);
  }
  const after = read('site1');
  const perMinute = 60 / seconds;
  return {
    site1Cpu: [(after.ownCpuSecs - before.ownCpuSecs) * perMinute],
    site1Programs: [(after.childrenCpuSecs - before.childrenCpuSecs) * perMinute],
    site1Memory: [siteMib],
    arbitratorMemory: [arbitratorMib],
  };
}

/** Ends the ring. */
async function measureStart(ring: BoothRing, rounds: number): Promise<Samples> {
  await ring.member('site1').process.kill();
  const daemon = daemonLine(ring.planOf('site1', ring.member('site1').kind));
  const plan = { kind: 'starts', address, daemon, rounds } as const;
  const start = await runProbe(ring.lab.host('site1'), plan, PROBE_LIMIT_MS);
  await Promise.all([
    ring.member('site2').process.kill(),
    ring.member('arbitrator').process.kill(),
  ]);
  return start;
}
