/** Alert agents of an embedded site: real programs, started by a real cluster. */
import { chmodSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { EmbeddedCluster } from '../../../site/io/run-embedded.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { commit, grantOf, linesOf, open, primitive, revokeOf, writeCib } from './embedded-site.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const folder = folderForEachTest('alerts');
let cluster: EmbeddedCluster | null = null;

beforeEach(() => {
  mkdirSync(join(folder.path, 'state'));
});
afterEach(async () => {
  await cluster?.stop({ stopResources: true });
  cluster = null;
});

const program = (name: string, script: string): string => {
  const path = join(folder.path, name);
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, 0o755);
  return path;
};

const alertOf = (id: string, path: string, inside = ''): string =>
  `<alert id="${id}" path="${path}">${inside}</alert>`;

function configure(alerts: string): void {
  const state = join(folder.path, 'web.state');
  writeCib(
    folder.path,
    primitive('web', 'dummy', { state, log: join(folder.path, 'calls') }),
    '<rsc_ticket id="t" ticket="T" rsc="web" loss-policy="stop"/>',
  );
  const path = join(folder.path, 'state', 'cib.xml');
  const text = readFileSync(path, 'utf8');
  const whole = text.replace('</configuration>', `<alerts>${alerts}</alerts></configuration>`);
  writeFileSync(path, whole);
}

test('agents hear of operations, and of tickets if they ask; one that hangs holds up nothing', async () => {
  const words = '$CRM_alert_kind $CRM_notify_node $CRM_notify_rsc $CRM_notify_task $CRM_alert_rc';
  const script = `echo "${words} $CRM_alert_status $CRM_alert_recipient $level $CRM_alert_version" >> "$0.out"`;
  const [usual, asking] = [program('usual', script), program('asking', script)];
  const hanging = program('hanging', 'echo started >> "$0.out"; sleep 60');
  const level = '<nvpair id="l-l" name="level" value="3"/>';
  const recipient = `<recipient id="ops" value="ops"><instance_attributes id="l">${level}</instance_attributes></recipient>`;
  const wish = '<nvpair id="w-w" name="ticket-events" value="true"/>';
  configure(
    alertOf('hanging', hanging) +
      alertOf('usual', usual, recipient) +
      alertOf('asking', asking, `<meta_attributes id="w">${wish}</meta_attributes><select/>`),
  );
  cluster = await open({ folder: folder.path, guardProgram: null });
  await commit(cluster, grantOf('T', null));
  const told = (path: string, line: string) =>
    waitUntil(`${path} to be told "${line}"`, () => {
      const lines = linesOf(`${path}.out`).map((one) => one.trimEnd());
      if (lines.includes(line)) return true;
      throw new Error(lines.join('\n'));
    });
  await told(usual, 'resource alpha web start 0 0 ops 3 2.1.5');
  await told(usual, 'resource alpha web monitor 0 0 ops 3 2.1.5');
  await told(asking, 'ticket alpha T grant 0 0   2.1.5');
  await commit(cluster, revokeOf('T'));
  await told(usual, 'resource alpha web stop 0 0 ops 3 2.1.5');
  await told(asking, 'ticket alpha T revoke 0 0   2.1.5');
  expect(linesOf(`${hanging}.out`)).toEqual(['started']);
  expect(linesOf(`${asking}.out`)).toHaveLength(2);
  expect(linesOf(`${usual}.out`).join('\n')).not.toContain('ticket');
}, 60_000);
