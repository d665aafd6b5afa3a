/**
 * The dead man (R14): whatever becomes of the daemon and of its guard, what runs under the ticket
 * stops at this site before the other site starts it, or is taken over as it is.
 */
import { cpSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { bootClock } from '../../core/host/boot-clock.ts';
import { parentOf, signalProcess } from '../support/process-tree.ts';
import { describeWith, distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { leaseUntil, PATIENT } from './member-process.ts';
import { copyPrograms } from './private-programs.ts';
import type { Ring } from './ring.ts';
import { play, type ServicePlan, type ServiceRing } from './service-ring.ts';

const short = { expireMs: 8000, acquireAfterMs: 1000 };
/** A busy machine takes seconds to restart a daemon or a guard, which must be back before the guard stops everything. */
const unhurried = { expireMs: 24_000, acquireAfterMs: 1000 };
const prepare = (ring: Ring) => copyPrograms(ring, [1]);
const long = { expireMs: 40_000, acquireAfterMs: 0, prepare };

const scenario = (name: string, plan: ServicePlan, run: (ring: ServiceRing) => Promise<void>) =>
  test.concurrent(name, () => play(plan, run));

const started = ['start first', 'start second'];
const stopped = [...started, 'stop second', 'stop first'];

const untilLogged = (ring: Ring, event: string) => ring.member(1).waitForEvent(event, PATIENT);
const leaseEndOf = (ring: Ring) => Date.now() + leaseUntil(ring.member(1)) - bootClock().now();
const removeGuardProgram = (ring: Ring) => rmSync(join(ring.folder, 'dist/geobooth-guard'));

/** The other site takes the ticket, and has nothing to fear. */
const expectTakenAfterwards = async (ring: ServiceRing): Promise<void> => {
  await ring.untilStopped(1);
  expect(ring.actions(1)).toEqual(stopped);
  await ring.untilRunning(2);
};

/** No other guard can be had: the ticket is given away in order, long before the lease ends. */
const expectGivenAway = async (ring: ServiceRing, signal: 'SIGKILL' | 'SIGSTOP'): Promise<void> => {
  removeGuardProgram(ring);
  const leaseEndMs = leaseEndOf(ring);
  signalProcess(ring.guard(), signal);
  await expectTakenAfterwards(ring);
  expect(ring.ledger(2)[0]?.atMs).toBeLessThan(leaseEndMs);
};

describeWith(['linux', 'geobooth-build'], 'the dead man (R14)', () => {
  scenario('daemon stopped', short, async (ring) => {
    ring.pause();
    await expectTakenAfterwards(ring);
    ring.resume();
    await untilLogged(ring, 'lease-lost');
    await untilLogged(ring, 'guard-acted');
    // What it does not know it may stop once more; it starts nothing.
    expect(ring.actions(1).filter((doing) => doing.startsWith('start'))).toEqual(started);
  });

  scenario('guard killed', long, async (ring) => {
    const first = ring.guard();
    expect(parentOf(ring.member(1).pid)).toBe(first);
    const seen = ring.member(1).log().length;
    signalProcess(ring.guard(), 'SIGKILL');
    await untilLogged(ring, 'guard-gone');
    // The closed connection shows it at once. No timeout has to report the guard as hanging first.
    const since = ring.member(1).log().slice(seen);
    expect(since.find(({ event }) => event?.startsWith('guard-'))?.event).toBe('guard-gone');
    await untilLogged(ring, 'guard-back');
    expect(ring.guard()).not.toBe(first);
    expect(ring.actions(1)).toEqual(started);

    await expectGivenAway(ring, 'SIGKILL');
  });

  scenario('guard stopped', unhurried, async (ring) => {
    const first = ring.guard();
    signalProcess(ring.guard(), 'SIGSTOP');
    await untilLogged(ring, 'guard-silent');
    await untilLogged(ring, 'guard-back');
    expect(ring.guard()).not.toBe(first);
    expect(ring.actions(1)).toEqual(started);
    // The other one knows what it is there for.
    await ring.killDaemon();
    await expectTakenAfterwards(ring);
  });

  scenario('guard stopped, and no other can be had', long, (ring) =>
    expectGivenAway(ring, 'SIGSTOP'),
  );

  scenario('no guard, and no other site', { ...unhurried, prepare }, async (ring) => {
    removeGuardProgram(ring);
    await ring.killDaemon(2);
    signalProcess(ring.guard(), 'SIGKILL');
    await untilLogged(ring, 'unguarded');
    await ring.untilRenewed();
    expect(ring.actions(1)).toEqual(started);
    // The arbitrator learns of the guard only from the holder's next report.
    await ring.untilSaid(
      3,
      'status',
      /^(?=.*automatic failover is paused).*its guard does not work/,
    );
    await ring.startDaemon(2);
    await expectTakenAfterwards(ring);
  });

  // Nothing stops them then: `acquire-after` must leave a supervisor the time to start the daemon.
  const patient = { expireMs: 24_000, acquireAfterMs: 12_000 };
  scenario('both killed', patient, async (ring) => {
    await ring.untilRenewed();
    signalProcess(ring.guard(), 'SIGKILL');
    await ring.killDaemon();
    await ring.startDaemon();
    await ring.untilRenewed();
    expect(ring.actions(1)).toEqual(started);

    ring.pause();
    signalProcess(ring.guard(), 'SIGKILL');
    const leaseEndMs = leaseEndOf(ring);
    await ring.killDaemon();
    await waitUntil('the lease to be over', () => Date.now() > leaseEndMs + 200, PATIENT);
    expect(ring.actions(1)).toEqual(started);
    await ring.startDaemon();
    await ring.untilStopped(1);
    // The last holder is back before anybody may take over, so both sites stand for election.
    await waitUntil(
      'the group to start again',
      () => ring.actions(1).length + ring.actions(2).length >= stopped.length + started.length,
      PATIENT,
    );
    expect([...ring.actions(1), ...ring.actions(2)]).toEqual([...stopped, ...started]);
  });
});

describeWith(['linux', 'root', 'namespaces', 'geobooth-build'], 'the dead man (R14)', () => {
  const PAGE_BYTES = 4096;
  /** Mounts a disk of 512 KiB on the first argument, brings the second there, and becomes the rest. */
  const mountThenRun =
    'mount -t tmpfs -o size=512k,mode=0700 tmpfs "$1" && cp "$2" "$1/cib.xml" && shift 2 && exec "$@"';
  const firstSite = (ring: Ring) => {
    const [stateDir, cib] = [ring.stateDirOf(1), ring.pathOf(1, 'cib.xml')];
    cpSync(join(stateDir, 'cib.xml'), cib);
    const unshare = ['unshare', '--mount', '--propagation', 'private', 'sh', '-c', mountThenRun];
    return { command: [...unshare, 'sh', stateDir, cib, join(distDirectory, 'boothd')] };
  };
  scenario('full disk', { ...short, firstSite }, async (ring) => {
    const { pid, stateDir } = ring.member(1);
    const inside = (name: string) => join('/proc', String(pid), 'root', stateDir, name);
    ring.pause();
    // No line of the guard's log has room on its last page.
    const rest = PAGE_BYTES - (statSync(inside('guard.log')).size % PAGE_BYTES);
    writeFileSync(inside('guard.log'), Buffer.alloc(rest, '-'), { flag: 'a' });
    expect(() => {
      for (let part = 0; part < 1000; part += 1)
        writeFileSync(inside('filler'), Buffer.alloc(PAGE_BYTES), { flag: 'a' });
    }).toThrow(/ENOSPC/);
    await ring.killDaemon();
    await expectTakenAfterwards(ring);
  });
});
