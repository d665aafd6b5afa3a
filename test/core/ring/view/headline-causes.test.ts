/** The command below a first line comes from a cause of that line, whatever else is wrong. */
import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { knowledgeOf, unreachable, type KnowledgePlan } from './knowledge.ts';

const web = (state: string, more = {}) => [{ id: 'web', state, reason: '', ...more }];
const problem = (code: string, next?: string) => ({ code, message: `it has ${code}`, next });
const restart = problem('restart-pending', 'unrelated');
const archive = problem('archive-gap', 'unrelated');
const noDaemon = { ...unreachable.problem, cause: 'ECONNREFUSED' };
const refused = { agoMs: 60_000, latest: { problem: noDaemon, agoMs: 60_000 } };

function ring(atHolder: object, atStandby: object, more: KnowledgePlan = {}): KnowledgePlan {
  const warnings = [restart, archive];
  const members = {
    1: { ticket: { resources: web('started'), warnings, ...atHolder } },
    2: { ticket: { resources: web('stopped'), warnings, ...atStandby } },
  };
  return { ...more, members: { ...members, ...more.members } };
}

const standby = { obstacles: [problem('site-standby', 'geo unstandby')] };
const expired = { code: 'database-differs', message: 'its certificate has expired; renew it' };
const failed = {
  resources: web('stopped', { wrong: 'has failed' }),
  obstacles: [problem('resource-failed', 'cleanup')],
};
const withoutCopies = {
  resources: web('started', { isUnpromoted: true, wrong: 'cannot commit' }),
  obstacles: [problem('database-stalled', 'lower min-copies')],
  keeper: { database: { role: 'primary' }, takeoverMs: 0, awaitsCatchUp: true },
};
const unmanaged = {
  resources: web('started', { isUnmanaged: true }),
  obstacles: [problem('resource-unmanaged', 'manage')],
};
const untied = { resources: [], obstacles: [problem('nothing-tied', 'tie')] };
const nobody = { state: 'nobody', leader: null, isHeldHere: false, role: 'init' } as const;
const idle = { isHeldHere: false, resources: web('stopped') };
const pause = { site: '192.0.2.11', cause: 'cannot-stop' } as const;

test.each<[string, KnowledgePlan, string | null]>([
  ['certificate has expired', ring({}, { obstacles: [expired] }), null],
  [
    'certificate has expired',
    ring({}, { obstacles: [expired, problem('database-differs', 'unrelated')] }),
    null,
  ],
  ['it has data-restored', ring({}, { obstacles: [problem('data-restored', 'adopt')] }), 'adopt'],
  ['no other site is ready', ring({}, standby), 'geo unstandby'],
  ['no other site is ready', ring({}, {}, { members: { 2: refused } }), 'geo booth start'],
  ['would have no quorum', ring({}, {}, { members: { 3: refused } }), 'geo booth start'],
  ['it stops within', ring({}, {}, { members: { 2: refused, 3: refused } }), 'geo booth start'],
  ['DOWN at', ring(failed, { obstacles: [expired] }), 'cleanup'],
  ['cannot commit', ring(withoutCopies, {}), 'lower min-copies'],
  ['starting at', ring({ resources: web('stopped') }, {}), null],
  ['but it has resource-unmanaged', ring(unmanaged, {}), 'manage'],
  ['failover is paused', ring(unmanaged, {}, { ticket: { pause } }), 'manage'],
  ['but it has pooler', ring({ warnings: [archive, problem('pooler-failing', 'fix')] }, {}), 'fix'],
  ['no resource is tied', ring(untied, untied), 'tie'],
  ['manual ticket', ring({}, {}, { ticket: { mode: 'manual' } }), null],
  ['nobody holds it', ring(idle, {}, { ticket: nobody }), null],
  [
    'DANGER',
    ring({}, { resources: web('started'), waitingFor: [{ resource: 'web', reason: '' }] }),
    null,
  ],
])('%s (%#)', (words, plan, command) => {
  const [{ verdict, next }] = readiness(knowledgeOf(plan)).tickets;
  expect(verdict.text).toContain(words);
  expect(next?.command ?? null).toBe(command);
});
