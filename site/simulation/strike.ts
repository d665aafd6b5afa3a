/** What each fault does to the ring when it strikes, and when it is over. */
import { assert, unreachable } from '../../core/base/assert.ts';
import { seededRandom } from '../../core/base/random.ts';
import { journalPath } from '../../core/daemon/journal/journal.ts';
import { ail, blockMainThread, only } from './ail.ts';
import { busySinceMs } from './engine/ailments.ts';
import {
  STATE_DIR,
  continueProcess,
  endDaemon,
  expectMemory,
  handOver,
  hand,
  startDaemon,
  stopProcess,
} from './engine/daemon.ts';
import { setClockRate, stopClocks, type Host } from './engine/host.ts';
import type { Ring } from './engine/ring.ts';
import { withMembers, withTicket, withValues } from './plan-config.ts';
import { HOLDER, OTHERS, type Fault } from './plan.ts';
import { shutDown } from './shut-down.ts';
import { strikeWitness } from './strike-witness.ts';
import { takeDown, endProcess } from './take-down.ts';

const REPAIR_EVERY_MS = 30_000;

/** Strikes; returns what ends it. */
export function strike(ring: Ring, fault: Fault): () => void {
  switch (fault.kind) {
    case 'weather':
      return blow(ring, fault);
    case 'cut':
      return cutOff(ring, fault);
    case 'data':
      return () => undefined;
    default: {
      const host = hostOf(ring, fault.host);
      if (host.store !== null) return strikeWitness(ring, host, host.store, fault);
      assert(fault.kind !== 'store', 'only a witness has a store');
      return strikeHost(ring, host, fault);
    }
  }
}

type HostFault = Exclude<
  Extract<Fault, { readonly host: string }>,
  { readonly kind: 'store' | 'data' }
>;

function stepWallClock(host: Host, byMs: number): () => void {
  // The dates of a Pacemaker cluster are as right as the clocks of its nodes.
  if (host.pacemaker !== null) return () => undefined;
  host.clock.wallOffsetMs += byMs;
  return () => void (host.clock.wallOffsetMs -= byMs);
}

function strikeHost(ring: Ring, host: Host, fault: HostFault): () => void {
  switch (fault.kind) {
    case 'pause':
      return pause(ring, host);
    case 'suspend':
      return suspend(ring, host, fault.behindMs);
    case 'restart':
    case 'kill':
      return endProcess(ring, host, fault);
    case 'reboot':
    case 'power-loss':
    case 'forget':
    case 'damage':
      return takeHostDown(ring, host, fault);
    case 'shutdown':
      return shutDown(ring, host, () => takeHostDown(ring, host, { ...fault, kind: 'reboot' }));
    case 'copy':
      return runTwice(ring, fault);
    case 'restore':
      return restore(ring, host, fault.isBooted);
    case 'reconfigure':
      return reconfigure(ring, host, fault);
    case 'members':
      return changeMembers(ring, host, fault);
    case 'reload':
      return reload(ring, host, fault);
    case 'slow-disk':
      return ail(host, { fsyncMs: fault.fsyncMs });
    case 'full-disk':
      return ail(host, { isDiskFull: true });
    case 'failing-disk':
      return ail(host, { isDiskFailing: true });
    case 'slow-commits':
      return ail(host, { commitMs: fault.commitMs, ...only(fault.ticket) });
    case 'failing-commits':
      return ail(host, { commitFailure: fault.failure, ...only(fault.ticket) });
    case 'handler-refuses':
      return ail(host, { handlerCode: 1 });
    case 'handler-hangs':
      return ail(host, { handlerMs: fault.handlerMs });
    case 'cluster-trouble':
      return ail(host, { trouble: fault.trouble });
    case 'by-hand':
      // Nobody can type on a machine that stands still.
      if (!host.isSuspended) host.pacemaker?.byHand(fault.ticket, fault.change);
      return () => {
        repairLater(ring, host);
      };
    case 'failing-stops':
    case 'maintenance':
    case 'stop-timeout':
      return changeService(ring, host, fault);
    case 'broken-service':
      return host.embedded?.breakServices() ?? (() => undefined);
    case 'lost-guard':
      return host.embedded?.loseGuard() ?? (() => undefined);
    case 'busy-main-thread':
      return blockMainThread(host, ring.time.nowMs());
    case 'other-node':
      return moveDaemon(ring, host, fault.isPlanned === true);
    case 'wall-step':
      return stepWallClock(host, fault.byMs);
    case 'slew':
      return slew(ring, host, fault.rate);
    default:
      return unreachable(fault);
  }
}

function slew(ring: Ring, host: Host, rate: number): () => void {
  const mine = { rate };
  host.slews.add(mine);
  followSlews(ring, host);
  return () => {
    host.slews.delete(mine);
    followSlews(ring, host);
  };
}

