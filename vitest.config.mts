import { defineConfig } from 'vitest/config';
import { LongFilesFirst } from './test/support/long-files-first.mts';
import { tiers } from './test/tiers.mjs';

// Reading these takes a third of Node's start time, and the tests start Node thousands of times.
// Only npm needs them, when it installs the dependencies of an earlier release.
process.env['GEOBOOTH_NPM_CA_CERTS'] ??= process.env['NODE_EXTRA_CA_CERTS'] ?? '';
delete process.env['NODE_EXTRA_CA_CERTS'];
// Pacemaker's tools work without root, but Debian leaves their folder out of an ordinary user's PATH.
process.env['PATH'] += ':/usr/sbin:/sbin';

const suites = Object.entries({ ...tiers.quick, ...tiers.ci, ...tiers.release });
const folders = suites.map(([, { folder }]) => folder);

export default defineConfig({
  define: { GEOBOOTH_VERSION: '"0.0.0-test"' },
  test: {
    reporters: ['default', './test/support/skip-reporter.ts'],
    sequence: { sequencer: LongFilesFirst },
    coverage: {
      provider: 'v8',
      include: ['core/**/*.ts', 'site/**/*.ts', 'arbitrator/**/*.ts'],
      reporter: ['text-summary', 'html'],
    },
    projects: suites.map(([name, { folder, workers, first: _first, ...options }], groupOrder) => ({
      test: {
        name,
        include: [`${folder}/**/*.test.ts`],
        exclude: folders.filter((one) => one.startsWith(`${folder}/`)).map((one) => `${one}/**`),
        setupFiles: ['test/support/property-seed.ts'],
        maxWorkers: workers,
        // Keeps transformed modules in node_modules, by their content, for later runs and other suites.
        experimental: { fsModuleCache: true },
        // Suites run one after the other.
        sequence: { groupOrder },
        // These limits only end a test that hangs.
        testTimeout: name in tiers.quick ? 60_000 : 600_000,
        hookTimeout: 600_000,
        expect: { poll: { timeout: 30_000 } },
        ...options,
      },
    })),
  },
});
