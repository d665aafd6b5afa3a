/** A member that still votes while its reports are missing: its last report says nothing about the present. */
import { expect, test } from 'vitest';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { withNames } from '../../../../core/ring/view/member-names.ts';
import { knowledgeOf, TICKET } from './knowledge.ts';

const [one, two] = ['192.0.2.11', '192.0.2.12'];
const web = { id: 'web', reason: '', state: 'stopped' } as const;
const remedy = { code: 'resource-failed', message: 'x', next: 'geo resource cleanup web' };

function withOldReport(member: object, code = 'no-connection') {
  const latest = { agoMs: 600_000, udp: 'both', problem: { code, message: 'no answer' } } as const;
  return readiness(
    knowledgeOf({
      ticket: { leader: two, isHeldHere: false, role: 'follower' },
      members: { 2: { ...member, latest } },
    }),
  );
}

test.each([
  ['it was the standby', { ticket: { isHeldHere: false, resources: [web] } }],
  [
    'it waited for the former holder',
    {
      ticket: {
        isHeldHere: true,
        resources: [web],
        startWait: { site: one, cause: 'silent', leftMs: 9000 },
      },
    },
  ],
  [
    'its service had failed',
    { ticket: { isHeldHere: true, resources: [{ ...web, wrong: 'fails' }], obstacles: [remedy] } },
  ],
  [
    'it was moving the ticket away',
    {
      ticket: { isHeldHere: true, resources: [web] },
      report: { moves: [{ ticket: TICKET, from: two, to: one, user: 'root', doing: 'stop' }] },
    },
  ],
])('it is unknown what runs at a holder whose last report is from when %s', (_, member) => {
  const { tickets, findings } = withOldReport(member);
  expect(tickets[0]?.verdict?.text).toBe(
    `held by ${two}; unknown what runs there; next: ${one} (not confirmed)`,
  );
  expect(tickets[0]?.level).toBe('unknown');
  expect(findings.map(({ state }) => state)).toContain('port-closed');
  expect(findings.map(({ state }) => state)).not.toContain(remedy.code);
});

test('the command that tests the MTU keeps the address of a member that has a name', () => {
  const { findings } = withOldReport({}, 'no-answer-in-time');
  const { message = '' } = findings.find(({ state }) => state === 'report-missing') ?? {};
  expect(withNames({ [two]: 'lyon' }, message)).toMatch(
    /^lyon runs.*"ping -c 3 -M do -s 1472 192.0.2.12"$/,
  );
});
