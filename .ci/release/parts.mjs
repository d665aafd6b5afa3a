// The parts of the gate. schedule.mjs explains `cores`, and `installs` names groups of .ci/install.
import { onShippedNode, pathWith } from '../prepare.mjs';

const npmRun = (script, ...args) => ['npm', 'run', '--silent', script, '--', ...args];
const quickTests = [['node', '--version'], ['npm', 'test'], npmRun('demo', '--once')];
const onNode = (name, env, ...installs) => ({
  name,
  cores: 'alone',
  installs: ['ci', ...installs],
  env,
  commands: quickTests,
});

const inBackground = (name, ...commands) => ({ name, cores: 'background', commands });

/**
 * The suites of test/tiers.mjs with their `cores`. The long ones come first, so that none is left alone at the end. Few labs run at
 * once, because the daemons of a lab use the processor even while it waits.
 */
const suites = {
  timing: 'alone',
  tuned: 'alone',
  machines: 'alone',
  'machines-drbd-9': 'alone',
  // Its daemons must restart within what is left of a lease, which can be less than 4 s.
  rings: 'alone',
  postgres: 1.5,
  processes: 1.5,
  hosts: 1.5,
  apply: 1.5,
  advice: 1,
  evidence: 1,
  edits: 0.5,
  released: 1.5,
  slow: 1.5,
  chapter: 1,
  pacemaker: 1,
  smoke: 1.5,
  chaos: 0.5,
  witness: 0.3,
  interop: 0.7,
  soak: 0.8,
  packages: 0.8,
  pictures: 0.7,
  seeds: 'background',
  fuzz: 'background',
  oracles: 'background',
};

const installsOf = {
  hosts: ['ci', 'hosts'],
  machines: ['machines'],
  'machines-drbd-9': ['machines'],
  seeds: [],
  fuzz: [],
};
const suite = ([name, cores]) => ({
  name,
  cores,
  installs: installsOf[name] ?? ['ci', 'release'],
  env: { ...onShippedNode, GEOBOOTH_ALL_RELEASES: '1' },
  commands: [['node_modules/.bin/vitest', 'run', '--project', name]],
});

export const parts = [
  onNode('own-node', {}),
  onNode('node-22', pathWith('/opt/node-22/bin'), 'node-22'),
  onNode('node-24', onShippedNode),
  // It has only one thread, so a core would be idle if it came last.
  inBackground(
    'explore',
    npmRun('explore', '--faults', '3'),
    npmRun('explore', '--faults', '3', '--short-lease'),
  ),
  { ...inBackground('sources', ['.ci/check-sources']), installs: ['ci'] },
  ...Object.entries(suites).map(suite),
  inBackground('mutants', npmRun('sim:mutants')),
].map((part) => ({ installs: [], env: onShippedNode, ...part }));
