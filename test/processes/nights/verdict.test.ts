/**
 * Bad nights of a service. Every surface has to say what became of it, and what it suggests to type has to help.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { describeWith } from '../../support/requirements.ts';
import { TICKET } from '../member-process.ts';
import { startServiceRing, type ServiceRing } from '../service-ring.ts';
import { askSurfaces, expectTold, untilVerdict } from './surfaces.ts';

/** The program is missing, which only the shell says: the agent just ends with "not configured". */
const unable = 'apache2ctl-2: not found';
const brokenAgent = `#!/bin/sh
case $1 in
  start) apache2ctl-2 start || exit 6 ;;
  monitor) exit 7 ;;
esac
`;

const silent = {
  history: 'it tells of tickets, not of resources',
  list: 'it answers in the words of booth',
};

describeWith(['linux', 'geobooth-build'], 'nights of a service', () => {
  let ring: ServiceRing;
  const address = (member: number): string => ring.addressOf(member);

  beforeAll(async () => {
    ring = await startServiceRing({ network: '127.0.221', expireMs: 16_000, acquireAfterMs: 1000 });
  });
  afterAll(() => ring.close());

  const geo = (member: number, ...words: readonly string[]) => ring.geo(member, ...words);

  test('all is well: every surface names the same holder and the next site', async () => {
    const expected = /up at 127\.0\.221\.1 for \d.*; next: 127\.0\.221\.2 \(ready\)$/;
    await untilVerdict(ring, 3, expected);
    const { list, history, move, ...told } = await askSurfaces(ring, 3);
    for (const { holder, text } of [list, history, move, ...Object.values(told)]) {
      expect(holder, text).toBe(address(1));
    }
    for (const { state, next, text } of Object.values(told)) {
      expect(state, text).toMatch(expected);
      // The acquire-after of this ring is too short for its stop timeouts.
      expect(next).toMatch(/^$|geo booth ticket update t acquire-after=/);
    }
  });

  test('the daemon of the holder is dead: when the service stops there, and that it has', async () => {
    await ring.untilRenewed();
    await ring.killDaemon();
    const { stdout } = await geo(1, 'status');
    expect(stdout).toMatch(/^t {2}still runs here until \d\d:\d\d:\d\d \(first, second\)/);
    expect(stdout).toContain(`on ${address(1)}: geo booth start -c`);
    await ring.untilStopped(1);
    await ring.untilSaid(1, 'status', /nothing runs here/);
    const surfaces = await askSurfaces(ring, 1);
    const { status, statusJson } = surfaces;
    expectTold(surfaces, /geo booth start/, {
      history: 'it is read from files',
      list: 'it answers in the words of booth',
    });
    expect(statusJson.state).toMatch(/: the guard stopped .* at \d\d:\d\d:\d\d; the daemon/);
    expect(status.text).not.toContain('started on');
    await ring.untilRunning(2);
    ring.expectApart();
    await ring.startDaemon();
  });

  test('the service does not start at its holder: why, and the move that brings it back', async () => {
    const agent = ring.pathOf(2, 'ocf/resource.d/test/ledger');
    const works = readFileSync(agent, 'utf8');
    writeFileSync(agent, brokenAgent);
    const command = `geo move ${TICKET} ${address(1)}`;
    await untilVerdict(ring, 3, /^DOWN .* can take it/);
    const { list, history, move, ...told } = await askSurfaces(ring, 3);
    expect(history.text).toContain(address(2));
    expect([list, move].map(({ holder }) => holder)).toEqual(Array(2).fill(address(2)));
    await ring.untilSaid(3, `history ${TICKET}`, new RegExp(`first has failed at ${address(2)}`));
    expect(move).toMatchObject({ code: 0, state: `t: from ${address(2)} to ${address(1)}` });
    for (const { state, next, text } of Object.values(told)) {
      expect(state, text).toContain(`DOWN at ${address(2)}: first does not start (`);
      expect(state, text).toContain(`${unable})`);
      expect(next, text).toBe(`on any member: ${command}`);
    }
    // A cluster that watches the daemon learns it from the exit code: there, not at a member without the service.
    const health = await Promise.all([2, 3].map((member) => geo(member, 'booth', 'health')));
    expect(health.map(({ code }) => code)).toEqual([5, 0]);
    expect(health[0]?.stdout).toContain(unable);
    const moved = await geo(3, ...command.split(' ').slice(1));
    expect(moved, moved.stderr).toMatchObject({ code: 0 });
    writeFileSync(agent, works);
    expect(await geo(2, 'resource', 'cleanup', 'first')).toMatchObject({ code: 0 });
    await untilVerdict(ring, 3, /^up at 127\.0\.221\.1 .*\(ready\)$/);
  });

  test('the cluster of the holder is in maintenance mode: no surface says that the ticket can leave', async () => {
    expect(await geo(1, 'property', 'set', 'maintenance-mode=true')).toMatchObject({ code: 0 });
    await untilVerdict(ring, 3, /in maintenance mode/);
    const surfaces = await askSurfaces(ring, 3);
    expectTold(surfaces, /maintenance mode.*geo property set maintenance-mode=false/, silent);
    expect(surfaces.move.code).toBe(1);
    expect(await geo(1, 'property', 'set', 'maintenance-mode=')).toMatchObject({ code: 0 });
  });

  test('a database is never promoted, as its agent sets no promotion score: every surface says so', async () => {
    const words = ['pg', 'ocf:geobooth:dummy', 'promotable', '--force'];
    expect(await geo(1, 'resource', 'create', ...words)).toMatchObject({ code: 0 });
    const tie = ['constraint', 'ticket', 'add', TICKET, 'Promoted', 'pg-clone'];
    expect(await geo(1, ...tie)).toMatchObject({ code: 0 });
    const expected = `PARTLY DOWN at ${address(1)}: pg is not promoted: no instance has a`;
    await untilVerdict(ring, 3, new RegExp(expected));
    const surfaces = await askSurfaces(ring, 3);
    for (const { holder, text } of Object.values(surfaces)) expect(holder, text).toBe(address(1));
    expectTold(surfaces, /pg is not promoted: no instance has a/, {
      ...silent,
      move: 'the ticket can leave: it tells what is against that',
    });
    const deleted = await geo(1, 'resource', 'delete', 'pg', '--force');
    expect(deleted, deleted.stderr).toMatchObject({ code: 0 });
    await untilVerdict(ring, 3, /^up at /);
  });
});
