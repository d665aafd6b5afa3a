// How late a Pacemaker cluster may act on the end of a lease, and what `geo` says of it.
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { expiryDelay } from '../../../../../core/cluster/scheduler/ticket-loss/expiry-delay.ts';
import { lateFor } from '../../../../../core/cli/geo/status/late-stops.ts';
import { formatXml } from '../../../../../core/cluster/xml/element.ts';
import { cibDocument, read } from '../../../cluster/cib/cib-text.ts';
import { folderForEachTest } from '../../../../support/test-folder.ts';
import { runGeo } from '../run-geo.ts';

const dummy = (id: string, startTimeout: string): string =>
  `<primitive id="${id}" class="ocf" provider="pacemaker" type="Dummy"><operations>
     <op id="${id}-start" name="start" interval="0" timeout="${startTimeout}"/></operations></primitive>`;
const option = (name: string, value: string): string =>
  `<nvpair id="o-${name}" name="${name}" value="${value}"/>`;

describe('the delay of a cluster', () => {
  const resources = `${dummy('ip', '20s')}<group id="stack">${dummy('db', '300s')}${dummy('app', '40s')}</group>`;
  const delayWith = (options: string) => expiryDelay(read({ resources, options }).cib);

  it('is the longest time that starts may take one after the other', () => {
    expect(delayWith('')).toMatchObject({ startMs: 340_000, resource: 'stack', recheckMs: 0 });
    const idle = { startMs: 0, resource: null, isLateNow: false, recheckMs: 0, stopMs: {} };
    expect(expiryDelay(read({}).cib)).toEqual(idle);
  });

  it('comes before the stops of a ticket, one after the other', () => {
    const tie = (ticket: string, resource: string, policy: string): string =>
      `<rsc_ticket id="${ticket}" ticket="${ticket}" rsc="${resource}" loss-policy="${policy}"/>`;
    const constraints = `${tie('T', 'stack', 'stop')}${tie('U', 'ip', 'stop')}${tie('F', 'ip', 'freeze')}`;
    const { stopMs } = expiryDelay(read({ resources, constraints }).cib);
    expect(stopMs).toEqual({ T: 40_000, U: 20_000 });
  });

  it.each([
    ['1.1.24-af6a2d1', null, 900_000],
    ['2.0.2-744a30d655', null, 900_000],
    ['2.0.2-744a30d655', '1min', 60_000],
    ['2.0.3-4b1f869f0f', null, 0],
    ['2.0.3-4b1f869f0f', '5min', 0],
    ['2.1.5-a3f44794f94', '0', null],
    ['3.0.0', '0s', null],
    ['unknown', null, 0],
  ])('of Pacemaker %s with cluster-recheck-interval %s', (version, interval, recheckMs) => {
    const set = interval === null ? '' : option('cluster-recheck-interval', interval);
    expect(delayWith(`${option('dc-version', version)}${set}`)).toMatchObject({ recheckMs });
  });
});

it('acquire-after has to cover the delay', () => {
  // A lease of 600 s leaves 152 s for the stops.
  const stopMs = { covered: 20_000, short: 20_000, nearly: 200_000, unset: 200_000 };
  const lease = {
    expireMs: 600_000,
    renewalMs: 300_000,
    timeoutMs: 5000,
    retries: 10,
    isAcquireAfterSet: true,
  };
  const delay = { startMs: 300_000, resource: 'db', recheckMs: 0, stopMs };
  const tickets = [
    { ...lease, name: 'covered', acquireAfterMs: 300_000 },
    { ...lease, name: 'short', acquireAfterMs: 0 },
    { ...lease, name: 'nearly', acquireAfterMs: 320_000 },
    { ...lease, name: 'unset', acquireAfterMs: 0, isAcquireAfterSet: false },
    { ...lease, name: 'untied', acquireAfterMs: 0 },
  ];
  const say = (...of: Parameters<typeof lateFor>) =>
    lateFor(...of).map(({ severity, message }) => `${severity}: ${message}`);
  expect(say(delay, tickets)).toEqual([
    'warning: if the daemon dies, this cluster may stop resources 300s too late: Pacemaker does not notice the end of a lease while db starts (up to 300s); to let other sites wait for that: geo booth ticket update short acquire-after=300 && geo booth ticket update nearly acquire-after=348 && geo booth ticket update unset acquire-after=348 && geo booth sync --activate',
  ]);
  expect(say({ ...delay, recheckMs: 900_000 }, tickets.slice(0, 1))).toEqual([
    'warning: if the daemon dies, this cluster may stop resources 1200s too late: Pacemaker before 2.0.3 checks for the end of a lease every 900s (cluster-recheck-interval), and not while db starts (up to 300s); to let other sites wait for that: geo booth ticket update covered acquire-after=1200 && geo booth sync --activate',
  ]);
  expect(say(delay, tickets.slice(0, 1))).toEqual([]);
  expect(say({ ...delay, recheckMs: null }, [])).toEqual([]);
});

