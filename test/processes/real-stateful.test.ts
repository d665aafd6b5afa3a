/**
 * Debian's promotable agent under a ticket for its promoted role: promoted with the ticket, looked
 * at, recovered when it is not what it should be, demoted when the ticket is lost.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { expectTold } from './nights/surfaces.ts';
import { makeAgentsHost, type AgentsHost } from './real-agents-host.ts';

const needs = ['linux', 'root', 'namespaces', 'ocf-agents', 'geobooth-build'] as const;

const stateFile = (folder: string): string => join(folder, 'stateful.state');
const dummyFile = (folder: string): string => join(folder, 'beside.state');

/** A promotable clone, and a resource that is where it is promoted, after it. */
const content = (folder: string) => ({
  resources: `<clone id="db-clone"><meta_attributes id="dm"><nvpair id="dm-p" name="promotable" value="true"/></meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
      <instance_attributes id="da"><nvpair id="da-s" name="state" value="${stateFile(folder)}"/></instance_attributes>
      <operations><op id="db-u" name="monitor" interval="600ms" role="Unpromoted" timeout="20s"/>
        <op id="db-p" name="monitor" interval="500ms" role="Promoted" timeout="20s"/></operations></primitive></clone>
    <primitive id="beside" class="ocf" provider="pacemaker" type="Dummy">
      <instance_attributes id="ba"><nvpair id="ba-s" name="state" value="${dummyFile(folder)}"/></instance_attributes>
      <operations><op id="b-m" name="monitor" interval="500ms" timeout="20s"/></operations></primitive>`,
  constraints: `<rsc_ticket id="db-needs-t" ticket="t" rsc="db-clone" rsc-role="Promoted" loss-policy="demote"/>
    <rsc_colocation id="beside-with-db" rsc="beside" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="db-before-beside" first="db-clone" first-action="promote" then="beside" then-action="start"/>`,
});

describeWith(needs, "Debian's promotable agent", () => {
  let site: AgentsHost;

  beforeAll(async () => {
    site = await makeAgentsHost(content);
    await site.startDaemon();
  });
  afterAll(() => site.dispose());

  const role = (): string => readFileSync(stateFile(site.host.folder), 'utf8').trim();
  const isPromoted = (): boolean => role() === 'Promoted';

  it('runs unpromoted without the ticket', async () => {
    await site.untilLogged(0, 'db started');
    expect(isPromoted()).toBe(false);
  });

  it('is promoted with the ticket, and what belongs to it follows', async () => {
    const from = site.log().length;
    expect((await site.geo('booth', 'ticket', 'grant', 't')).code).toBe(0);
    await site.untilLogged(from, 'db promoted', 'beside started');
    expect(isPromoted()).toBe(true);
  });

  it('is shown instance by instance, with a clone of two, a maintenance, and what is no longer configured', async () => {
    const told = (line: RegExp): Promise<string> =>
      waitUntil(
        `the status to say ${String(line)}`,
        async () => {
          const { stdout, stderr } = await site.geo('status');
          if (line.test(stdout)) return stdout;
          throw new Error(stdout + stderr);
        },
        { timeoutMs: 30_000, everyMs: 200 },
      );
    const change = async (line: string): Promise<void> => {
      const done = await site.geo(...line.split(' '));
      expect(done, `${line}: ${done.stderr}`).toMatchObject({ code: 0 });
    };
    const two = 'clone globally-unique=true clone-max=2 clone-node-max=2';
    await change(`resource create many ocf:pacemaker:Dummy ${two}`);
    await told(/^ {2}many +started on alpha \(2 times\)$/m);
    await change('property set maintenance-mode=true');
    const text = await told(/^t {2}up at alpha [^;]*the cluster is in\s+maintenance mode/);
    expect(text).toMatch(/^ {2}db +promoted on alpha \(maintenance\) \[t\]$/m);
    const silent = {
      move: 'there is no other site',
      history: 'it tells of tickets, not of resources',
      list: 'it answers in the words of booth',
    };
    expectTold(await site.surfaces(), /in maintenance mode/, silent);
    await change('resource delete many --force');
    await told(/^ {2}many +started on alpha .*\(orphaned/m);
    expectTold(await site.surfaces(), /orphaned/, {
      ...silent,
      explain: 'no ticket needs it',
      explainJson: 'no ticket needs it',
      doctor: 'nothing is wrong: it stops when the maintenance ends',
    });
    await change('property set maintenance-mode=');
    await told(/^(?![^]*^ {2}many)/m);
  });

  it('recovers when it is no longer what it should be', async () => {
    const from = site.log().length;
    writeFileSync(stateFile(site.host.folder), 'Unpromoted\n');
    await site.untilLogged(from, 'db promoted', 'beside started');
    await waitUntil('it to be promoted again', isPromoted);
  });

  it('is demoted when the ticket is lost, after what belongs to it has stopped', async () => {
    const from = site.log().length;
    expect((await site.geo('booth', 'ticket', 'revoke', 't')).code).toBe(0);
    await site.untilLogged(from, 'beside stopped', 'db started');
    await waitUntil('the drain to be told', () =>
      site.log().some(({ event }) => event === 'ticket-drained'),
    );
    expect(isPromoted()).toBe(false);
  });

  it('found promoted by a daemon whose ticket is gone is demoted', async () => {
    await site.killDaemon();
    writeFileSync(stateFile(site.host.folder), 'Promoted\n');
    await site.startDaemon();
    await waitUntil('it to be demoted', () => !isPromoted(), { timeoutMs: 30_000, everyMs: 100 });
  });
});
