// Assigns test files to suites by their folder. A file belongs to the deepest folder that is listed here.
// `workers` limits how many files run at once, because daemons lose their leases on an overloaded machine.

// `first` names the longest files of a suite, longest first, so that no worker is left alone with one at the end.

const machines = {
  folder: 'test/machines',
  // Each holder gets a core, because one that stalls loses its lease.
  workers: 2,
  first: ['faults', 'manual', 'hosts'],
  globalSetup: 'test/machines/image.ts',
};

export const tiers = {
  /** `npm test`. Its files share their modules. Use `vi.spyOn` instead of `vi.mock`, which needs all of them loaded again. */
  quick: {
    quick: {
      folder: 'test',
      workers: '100%',
      isolate: false,
      // Most code runs only briefly. With inlining, V8 spends twice as long optimizing it, on the cores that the tests need.
      execArgv: ['--no-turbo-inlining'],
    },
  },
  /** `.ci/run` */
  ci: {
    slow: {
      folder: 'test/slow',
      // A third of its time is spent waiting for real timers.
      workers: 3,
      isolate: false,
      first: [
        'directed-plans',
        'database-changes',
        'hand-overs',
        'apply-steps',
        'last-resorts',
        'guard',
        'run-pacemaker',
      ],
    },
    released: {
      folder: 'test/released',
      workers: 3,
      maxConcurrency: 3,
      first: ['ring-file', 'database', 'ring', 'commands'],
    },
    smoke: {
      folder: 'test/smoke',
      // Its files mostly wait for leases.
      workers: 5,
      first: ['upgrade', 'getting-started', 'witness', 'postgres', 'pacemaker'],
    },
  },
  /** `npm run test:release`, in which each suite is a part. */
  release: {
    seeds: {
      folder: 'test/seeds',
      workers: '100%',
      isolate: false,
      // Beside the labs, a long seed gets only a small share of the processor.
      testTimeout: 3_600_000,
      first: ['kept-seeds', 'apply-steps', 'kept-plans'],
    },
    fuzz: { folder: 'test/fuzz', workers: 1 },
    oracles: { folder: 'test/interop/oracles', workers: '100%' },
    processes: { folder: 'test/processes', workers: 3, maxConcurrency: 3 },
    timing: { folder: 'test/bench/timing', workers: 1 },
    chaos: { folder: 'test/processes/chaos', workers: 1, maxConcurrency: 3 },
    soak: { folder: 'test/processes/soak', workers: 1 },
    pictures: { folder: 'test/processes/pictures', workers: 1 },
    interop: { folder: 'test/interop', workers: 3 },
    rings: { folder: 'test/interop/rings', workers: 1, maxConcurrency: 6 },
    chapter: { folder: 'test/interop/chapter', workers: 3 },
    apply: { folder: 'test/interop/apply', workers: 3 },
    edits: { folder: 'test/interop/edits', workers: 1 },
    evidence: { folder: 'test/interop/evidence', workers: 3 },
    advice: { folder: 'test/interop/advice', workers: 3 },
    pacemaker: { folder: 'test/interop/pacemaker', workers: 3 },
    postgres: {
      folder: 'test/interop/postgres',
      workers: 3,
      first: ['manual', 'three-sites', 'version-18', 'version-15', 'operations', 'security'],
    },
    // Its files have a lease of a few seconds, or saturate the machine, so nothing may run beside them.
    tuned: { folder: 'test/interop/tuned', workers: 1 },
    witness: { folder: 'test/interop/witness', workers: 2 },
    packages: { folder: 'test/packages', workers: 2 },
    hosts: {
      folder: 'test/packages/hosts',
      workers: 3,
      globalSetup: 'test/packages/hosts/shared-folder.ts',
    },
    machines: { ...machines, provide: { drbdMajor: 8 } },
    'machines-drbd-9': { ...machines, provide: { drbdMajor: 9 } },
  },
};