describe('at a site with Pacemaker', () => {
  const folder = folderForEachTest('late-stops');
  const at = (name: string): string => join(folder.path, name);
  const geo = (...argv: readonly string[]) => runGeo([...argv, '-c', at('ring.conf')]);
  /** Programs in place of Pacemaker's: `cibadmin` prints this CIB. */
  const runCluster = (options: string, status = ''): void => {
    const constraints = '<rsc_ticket id="c" ticket="T" rsc="db" loss-policy="stop"/>';
    const cib = cibDocument({ resources: dummy('db', '300s'), constraints, options, status });
    writeFileSync(at('cib.xml'), formatXml(cib));
  };

  beforeEach(() => {
    writeFileSync(at('cibadmin'), `#!/bin/sh\ncat ${at('cib.xml')}\n`);
    chmodSync(at('cibadmin'), 0o755);
    vi.stubEnv('PATH', `${folder.path}:${process.env['PATH'] ?? ''}`);
    const members = 'site = 127.0.0.1\nsite = 127.0.0.2\narbitrator = 127.0.0.3\n';
    writeFileSync(at('ring.conf'), `${members}ticket = "T"\n`);
    writeFileSync(at('ring.local.conf'), `cluster = pacemaker\nstate-dir = ${at('state')}\n`);
  });
  afterEach(() => {
    vi.unstubAllEnvs();
  });

  it('a start that could delay the end of a lease is left to geo check and a note of doctor', async () => {
    runCluster('');
    expect((await geo('check')).out).toContain('acquire-after=300 ');
    expect((await geo('status')).err).not.toContain('lease-end-late');
    expect((await geo('doctor')).out).toMatch(/note +lease-end: [^]*update T\s+acquire-after=300 /);
  });

  it('geo status always warns of a Pacemaker that is late even when idle', async () => {
    runCluster(option('dc-version', '2.0.2-744a30d655'));
    expect((await geo('status')).err).toContain('lease-end-late');
  });

  it('geo check, status and doctor warn of a start in progress', async () => {
    runCluster(
      '',
      `<node_state id="1" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
        <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
          <lrm_rsc_op id="db_last_0" operation="start" interval="0" call-id="-1" rc-code="193" op-status="-1"/>
        </lrm_resource></lrm_resources></lrm></node_state>`,
    );
    const late = 'may stop resources 300s too late';
    expect(await geo('check')).toMatchObject({ code: 0, out: expect.stringContaining(late) });
    expect((await geo('status')).err).toContain(late);
    expect((await geo('doctor')).out).toMatch(
      /WARNING lease-end: [^]*update T\s+acquire-after=300 /,
    );
  });

  it('a cluster that never looks at dates is an error', async () => {
    runCluster(option('cluster-recheck-interval', '0'));
    expect(await geo('check')).toMatchObject({
      code: 1,
      out: expect.stringContaining('error: cluster-recheck-interval is 0'),
    });
    expect((await geo('doctor')).out).toMatch(/ERROR {3}lease-end: cluster-recheck-interval is 0/);
    writeFileSync(at('ring.local.conf'), 'cluster = pacemaker\ndead-man = off\n');
    expect(await geo('check')).toMatchObject({ code: 0 });
  });
});
