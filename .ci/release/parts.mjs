// The parts of `npm run test:release`. Each has a function that returns its commands, and groups for .ci/install.
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { tiers } from '../../test/tiers.mjs';

const git = (...args) => execFileSync('git', args, { encoding: 'utf8' }).trim();
const npmRun = (script, ...args) => ['npm', 'run', '--silent', script, '--', ...args];
const vitest = (...args) => ['npx', 'vitest', 'run', ...args];

/** Seeds follow the product's sources, so an amended, rebased or empty commit gets the seeds that have just failed. */
function newSeeds() {
  const trees = git('rev-parse', 'HEAD:core', 'HEAD:site', 'HEAD:arbitrator');
  const sources = createHash('sha1').update(trees).digest('hex');
  const seed = String(Number.parseInt(sources.slice(0, 7), 16));
  const options = ['--commit', sources, '--keep', 'test/simulation/seeds.txt'];
  const properties = git('grep', '-l', '-F', 'fc.assert(', '--', '*.test.ts').split('\n');
  return [
    npmRun('sim', '--seeds', '200', ...options),
    npmRun('sim', '--seeds', '60', '--theme', 'witness', ...options),
    npmRun('sim', '--seeds', '40', '--theme', 'postgres', ...options),
    npmRun('sim', '--seeds', '300', '--theme', 'postgres-recovery', ...options),
    npmRun('sim', '--seeds', '300', '--theme', 'drbd', ...options),
    npmRun('sim', '--seeds', '150', '--theme', 'short-leases', ...options),
    npmRun('sim', '--seeds', '100', '--theme', 'locations', ...options),
    npmRun('fuzz', '--seconds', '30', '--seed', seed),
    // Some of these files also have tests that need system packages, which `.ci/run` requires.
    ['env', 'GEOBOOTH_REQUIRE_ALL=', `GEOBOOTH_PROPERTY_SEED=${seed}`, ...vitest(...properties)],
  ];
}

const pathWith = (folder) => ({ PATH: `${folder}:${process.env.PATH}` });
const quickTests = () => [['node', '--version'], ['npm', 'test'], npmRun('demo', '--once')];

const installsOfSuite = { seeds: [], fuzz: [], hosts: ['ci', 'hosts'] };
const suite = (name) => ({
  name,
  installs: installsOfSuite[name] ?? ['ci', 'release'],
  commands: () => [vitest('--project', name)],
});

/** Splits a suite that would exceed the time limit of a part, by the titles of its tests. */
const byTitle = (name, titles) =>
  Object.entries(titles).map(([suffix, title]) => ({
    ...suite(`${name}-${suffix}`),
    commands: () => [vitest('--project', name, '-t', title)],
  }));

const production = byTitle('production', {
  15: 'PostgreSQL 15',
  18: 'PostgreSQL 18',
  poolers: 'three sites',
  load: 'disk load',
});
const locations = byTitle('locations', {
  everywhere: 'with replication everywhere',
  nearby: 'with replication nearby',
  manual: 'the page on locations',
});

/** Splits a suite into parts with equal numbers of files. */
const byFile = (name, count) =>
  Array.from({ length: count }, (_, index) => ({
    ...suite(`${name}-${index + 1}`),
    commands: () => [vitest('--project', name, `--shard=${index + 1}/${count}`)],
  }));

const [apply, postgres] = [byFile('apply', 2), byFile('postgres', 3)];

/** Emulation is so slow that each of these needs a part of its own. */
const machines = Object.entries({
  machines: ['manual'],
  'machines-cases': ['cases'],
  'machines-hosts': ['hosts'],
  'machines-linbit': ['linbit'],
  'machines-faults-1': ['faults', '-t', 'first half|either half'],
  'machines-faults-2': ['faults', '-t', 'second half|either half'],
}).map(([name, [file, ...filter]]) => ({
  name,
  installs: ['machines'],
  // Each test continues with the machines as the previous one has left them.
  commands: () => [
    vitest('--project', 'machines', '--bail=1', `test/machines/${file}.test.ts`, ...filter),
  ],
}));

const ownParts = [
  { name: 'new-seeds', installs: [], commands: newSeeds },
  { name: 'mutants', installs: [], commands: () => [npmRun('sim:mutants')] },
  { name: 'explore', installs: [], commands: () => [npmRun('explore', '--faults', '3')] },
  {
    name: 'explore-short',
    installs: [],
    commands: () => [npmRun('explore', '--faults', '3', '--short-lease')],
  },
  {
    name: 'all-releases',
    installs: ['ci'],
    commands: () => [['env', 'GEOBOOTH_ALL_RELEASES=1', ...vitest('--project', 'released')]],
  },
  ...Object.keys(tiers.release).flatMap(
    (name) => ({ apply, postgres, production, locations, machines })[name] ?? suite(name),
  ),
  { name: 'node-24', installs: ['ci'], commands: quickTests },
];

/** `hosts` installs packages, which bring that Node, and copies the machine's own to a host for an earlier release. */
const onShippedNode = ({ installs, ...part }) => ({
  ...part,
  installs: ['node', ...installs],
  env: part.name === 'hosts' ? {} : pathWith('/opt/geobooth-node'),
});

export const parts = [
  ...ownParts.map(onShippedNode),
  {
    name: 'node-22',
    installs: ['ci', 'node-22'],
    env: pathWith('/opt/node-22/bin'),
    commands: quickTests,
  },
];
