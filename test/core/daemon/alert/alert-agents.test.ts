import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { Alert } from '../../../../core/ring/alert/alert.ts';
import type { Problem } from '../../../../core/base/problem.ts';
import {
  ALERTS_WAITING_MAX,
  runAgents,
  TIMESTAMP_FORMAT,
  type AlertTarget,
} from '../../../../core/daemon/alert/run-agents.ts';
import { timestampText } from '../../../../core/daemon/alert/timestamp.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { folderForAllTests } from '../../../support/test-folder.ts';

const alert = (resource: string): Alert => ({
  kind: 'resource',
  resource,
  task: 'start',
  intervalMs: 0,
  returnCode: 0,
  expectedReturnCode: 0,
  status: 0,
  execMs: 12.4,
  description: 'ok',
});

const at = { node: 'node1', timeEpochMs: 1_700_000_000_123 };

describe('alert agents', () => {
  const folder = folderForAllTests('alerts');
  const findings: string[] = [];
  const runner = () =>
    runAgents({
      version: '1.2',
      path: process.env['PATH'] ?? '',
      onFinding: ({ message }: Problem) => findings.push(message),
    });
  /** A program that writes these shell words to a file of its own. */
  const target = (name: string, script: string, more: Partial<AlertTarget> = {}): AlertTarget => {
    const path = join(folder.path, name);
    writeFileSync(path, `#!/bin/sh\n${script}\n`);
    chmodSync(path, 0o755);
    return {
      name,
      path,
      recipient: 'ops',
      options: { out: `${path}.out` },
      timeoutMs: 10_000,
      timestampFormat: TIMESTAMP_FORMAT,
      ...more,
    };
  };
  const written = ({ path }: AlertTarget): readonly string[] =>
    existsSync(`${path}.out`) ? readFileSync(`${path}.out`, 'utf8').trimEnd().split('\n') : [];

  it('are run for each event in order, with both spellings and their own options', async () => {
    const words = 'CRM_alert_kind CRM_notify_rsc CRM_notify_task CRM_alert_exec_time';
    const more =
      'CRM_alert_recipient CRM_alert_node_sequence CRM_alert_version CRM_alert_timestamp_epoch';
    const line = `${words} ${more}`.replaceAll(/\w+/g, (name) => `$${name}`);
    const one = target('one', `echo "${line}" >> "$out"`);
    const { tell, close } = runner();
    for (const resource of ['a', 'b', 'c']) tell([one], alert(resource), at);
    await waitUntil('three events to be told', () => written(one).length === 3);
    expect(written(one)).toEqual(
      ['a', 'b', 'c'].map((name, index) =>
        ['resource', name, 'start', '12', 'ops', String(index + 1), '1.2', '1700000000'].join(' '),
      ),
    );
    await close();
  });

  it('that hang are ended, hold up no other recipient, and lose the oldest of what waits', async () => {
    const slow = target('slow', 'echo "$CRM_alert_rsc" >> "$out"; sleep 60', { timeoutMs: 300 });
    const quick = target('quick', 'echo "$CRM_alert_rsc" >> "$out"');
    const { tell, close } = runner();
    tell([slow, quick], alert('first'), at);
    await waitUntil('the quick one to be told', () => written(quick).length === 1);
    await waitUntil('the slow one to be ended', () =>
      findings.some((found) =>
        found.includes('slow for ops was stopped: it did not finish within 0.3 s'),
      ),
    );
    for (let number = 0; number < ALERTS_WAITING_MAX + 3; number += 1)
      tell([slow], alert(`n${String(number)}`), at);
    expect(findings.at(-1)).toContain('2 events have been dropped so far');
    await close();
    expect(written(slow).length).toBeLessThan(10);
  });

  it('that fail or are not there are told of', async () => {
    const { tell, close } = runner();
    const missing = { ...target('gone', ''), path: '/nowhere/agent' };
    tell([target('bad', 'echo broken >&2; exit 3'), missing], alert('a'), at);
    await waitUntil('both to be told', () =>
      [
        'bad for ops failed (exit code 3): broken',
        'cannot run /nowhere/agent for ops: ENOENT',
      ].every((text) => findings.some((found) => found.includes(text))),
    );
    await close();
  });
});

describe('timestamps', () => {
  const time = new Date(2026, 10, 7, 9, 5, 3, 45).getTime();
  it.each([
    [TIMESTAMP_FORMAT, '09:05:03.045000'],
    ['%Y-%m-%d %T', '2026-11-07 09:05:03'],
    ['%e %b %y, %I %p, %A, day %j', ' 7 Nov 26, 09 AM, Saturday, day 311'],
    ['%s.%3N %% %Q %', `${String(Math.floor(time / 1000))}.045 % %Q %`],
  ])('%s', (format, expected) => {
    expect(timestampText(format, time)).toBe(expected);
  });
});
