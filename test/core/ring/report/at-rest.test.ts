import { expect, test } from 'vitest';
import { isAtRest } from '../../../../core/ring/report/at-rest.ts';
import { knowledgeOf, TICKET } from '../view/knowledge.ts';

const isSecondSiteAtRest = ({ report = {}, ticket = {} }) => {
  const members = { 2: { report: { announcesChanges: true, ...report }, ticket } };
  return isAtRest(knowledgeOf({ members }).reports.members[1].report);
};

const resourceIn = (state: string) => ({ ticket: { resources: [{ id: 'web', state }] } });

test.each([
  ['a standby without news', {}, true],
  ['a standby whose replica runs', resourceIn('started'), true],
  ['the holder', { ticket: { isHeldHere: true } }, false],
  ['a member that announces nothing', { report: { announcesChanges: undefined } }, false],
  ['a Pacemaker site', { report: { cluster: 'pacemaker' } }, false],
  ['a site that starts a resource', resourceIn('starting'), false],
  ['a site that stops a resource', resourceIn('stopping'), false],
  ['a member that moves a ticket', { report: { moves: [{ ticket: TICKET }] } }, false],
  ['a member that misses another', { report: { heard: [{ isAnswering: false }] } }, false],
])('whether the report of %s is at rest', (_, plan, expected) => {
  expect(isSecondSiteAtRest(plan)).toBe(expected);
});
