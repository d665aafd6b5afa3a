/**
 * Debian's promotable agent under a ticket for its promoted role: promoted with the ticket, looked
 * at, recovered when it is not what it should be, demoted when the ticket is lost.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { PATIENT } from './member-process.ts';
import { askSurfaces, expectTold } from './nights/surfaces.ts';
import { needsOfAgents, startAgentsHost, type AgentsHost } from './real-agents-host.ts';
import type { Ring } from './ring.ts';

const stateFile = (ring: Ring): string => ring.pathOf(1, 'stateful.state');
const dummyFile = (ring: Ring): string => ring.pathOf(1, 'beside.state');

/** A promotable clone, and a resource that is where it is promoted, after it. */
const content = (
  ring: Ring,
) => `<resources><clone id="db-clone"><meta_attributes id="dm"><nvpair id="dm-p" name="promotable" value="true"/></meta_attributes>
    <primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
      <instance_attributes id="da"><nvpair id="da-s" name="state" value="${stateFile(ring)}"/></instance_attributes>
      <operations><op id="db-u" name="monitor" interval="600ms" role="Unpromoted" timeout="20s"/>
        <op id="db-p" name="monitor" interval="500ms" role="Promoted" timeout="20s"/></operations></primitive></clone>
    <primitive id="beside" class="ocf" provider="pacemaker" type="Dummy">
      <instance_attributes id="ba"><nvpair id="ba-s" name="state" value="${dummyFile(ring)}"/></instance_attributes>
      <operations><op id="b-m" name="monitor" interval="500ms" timeout="20s"/></operations></primitive></resources>
  <constraints><rsc_ticket id="db-needs-t" ticket="t" rsc="db-clone" rsc-role="Promoted" loss-policy="demote"/>
    <rsc_colocation id="beside-with-db" rsc="beside" with-rsc="db-clone" with-rsc-role="Promoted" score="INFINITY"/>
    <rsc_order id="db-before-beside" first="db-clone" first-action="promote" then="beside" then-action="start"/></constraints>`;

describeWith(needsOfAgents, "Debian's promotable agent", () => {
  let site: AgentsHost;

  beforeAll(async () => {
    site = await startAgentsHost(content);
  });
  afterAll(() => site.close());

  const role = (): string => readFileSync(stateFile(site), 'utf8').trim();
  const isPromoted = (): boolean => role() === 'Promoted';

  it('runs unpromoted without the ticket', async () => {
    await site.untilLogged(0, 'db started');
    expect(isPromoted()).toBe(false);
  });

  it('is promoted with the ticket, and what belongs to it follows', async () => {
    const from = site.log().length;
    await site.say(1, 'booth ticket grant t');
    await site.untilLogged(from, 'db promoted', 'beside started');
    expect(isPromoted()).toBe(true);
  });

  it('is shown instance by instance, with a clone of two, a maintenance, and what is no longer configured', async () => {
    const told = (line: RegExp) => site.untilSaid(1, 'status', line);
    const change = (line: string) => site.say(1, line);
    const two = 'clone globally-unique=true clone-max=2 clone-node-max=2';
    await change(`resource create many ocf:pacemaker:Dummy ${two}`);
    await told(/ many started on site1 \(2 times\) /);
    await change('property set maintenance-mode=true');
    const text = await told(/^t up at site1 [^;]*the cluster is in maintenance mode/);
    expect(text).toMatch(/^ {2}db +promoted on site1 \(maintenance\) \[t\]$/m);
    const silent = {
      move: 'there is no other site',
      history: 'it tells of tickets, not of resources',
      list: 'it answers in the words of booth',
    };
    expectTold(await askSurfaces(site, 1), /in maintenance mode/, silent);
    await change('resource delete many --force');
    await told(/ many started on site1 .*\(orphaned/);
    expectTold(await askSurfaces(site, 1), /orphaned/, {
      ...silent,
      explain: 'no ticket needs it',
      explainJson: 'no ticket needs it',
      doctor: 'nothing is wrong: it stops when the maintenance ends',
    });
    await change('property set maintenance-mode=');
    await told(/^(?!.* many )/);
  });

  it('recovers when it is no longer what it should be', async () => {
    const from = site.log().length;
    writeFileSync(stateFile(site), 'Unpromoted\n');
    await site.untilLogged(from, 'db promoted', 'beside started');
    await waitUntil('it to be promoted again', isPromoted);
  });

  it('is demoted when the ticket is lost, after what belongs to it has stopped', async () => {
    const from = site.log().length;
    await site.say(1, 'booth ticket revoke t');
    await site.untilLogged(from, 'beside stopped', 'db started');
    await site.member(1).waitForEvent('ticket-drained', PATIENT);
    expect(isPromoted()).toBe(false);
  });

  it('found promoted by a daemon whose ticket is gone is demoted', async () => {
    await site.killDaemon();
    writeFileSync(stateFile(site), 'Promoted\n');
    await site.start(1);
    await waitUntil('it to be demoted', () => !isPromoted(), PATIENT);
  });
});
