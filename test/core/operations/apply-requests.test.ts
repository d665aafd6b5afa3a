// What geo apply does when a member answers some requests and not others.
import { expect, test } from 'vitest';
import { err, ok, problem } from '../../../core/base/problem.ts';
import { sendTask } from '../../../core/operations/apply/send-task.ts';
import { surveyRing } from '../../../core/operations/apply/survey-ring.ts';

const offline = err({ kind: 'offline', problems: [problem('host-offline', 'no answer')] });

/** `answers`: by method and URL. */
const memberWith = (answers, log = []) => ({
  peer: async () => ok({ kind: 'local' }),
  request: async ({ method, url }) => {
    log.push(`${method} ${url}`);
    const answer = answers[`${method} ${url}`];
    return answer === undefined ? offline : ok(typeof answer === 'function' ? answer() : answer);
  },
});

const host = {
  node: null,
  otherNodes: [],
  config: '',
  memberName: null,
  settings: {},
  ownSettings: [],
  settingChanges: {},
  activation: 'none',
  witness: null,
  servers: [],
  cluster: null,
};
const healthy = {
  'POST /apply/tasks': { id: '1' },
  'GET /apply/tasks/:id': { id: '1', output: JSON.stringify({ problems: [], survey: host }) },
  'GET /ring': { tickets: [] },
  'GET /config/fingerprint': { file: 'a', running: 'a', isActive: true },
  'GET /config': { fingerprint: 'a', text: '' },
};

test.each([null, ...Object.keys(healthy).filter((one) => one !== 'GET /apply/tasks/:id')])(
  'a survey is an error if this request fails: %s',
  async (failing) => {
    const address = '10.0.0.1';
    const context = { reach: () => memberWith({ ...healthy, [failing]: undefined }) };
    const reach = {
      self: { address: { text: address } },
      ring: { config: { members: [] } },
      members: [{ address, role: 'site', label: 'paris', access: 'trusted' }],
      problems: [],
    };
    const { signal } = new AbortController();
    expect((await surveyRing(context, reach, { file: null, signal })).ok).toBe(failing === null);
  },
);

test.each([
  [{ output: '', failure: 'killed', wasAbandoned: true }, ['apply-failed', 'change-interrupted']],
  [{ output: '', failure: 'killed' }, ['apply-failed']],
  [{ output: '{"problems":[]}', wasAbandoned: true }, []],
])('a task that ends with %j has the problems %j', async (end, codes) => {
  const member = memberWith({ ...healthy, 'GET /apply/tasks/:id': { id: '1', ...end } });
  const { problems } = await sendTask(member, { node: null, task: { kind: 'forget-tickets' } });
  expect(problems.map(({ code }) => code)).toEqual(codes);
});

test('Ctrl-C cancels a task, and does not wait for one that hangs', async () => {
  const [controller, log] = [new AbortController(), []];
  const member = memberWith(
    {
      'POST /apply/tasks': { id: '1' },
      'GET /apply/tasks/:id': () => (controller.abort(), { id: '1' }),
      'DELETE /apply/tasks/:id': { id: '1' },
    },
    log,
  );
  const outcome = await sendTask(
    member,
    { node: null, task: { kind: 'forget-tickets' } },
    controller.signal,
  );
  expect(outcome.problems).toMatchObject([{ code: 'change-interrupted' }]);
  expect(log.at(-1)).toBe('DELETE /apply/tasks/:id');
});