/** Of several corrections the last one counts; clocks that stand still follow it afterwards. */
function followSlews(ring: Ring, host: Host): void {
  if (host.isSuspended) return;
  const nominal = ring.options.hosts.find(({ name }) => name === host.name)?.clockRate ?? 1;
  setClockRate(host, ring.time.nowMs(), [...host.slews].at(-1)?.rate ?? nominal);
}

function changeService(
  ring: Ring,
  host: Host,
  fault: Extract<HostFault, { kind: 'failing-stops' | 'maintenance' | 'stop-timeout' }>,
): () => void {
  const { service, cluster, pacemaker, embedded } = host;
  pacemaker?.noteConfiguration();
  if (fault.kind === 'stop-timeout') {
    service.stopMs = fault.stopMs;
    service.stopTimeoutMs = fault.stopTimeoutMs;
    embedded?.reconfigure();
    return () => undefined;
  }
  const count = fault.kind === 'maintenance' ? 'maintenances' : 'stopFaults';
  service[count] += 1;
  embedded?.reconfigure();
  const end = (): void => {
    // An operator changes an embedded cluster through its daemon, and has to wait while that is paused, busy or down.
    const isAway =
      fault.kind === 'maintenance' && (host.running === null || busySinceMs(host) < Infinity);
    if (embedded !== null && (host.paused !== null || isAway))
      return void ring.time.after(100, end);
    service[count] -= 1;
    if (fault.kind === 'maintenance') service.maintenanceEndedAtMs = ring.time.nowMs();
    pacemaker?.noteConfiguration();
    embedded?.reconfigure();
    cluster?.resources.catchUp();
  };
  return end;
}

function blow(ring: Ring, weather: Extract<Fault, { kind: 'weather' }>): () => void {
  ring.links.weathers.add(weather);
  return () => {
    ring.links.weathers.delete(weather);
  };
}

function cutOff(ring: Ring, { from, to, isOneWay }: Extract<Fault, { kind: 'cut' }>): () => void {
  const { cuts, cutsChanged } = ring.links;
  const made = isOneWay
    ? [{ from, to }]
    : [
        { from, to },
        { from: to, to: from },
      ];
  for (const cut of made) cuts.add(cut);
  cutsChanged();
  return () => {
    for (const cut of made) cuts.delete(cut);
    cutsChanged();
  };
}

/** Ends the pause of this very run of the process; another run is not stopped. */
function pause(ring: Ring, host: Host): () => void {
  if (!host.isUp) return () => undefined;
  stopProcess(ring, host);
  const { run } = host;
  return () => {
    if (host.run === run) continueProcess(ring, host);
  };
}

/** The wall clock stays behind until somebody sets it. */
function suspend(ring: Ring, host: Host, behindMs: number): () => void {
  if (host.isSuspended) return () => undefined;
  const { clock } = host;
  const sinceMs = ring.time.nowMs();
  const goOn = pause(ring, host);
  host.isSuspended = true;
  host.time.suspend();
  return () => {
    const spanMs = ring.time.nowMs() - sinceMs;
    host.isSuspended = false;
    host.time.resume();
    if (host.clock === clock) {
      const missedMs = stopClocks(host, spanMs);
      ring.time.after(behindMs, () => {
        host.clock.wallOffsetMs += missedMs;
      });
    }
    followSlews(ring, host);
    goOn();
    startDaemon(ring, host);
  };
}

function runTwice(ring: Ring, fault: Extract<HostFault, { kind: 'copy' }>): () => void {
  const copy = ring.copyHost(fault.host, fault.hearing);
  startDaemon(ring, copy);
  return () => {
    ring.removeCopy(copy);
    copy.downs += 1;
    endDaemon(ring, copy, 1, 'the copy is switched off');
  };
}

/** Makes a backup now; its end puts that back, under a daemon that is down for a moment. */
function restore(ring: Ring, host: Host, isBooted: boolean): () => void {
  const backup = host.disk.copy();
  return () => {
    const restart = takeDown(ring, host, { tornRate: 1, why: 'its disk is put back' });
    host.disk.putBack(backup);
    ring.observe({ kind: 'forgot', host: host.name });
    if (isBooted) {
      host.embedded?.powerOff();
      boot(ring, host);
    }
    restart();
  };
}

/** Another boot of the host, whose boot clock starts from 0. */
function boot(ring: Ring, host: Host): void {
  host.bootId = `${host.bootId}+`;
  host.otherNode = { ...host.otherNode, bootId: `${host.otherNode.bootId}+` };
  host.clock = { ...host.clock, bootedAtMs: ring.time.nowMs(), planners: new Set() };
}

/** Somebody reads what the daemon says, again and again: it takes a while to notice a change. */
function repairLater(ring: Ring, host: Host): void {
  if (!host.isSuspended) host.pacemaker?.repair();
  ring.time.after(REPAIR_EVERY_MS, () => {
    repairLater(ring, host);
  });
}

