/** Nights in which members lose each other: what each says of the others, and of itself. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { PATIENT, TICKET, type MemberProcess } from '../member-process.ts';
import { grantAt } from '../raw-client.ts';
import { makeRing, type Ring } from '../ring.ts';
import { shortLease } from './short-lease.ts';
import { askSurfaces, expectTold, untilVerdict } from './surfaces.ts';

describeWith(['linux', 'geobooth-build'], 'nights of a ring', () => {
  let ring: Ring;
  let webhook: Server;
  /** `EVENT at MEMBER`, as the webhook got them. */
  const posted: string[] = [];
  const member = (index: number): MemberProcess => ring.member(index);
  const place = (name: string): string => join(ring.folder, name);
  const historyOf = (index: number): Promise<string> => ring.say(index, 'booth history');

  const geo = (member: number, ...words: readonly string[]) => ring.geo(member, ...words);

  beforeAll(async () => {
    ring = await makeRing({ sites: 3, network: '127.0.231', ticket: shortLease, embedded: [2] });
    const agent = `#!/bin/sh\necho "$CRM_alert_kind $CRM_alert_node $CRM_alert_task" >> '${place('told')}'\n`;
    writeFileSync(place('tell'), agent, { mode: 0o755 });
    webhook = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        const { event, member: from } = JSON.parse(body) as Record<'event' | 'member', string>;
        posted.push(`${event} at ${from}`);
        response.end();
      });
    });
    await new Promise<void>((resolve) => webhook.listen(0, '127.0.0.1', resolve));
    const url = `http://127.0.0.1:${String((webhook.address() as AddressInfo).port)}/`;
    for (const one of ring.members)
      ring.addLocal(one, `event-agent = ${place('tell')}`, `webhook = ${url}`);
    await ring.startAll();
    await ring.say(2, 'resource create web ocf:geobooth:dummy');
    await ring.say(2, `constraint ticket add ${TICKET} web loss-policy=stop`);
    await ring.say(2, 'node standby');
  });
  afterAll(async () => {
    await ring.close();
    await new Promise((resolve) => webhook.close(resolve));
  });

  test('a dead arbitrator of an idle ring is an event, and its return another one', async () => {
    await member(4).kill();
    const lost = await member(1).waitForEvent('member-lost', PATIENT);
    expect(lost.message).toMatch(
      /^127\.0\.231\.4 has not answered this host since \S+ \S+; the loss of 1 more member stops all tickets$/,
    );
    const health = await geo(1, 'booth', 'health');
    expect(health).toMatchObject({ code: 5 });
    expect(health.stdout).toContain(ring.addressOf(4));
    expectTold(await askSurfaces(ring, 1), /no daemon answers at 127\.0\.231\.4/, {
      list: 'it answers in the words of booth',
      history: 'it was asked for the ticket only',
    });
    await ring.start(4);
    await member(1).waitForEvent('member-back', PATIENT);
    await waitUntil('the program to be told', () => {
      const told = existsSync(place('told')) ? readFileSync(place('told'), 'utf8') : '';
      return told.includes('node 127.0.231.4 member-lost\n') && told.includes('member-back\n');
    });
    const events = ['member-lost', 'member-back'].map(
      (event) => `${event} at ${ring.addressOf(1)}`,
    );
    await waitUntil('the webhook to be told', () => events.every((one) => posted.includes(one)));
    expect(await historyOf(1)).toMatch(
      /has not answered this host since .*\n.* 127\.0\.231\.4 is back/,
    );
  });

  test('a stopped daemon is named by every command that asks it', async () => {
    const { pid, signal } = member(3);
    signal('SIGSTOP');
    try {
      const cause = new RegExp(
        `\\(SIGSTOP, process ${String(pid)}\\)|process ${String(pid)} is stopped`,
      );
      expectTold(await askSurfaces(ring, 3), cause, { history: 'it is read from files' });
      const said = await ring.booth(3, `grant ${TICKET}`);
      expect(said.stdout + said.stderr).toMatch(cause);
    } finally {
      signal('SIGCONT');
    }
  });

  test('a site in standby leaves a lost ticket to one that can run something', async () => {
    await grantAt(ring, 1);
    await member(1).kill();
    const leader = await waitUntil(
      'another site to have the ticket',
      () => {
        const taken = member(4)
          .log()
          .findLast(({ event, leader }) => event === 'state' && String(leader).startsWith('127'));
        return taken?.['leader'] === ring.addressOf(1) ? null : taken?.['leader'];
      },
      PATIENT,
    );
    expect(leader).toBe(ring.addressOf(3));
    await untilVerdict(ring, 2, /^held by 127\.0\.231\.3/);
    expectTold(await askSurfaces(ring, 2), /geo node unstandby/, {
      history: 'it tells of tickets, not of nodes',
      list: 'it answers in the words of booth',
    });
  });

  test('a host that loses its quorum tells that, and again when it is back', async () => {
    // Site 1 is dead already.
    await member(4).kill();
    await member(2).waitForEvent('quorum-lost', PATIENT);
    await ring.start(4);
    await member(2).waitForEvent('quorum-back', PATIENT);
    const events = ['quorum-lost', 'quorum-back'];
    await waitUntil('the program and the webhook to be told', () => {
      const told = readFileSync(place('told'), 'utf8');
      return events.every(
        (event) => told.includes(event) && posted.includes(`${event} at ${ring.addressOf(2)}`),
      );
    });
    expect(await historyOf(2)).toMatch(
      /this host has had no quorum since .*\n(?:.*\n)*.*this host has a quorum again/,
    );
  });
});
