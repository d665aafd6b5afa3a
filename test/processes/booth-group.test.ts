/**
 * The group of an address and the service of booth on an embedded site, in namespaces of its own:
 * Debian's IPaddr2, our agent for the service, and a daemon that goes on whatever becomes of it.
 */
import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { ADDRESS, needsOfAgents, startAgentsHost, type AgentsHost } from './real-agents-host.ts';

describeWith(needsOfAgents, 'geo booth create ip on an embedded site', () => {
  let site: AgentsHost;
  let lockLine = '';
  const lock = () => readFileSync(site.member(1).lockPath, 'utf8');
  const booth = (...words: readonly string[]) => site.geo(1, 'booth', ...words);
  const both = (what: string) =>
    ['booth-ring-ip', 'booth-ring-service'].map((id) => `${id} ${what}`);

  beforeAll(async () => {
    site = await startAgentsHost(() => '<resources/><constraints/>');
  });
  afterAll(() => site.close());

  test('runs the address and the service, in that order', async () => {
    const made = await booth('create', 'ip', ADDRESS);
    expect(made).toMatchObject({ code: 0, stdout: '' });
    expect(made.stderr).toContain(`"${ADDRESS}" is not a site in `);
    await site.untilLogged(0, ...both('started'));
    expect(await site.hasAddress()).toBe(true);
    const twice = await booth('create', 'ip', ADDRESS);
    expect(twice).toMatchObject({ code: 1, stdout: '' });
    expect(twice.stderr).toContain('already exists as cluster resource "booth-ring-service"');
  });

  test('keeps the configuration from being destroyed', async () => {
    const config = site.configOf(1);
    const before = readFileSync(config, 'utf8');
    const { code, stderr } = await booth('destroy');
    expect(code).toBe(1);
    expect(stderr).toContain('"booth-ring-service"');
    expect(readFileSync(config, 'utf8')).toBe(before);
  });

  test('is adopted by the next daemon', async () => {
    await site.killDaemon();
    await site.start(1);
    await site.untilLogged(0, ...both('started'));
    lockLine = lock();
    expect(await site.hasAddress()).toBe(true);
  });

  test('stops and starts without the daemon being ended or started', async () => {
    const from = site.log().length;
    expect((await site.geo(1, 'resource', 'disable', 'booth-ring-group')).code).toBe(0);
    await site.untilLogged(from, ...both('stopped'));
    expect(await site.hasAddress()).toBe(false);
    expect((await site.geo(1, 'resource', 'enable', 'booth-ring-group')).code).toBe(0);
    await site.untilLogged(from, ...both('started'));
    expect(lock()).toBe(lockLine);
  });

  test('a service of another ring is not started, and says why', async () => {
    const create = ['resource', 'create', 'other', 'ocf:pacemaker:booth-site'];
    const made = await site.geo(1, ...create, 'config=/etc/booth/other.conf', '--force');
    expect(made.code).toBe(0);
    await waitUntil('the failure to be told', () =>
      site
        .log()
        .some(
          ({ event, resource, message = '' }) =>
            event === 'operation-failed' &&
            resource === 'other' &&
            message.includes('but the daemon of this cluster serves'),
        ),
    );
    expect((await site.geo(1, 'resource', 'delete', 'other')).code).toBe(0);
  });

  test('goes as it came', async () => {
    expect(await booth('remove')).toMatchObject({ code: 0, stdout: '' });
    await waitUntil('the address to be gone', async () => !(await site.hasAddress()));
    expect((await site.geo(1, 'cluster', 'cib', 'scope=resources')).stdout).not.toContain(
      'booth-ring',
    );
    expect(lock()).toBe(lockLine);
    const again = await booth('remove');
    expect(again.code).toBe(1);
    expect(again.stderr).toContain('[booth-not-exists-in-cib]');
  });
});