/** Each node has a memory and a boot clock of its own; the wall clocks agree. */
function moveDaemon(ring: Ring, host: Host, isPlanned: boolean): () => void {
  if (isPlanned) handOver(host);
  const restart = takeDown(ring, host, { tornRate: 1, why: 'moved to another node' });
  return () => {
    const { disk, bootId, clock, otherNode } = host;
    host.otherNode = { disk, bootId, aheadMs: -otherNode.aheadMs };
    host.disk = otherNode.disk;
    host.bootId = otherNode.bootId;
    const bootedAtMs = clock.bootedAtMs - otherNode.aheadMs / clock.rate;
    host.clock = { ...clock, bootedAtMs, planners: new Set() };
    if (isPlanned) expectMemory(host);
    else ring.observe({ kind: 'forgot', host: host.name });
    restart();
  };
}

/** As an operator does it: the file first, then the restart. */
function reconfigure(
  ring: Ring,
  host: Host,
  { ticket, values }: Extract<HostFault, { kind: 'reconfigure' }>,
): () => void {
  host.config = withValues(host.config, ticket, values);
  return takeDown(ring, host, { tornRate: 1, why: 'ended for a new booth.conf' });
}

/** A host that is not set up yet starts for the first time; one that is no member any more is gone. */
function changeMembers(
  ring: Ring,
  host: Host,
  { ring: names, isReload }: Extract<HostFault, { kind: 'members' }>,
): () => void {
  const isNew = host.run === 0;
  if (!names.includes(host.name)) {
    takeDown(ring, host, { tornRate: 1, why: 'gone for good' });
    return () => undefined;
  }
  const { members } = ring.options.config;
  host.config = withMembers(host.config, { members, hosts: [...ring.hosts.keys()] }, names);
  if (isReload && !isNew) return takeOverFile(ring, host);
  if (!isNew) return takeDown(ring, host, { tornRate: 1, why: 'ended for other members' });
  host.downs -= 1;
  startDaemon(ring, host);
  return () => undefined;
}

/** The file first, then the signal. */
function reload(
  ring: Ring,
  host: Host,
  { ticket, values }: Extract<HostFault, { kind: 'reload' }>,
): () => void {
  host.config = withTicket(host.config, ring.options.config, ticket, values);
  return takeOverFile(ring, host);
}

/** A file that is refused is put back. */
function takeOverFile(ring: Ring, host: Host): () => void {
  const { key } = ring.options;
  hand(ring, host, (running) => {
    const read = host.config;
    running.reload({ config: read, key }, (reasons) => {
      if (reasons.length === 0) host.configInForce = read;
      else host.config = host.configInForce;
    });
  });
  return () => undefined;
}

/** The machine restarts with it; a Pacemaker cluster goes on, on other nodes. */
function takeHostDown(
  ring: Ring,
  host: Host,
  fault: Extract<HostFault, { kind: 'reboot' | 'power-loss' | 'forget' | 'damage' }>,
): () => void {
  const restart = takeDown(ring, host, { tornRate: 1, why: fault.kind });
  switch (fault.kind) {
    case 'reboot':
      break;
    case 'power-loss':
      host.disk.losePower(seededRandom(fault.draw));
      break;
    case 'forget':
      host.disk.wipe();
      ring.observe({ kind: 'forgot', host: host.name });
      break;
    case 'damage':
      if (host.disk.damage(journalPath(STATE_DIR), fault.draw))
        ring.observe({ kind: 'forgot', host: host.name });
      break;
  }
  if (fault.kind === 'forget' || fault.kind === 'damage') return restart;
  host.embedded?.powerOff();
  return () => {
    boot(ring, host);
    restart();
  };
}

/** The fault with the members it means at this moment. */
export function aim(ring: Ring, item: { readonly atMs: number } & Fault) {
  const holder = (): string => {
    const ticket = ring.options.config.tickets[0]?.name ?? '';
    const hosts = [...ring.hosts.values()];
    const found = hosts.find(({ cluster }) => cluster?.stored.get(ticket)?.granted === true);
    return (found ?? hosts[0])?.name ?? '';
  };
  const named = (name: string): string[] => {
    if (name === HOLDER) return [holder()];
    return name === OTHERS ? [...ring.hosts.keys()].filter((one) => one !== holder()) : [name];
  };
  if (item.kind === 'cut')
    return { ...item, from: item.from.flatMap(named), to: item.to.flatMap(named) };
  return 'host' in item && item.host === HOLDER ? { ...item, host: holder() } : item;
}

export function hostOf(ring: Ring, name: string): Host {
  const host = ring.hosts.get(name);
  assert(host !== undefined, `there is a host ${name}`);
  return host;
}
