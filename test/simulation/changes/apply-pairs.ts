// The pairs of ring files that the enumeration plays: one for each kind of edit, and generated ones with several edits.
import { chooser, enumerate, playTrial, type Trial } from './apply-trial.ts';
import { edits } from './ring-files.ts';

const directedEdits = [
  'rename:data',
  'rename without was:data',
  'remove:vip',
  'remove:data',
  'add:db',
  'reorder:data',
  'change an option:data',
  'change the service:vip',
  'move to another ticket:vip',
  'move under a new name:vip',
  'rename the ticket:db',
  'replace the ticket:db',
];

/** Two sites of one kind, and a service that has left `start-at`. */
export const trialOf = (edit: string, kind = 'embedded'): Trial => ({
  seed: 1,
  kinds: [kind, kind],
  edits: [edit],
  placement: edit.startsWith('move under') ? 'apart' : 'away',
});

/** Each edit at both kinds of site. */
export const directedTrials = directedEdits.flatMap((edit) =>
  ['embedded', 'pacemaker'].map((kind) => [edit, kind] as const),
);

export function generatedTrial(seed: number): Trial {
  const choose = chooser(seed * 7919 + 17);
  const pick = (all) => all[choose(all.length)];
  return {
    seed,
    kinds: Array.from({ length: pick([2, 2, 3]) }, () => pick(['embedded', 'pacemaker'])),
    edits: Array.from({ length: 1 + choose(4) }, () => pick(Object.keys(edits))),
    placement: pick(['home', 'apart', 'away', 'behind']),
  };
}

export const everyPoint = (points: string[]) => [...points.keys()];

/** Before each step and each write, and after the first action of an agent that follows a write. */
export const boundaries = (points: string[]) =>
  everyPoint(points).filter((at) => points[at] !== 'action' || points[at - 1] === 'write');

/** Plays a generated pair without a fault, and with each kind of fault at one point. Returns what has gone wrong. */
export async function playGenerated(seed: number) {
  const choose = chooser(seed);
  const somePoint = (points) => (points.length === 0 ? [] : [choose(points.length)]);
  return enumerate(generatedTrial(seed), somePoint);
}

export { enumerate, playTrial };
