import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { alertVariables, type Alert } from '../../../core/ring/alert/alert.ts';
import { runCommand, type CommandOutcome } from '../../support/run-command.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const folder = folderForAllTests('alerts');
const place = (name: string): string => join(folder.path, name);
const lost: Alert = {
  kind: 'ticket',
  ticket: 'db',
  task: 'loss',
  isDone: true,
  term: 3,
  by: 'ring',
  description: 'no quorum\nBcc: everybody@example.com',
};
const started: Alert = {
  kind: 'resource',
  resource: 'web',
  task: 'start',
  intervalMs: 0,
  returnCode: 0,
  expectedReturnCode: 0,
  status: 0,
  execMs: 1,
  description: 'ok',
};

function tell(agent: string, alert: Alert, recipient: string | null): Promise<CommandOutcome> {
  const moment = { node: 'site1', sequence: 1, timeEpochMs: 0, timestamp: '10:56:53' };
  return runCommand(resolve('core/packaging/alerts', agent), [], {
    env: {
      PATH: `${folder.path}:${process.env['PATH'] ?? ''}`,
      ...alertVariables(alert, { ...moment, recipient, version: '1' }),
    },
  });
}

beforeAll(() => {
  writeFileSync(
    place('sendmail'),
    `#!/bin/sh\necho "$@" >${place('call')}\ncat >${place('mail')}\n`,
  );
  chmodSync(place('sendmail'), 0o755);
});

it('file appends one line for each event', async () => {
  for (const alert of [lost, started]) await tell('file', alert, place('log'));
  expect(readFileSync(place('log'), 'utf8')).toBe(
    '10:56:53 site1 ticket db loss: no quorum Bcc: everybody@example.com\n10:56:53 site1 resource web start: ok\n',
  );
});

it('mail keeps what an event says out of the head', async () => {
  expect(await tell('mail', lost, 'ops@example.com')).toMatchObject({ code: 0, stderr: '' });
  expect(readFileSync(place('call'), 'utf8')).toBe('-i -t\n');
  expect(readFileSync(place('mail'), 'utf8').split('\n\n')[0]).toBe(
    `To: ops@example.com
Subject: site1: ticket db loss: no quorum Bcc: everybody@example.com
Content-Type: text/plain; charset=utf-8`,
  );
});

it('mail tells nobody of a resource that does what it should', async () => {
  writeFileSync(place('mail'), '');
  expect((await tell('mail', started, 'ops@example.com')).code).toBe(0);
  expect(readFileSync(place('mail'), 'utf8')).toBe('');
  await tell('mail', { ...started, returnCode: 1 }, 'ops@example.com');
  expect(readFileSync(place('mail'), 'utf8')).toContain('resource web start');
});

it.each(['mail', 'file'])('%s asks for a recipient', async (agent) => {
  const { code, stderr } = await tell(agent, lost, null);
  expect({ code, stderr }).toEqual({ code: 1, stderr: expect.stringContaining('no recipient') });
});
