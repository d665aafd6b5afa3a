import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

// Node reads these at each start, a third of its processor time, and tests start thousands. None asks a host outside.
delete process.env['NODE_EXTRA_CA_CERTS'];

/**
 * A test runs a second time after a timeout, which a busy machine can cause, and never after a failed assertion.
 * The condition matches only at the start of the message, because an assertion may quote a log that mentions a timeout.
 * Helpers that append a timeline keep the name of the error in front.
 */
export const retryAfterTimeout = {
  count: 1,
  condition:
    /^(?:Error: )*(?:waited \d+ ms for |still running after \d+ ms|(?:Test|Hook) timed out in )/,
};

/** Tests of one folder run as one project, so that each can be run and reported by its name. */
const project = (
  name: string,
  include: string[],
  testTimeout: number,
  { groupOrder, ...rest }: Apart = {},
) => ({
  test: {
    name,
    include,
    testTimeout,
    // Hooks only prepare and clean up. `--testTimeout` does not reach them, so they need room on a busy machine.
    hookTimeout: 600_000,
    retry: retryAfterTimeout,
    ...(groupOrder === undefined ? {} : { sequence: { groupOrder } }),
    ...rest,
  },
});

/** Groups run one after the other; projects of one group side by side. */
interface Apart {
  readonly groupOrder?: number;
  readonly maxWorkers?: number;
  readonly exclude?: string[];
  readonly maxConcurrency?: number;
  readonly isolate?: boolean;
}

/**
 * One process runs file after file and loads what they import once: for hundreds of small files that is half
 * of the processor time. A file that mocks a module forgets all modules first (`vi.resetModules`).
 */
const sharedModules: Apart = { isolate: false };

/** Files that take minutes, the longest first. Begun as the last one, each would keep the other workers waiting. */
const longest = [
  ...['simulation/seeds.', 'simulation/fixed-seeds.'],
  ...['interop/witness.', 'interop/postgres/failover.', 'interop/postgres/witness.'],
  ...['interop/pacemaker/', 'interop/chapter/', 'processes/move.', 'processes/flood.'],
  ...['processes/handover.', 'processes/upgrade.'],
  ...['processes/page.', 'processes/dead-man.', 'processes/control-plane.', 'processes/crash.'],
];

class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification): number => {
      const place = longest.findIndex((part) => moduleId.includes(`/test/${part}`));
      return place < 0 ? longest.length : place;
    };
    return (await super.sort(files)).toSorted((a, b) => placeOf(a) - placeOf(b));
  }
}

/** Workers for tests that wait more than they work. Projects of one group share them. */
const WAITING = 4;

/** Rings with Debian's daemons in them. */
const mixedRings = 'test/interop/ring-mixes*.test.ts';
/** Documents that Pacemaker's programs judge. No daemon runs, and nothing waits. */
const judged = 'test/interop/{scheduler-oracle,cib-schema,cib-faults,bundle-under-ticket}.test.ts';
/** Compares the CIBs that geo and pcs write. */
const equalToPcs = 'test/core/cli/geo/pcs/equality.test.ts';
/** Every seed that has ever failed, and a fixed sample of others. Each file takes minutes. */
const keptSeeds = 'test/simulation/{seeds,fixed-seeds}.test.ts';
/** Runs a ring under load for minutes. */
const soak = 'test/processes/soak.test.ts';
/** Takes pictures for people. */
const pictures = 'test/processes/page-pictures.test.ts';
/** Real rings under faults; the checker's own test beside them needs no ring. */
const chaosRings = 'test/processes/chaos/{schedules-of-*,partitions}.test.ts';

const wholeHosts = process.env['GEOBOOTH_HOSTS'] !== undefined;

export default defineConfig({
  define: { GEOBOOTH_VERSION: '"0.0.0-test"' },
  test: {
    // Not one fewer than there are cores, as by default: these tests wait as much as they work.
    maxWorkers: '100%',
    sequence: { sequencer: LongestFirst },
    coverage: {
      provider: 'v8',
      include: ['core/**/*.ts', 'site/**/*.ts', 'arbitrator/**/*.ts'],
      reporter: ['text-summary', 'html'],
    },
    projects: [
      // `npm test`
      project('tidy', ['test/tidy.test.ts'], 30_000),
      project('core', ['test/core/**/*.test.ts'], 30_000, {
        ...sharedModules,
        exclude: [equalToPcs],
      }),
      project('site', ['test/site/**/*.test.ts'], 30_000, sharedModules),
      project('scenarios', ['test/scenarios/**/*.test.ts'], 30_000, sharedModules),
      project('simulation', ['test/simulation/**/*.test.ts'], 120_000, {
        ...sharedModules,
        exclude: [keptSeeds],
      }),
      project('fuzz', ['test/fuzz/**/*.test.ts'], 120_000),
      // `npm run test:system`. Tests that only compute come first, so that they do not disturb those with real leases.
      project('seeds', [keptSeeds], 600_000),
      project('judged', [judged, equalToPcs], 600_000),
      // About a minute of processor time for each release, which may take minutes where others keep the processors busy.
      project('released', ['test/released/*.test.ts'], 300_000),
      // They share neither addresses nor files.
      project('processes', ['test/processes/**/*.test.ts'], 120_000, {
        groupOrder: 1,
        maxWorkers: WAITING,
        exclude: [chaosRings, soak, pictures],
      }),
      // What a package does on hosts of its own; with fresh systems by `npm run test:packages`.
      project(
        'packages',
        [
          `test/packages/{npm,node-archive,place-of-booth${wholeHosts ? ',hosts,two-nodes,rpm,postgres,image' : ''}}.test.ts`,
        ],
        600_000,
        {
          groupOrder: 1,
          maxWorkers: WAITING,
        },
      ),
      project('interop', ['test/interop/**/*.test.ts'], 240_000, {
        groupOrder: 1,
        maxWorkers: WAITING,
        exclude: [mixedRings, judged],
      }),
      // Debian's daemons lose leases of 10 s where others keep the machine busy: by themselves.
      project('rings', [mixedRings], 240_000, {
        groupOrder: 2,
        maxWorkers: 1,
      }),
      // `npm run chaos`, minutes of it: leases of 2 s want a machine that does little else.
      ...(process.env['GEOBOOTH_CHAOS'] === undefined
        ? []
        : [
            project('chaos', [chaosRings], 240_000, {
              groupOrder: 3,
              maxWorkers: 1,
              maxConcurrency: 4,
            }),
          ]),
      ...(process.env['GEOBOOTH_PICTURES'] === undefined
        ? []
        : [project('pictures', [pictures], 600_000, { groupOrder: 3 })]),
      // `npm run soak`, as many minutes as it is told.
      ...(process.env['GEOBOOTH_SOAK'] === undefined
        ? []
        : [project('soak', [soak], 120_000, { groupOrder: 3 })]),
    ],
  },
});
