/**
 * Who is told what happens to a ticket: a program with Pacemaker's variables, and a webhook that fails
 * at first. A program that hangs holds up nothing.
 */
import { createHmac } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { TICKET, untilRenewed, type MemberProcess } from './member-process.ts';
import { makeRing, type Ring } from './ring.ts';

const SECRET = 'a secret of thirty-two characters';

interface Posted {
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
  readonly status: number;
}

/** Tells all it is told on one line, and never ends when it hears of a loss. */
const agent = (log: string): string => `#!/bin/sh
echo "$CRM_alert_kind $CRM_notify_node $CRM_notify_rsc $CRM_notify_task $CRM_alert_rc $CRM_alert_recipient" >> '${log}'
[ "$CRM_alert_task" != grant ] || sleep 600
`;

describeWith(['linux', 'geobooth-build'], 'events of tickets', () => {
  let ring: Ring;
  let members: MemberProcess[];
  let server: Server;
  const posted: Posted[] = [];
  const taken = () => posted.filter(({ status }) => status === 200);
  const eventsOf = (address: string): readonly Record<string, unknown>[] =>
    taken()
      .map(({ body }) => JSON.parse(body) as Record<string, unknown>)
      .filter(({ member }) => member === address);
  const booth = (verb: string) => ring.booth(1, `${verb} ${TICKET}`);

  beforeAll(async () => {
    server = createServer((request, response) => {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => {
        // The first ones of each member fail.
        const before = posted.filter(({ body: old }) => old === body).length;
        const status = before === 0 ? 503 : 200;
        posted.push({ headers: request.headers, body, status });
        // An answer without an end is cut off.
        response.writeHead(status);
        if (status === 200) response.end();
        else for (let part = 0; part < 20; part += 1) response.write(Buffer.alloc(16_384));
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const { port } = server.address() as AddressInfo;
    ring = await makeRing({
      ticket: ['expire = 30', 'renewal-freq = 4', 'timeout = 900ms', 'retries = 3'],
    });
    const place = (name: string): string => join(ring.folder, name);
    writeFileSync(place('tell'), agent(place('told')), { mode: 0o755 });
    writeFileSync(place('secret'), `${SECRET}\n`, { mode: 0o600 });
    const settings = [
      `event-agent = "${place('tell')} ops"`,
      `webhook = http://127.0.0.1:${String(port)}/hook?token=hidden`,
      `webhook-secret = ${place('secret')}`,
    ];
    for (const member of ring.members) ring.addLocal(member, ...settings);
    members = [...(await ring.startAll())];
  });
  afterAll(async () => {
    // In order, so that they end what they have started.
    await Promise.all(members.map((member) => member.stop()));
    await ring.close();
    await new Promise((resolve) => server.close(resolve));
  });

  test('the program is told, in order; while it hangs the ticket is renewed and revoked', async () => {
    const told = join(ring.folder, 'told');
    expect((await booth('grant')).code).toBe(0);
    const line = `ticket ${ring.addressOf(1)} ${TICKET} grant 0 ops`;
    await waitUntil('all three members to run the program', () => {
      const lines = existsSync(told) ? readFileSync(told, 'utf8').trimEnd().split('\n') : [];
      return lines.filter((one) => one === line).length === 3;
    });
    const [holder] = members;
    await untilRenewed(holder, 2);
    expect((await booth('revoke')).code).toBe(0);
    expect(holder?.log().some(({ event }) => event === 'lease-lost')).toBe(false);
    // It is still at the grant.
    expect(readFileSync(told, 'utf8')).not.toContain('revoke');
  });

  test('the webhook gets every event until it takes it, once, signed, under an id that stays', async () => {
    for (const address of ring.addresses) {
      await waitUntil(
        `the webhook to have taken the events of ${address}`,
        () => eventsOf(address).length >= 2,
        { timeoutMs: 60_000 },
      );
      // The others may have been told who asked for the grant, which has a number and is not posted.
      const last = address === ring.addressOf(1) ? 2 : expect.toBeOneOf([2, 3]);
      expect(eventsOf(address)).toMatchObject([
        { ring: 'ring', ticket: TICKET, event: 'grant', site: ring.addressOf(1), number: 1 },
        { ring: 'ring', ticket: TICKET, event: 'revoke', site: ring.addressOf(1), number: last },
      ]);
    }
    for (const { headers, body } of posted) {
      const timestamp = String(headers['x-geobooth-timestamp']);
      const digest = createHmac('sha256', SECRET).update(`${timestamp}.${body}`).digest('hex');
      expect(headers['x-geobooth-signature']).toBe(`sha256=${digest}`);
      expect(JSON.parse(body)).toMatchObject({ id: headers['x-geobooth-id'] });
    }
    const [, , arbitrator] = members;
    await arbitrator?.waitForEvent('webhook-failed');
    for (const member of members) expect(member.output()).not.toMatch(/hidden|a secret of/);
  });

  test('what happened before a restart is not told again, and what was not taken is', async () => {
    const count = taken().length;
    await members[2]?.stop();
    writeFileSync(ring.pathOf(3, 'state/webhook-told'), '1\n');
    members[2] = await ring.start(3);
    await waitUntil('the second event to be told anew', () => taken().length === count + 1);
    const [, second, again] = eventsOf(ring.addressOf(3));
    expect(again).toEqual(second);
  });
});
