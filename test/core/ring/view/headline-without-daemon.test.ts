/** What a host says of a ticket while its daemon explains nothing. */
import { expect, test } from 'vitest';
import {
  listedVerdict,
  verdictLeftAlone,
  type LeftAlone,
} from '../../../../core/ring/view/headline-without-daemon.ts';

const alone: LeftAlone = {
  isFromEarlierBoot: false,
  tied: ['web'],
  running: ['web'],
  unknown: [],
  stoppedPid: null,
  stopsAt: null,
  act: null,
};
const act = { at: '10:56:53', stopped: ['web'], failed: [] };

test.each<readonly [string, Partial<LeftAlone>, string]>([
  [
    'the guard will stop it',
    { stopsAt: '10:56:53' },
    'still runs here until 10:56:53 (web): the daemon of this host does not answer',
  ],
  [
    'the guard is gone too',
    {},
    'may still run here (web), and no guard is about to stop it: the daemon of this host does not answer',
  ],
  [
    'both were lost before the daemon wrote that it runs',
    { running: [], unknown: ['web'] },
    'may still run here (web), and no guard is about to stop it: the daemon of this host does not answer',
  ],
  [
    'the host has booted since',
    { isFromEarlierBoot: true, act: { ...act, failed: ['web'] } },
    'not started here: the daemon has not run since this host booted; another site may hold the ticket',
  ],
  [
    'the daemon was lost before it wrote that it runs',
    { running: [], stopsAt: '10:56:53' },
    'may still run here until 10:56:53 (web): the daemon of this host does not answer',
  ],
  [
    'the guard has stopped it',
    { running: [], act, stoppedPid: 7 },
    'nothing runs here: the guard stopped web at 10:56:53; the daemon of this host is stopped (SIGSTOP, process 7); another site may hold the ticket',
  ],
  [
    'the guard could not stop it',
    { act: { ...act, stopped: [], failed: ['web'] } },
    'stopping here: web may still run; the guard could not stop it at 10:56:53',
  ],
  [
    'the guard could not stop it, nor fence the host',
    { act: { ...act, stopped: [], failed: ['web'], fenceFailure: 'pdu failed: exit code 1' } },
    'stopping here: web may still run; the guard could not stop it at 10:56:53, nor fence this host (pdu failed: exit code 1): switch it off by hand',
  ],
])('%s', (_, of, text) => {
  expect(verdictLeftAlone({ ...alone, ...of }).text).toBe(text);
});

test('a list of tickets does not tell what runs', () => {
  const texts = (['granted', 'nobody', 'unknown'] as const).map(
    (state) => listedVerdict({ state, leader: state === 'granted' ? '192.0.2.1' : null }).text,
  );
  expect(texts).toEqual([
    'held by 192.0.2.1; unknown whether its resources run',
    'nobody holds it: it was revoked',
    'unknown here: this host knows of no holder',
  ]);
});
