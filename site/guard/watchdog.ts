/**
 * The watchdog of the guard. It is armed while the guard may have to stop resources, and fed while no resource runs
 * that should have stopped. If the guard hangs, is killed, or cannot stop a resource, the watchdog resets the host.
 * A device that cannot be disarmed (`nowayout`) is fed for as long as the guard lives.
 */
import type { Instant } from '../../core/base/instant.ts';
import { errnoText } from '../../core/host/errno.ts';
import { watchdogFacts } from '../../core/host/watchdog-facts.ts';
import { type GuardMemory, hasPendingStops, isSafe } from './step.ts';
import { type WatchdogDevice, openWatchdog } from './watchdog-device.ts';

export interface GuardWatchdog {
  /** Sets the path of the device; null: none. `facts`: where the kernel describes it; absent: the usual folder. */
  configure(path: string | null, facts?: string): void;
  /** Arms, feeds or disarms the device, as the memory requires; returns an error message, or null. */
  tend(memory: GuardMemory, now: Instant): string | null;
  /** True if this host would be reset without a guard, although no resource has to be stopped any more. */
  needsGuard(memory: GuardMemory, now: Instant): boolean;
  /** Disarms the device before the guard ends, unless a resource may run that should have stopped. */
  leave(memory: GuardMemory, now: Instant): void;
}

interface Opened {
  readonly device: WatchdogDevice;
  readonly isNoWayOut: () => boolean;
}

/** Has no device until `configure`. */
export function guardWatchdog(): GuardWatchdog {
  let configured: { readonly path: string; readonly facts: string | undefined } | null = null;
  /** A device that cannot be disarmed is armed, but not open here: an earlier guard was killed, or a write has failed. */
  let isLeftArmed = false;
  let opened: Opened | null = null;
  /** A device that has failed is tried even without a ticket. Otherwise the site would look ready again. */
  let hasFailed = false;

  /** After a failed write the device is closed, and opened again for the next one. */
  const feed = ({ device, isNoWayOut }: Opened): void => {
    try {
      device.feed();
    } catch (thrown) {
      device.abandon();
      opened = null;
      isLeftArmed = isNoWayOut();
      throw thrown;
    }
  };
  const callOff = (): void => {
    if (opened?.isNoWayOut() === true) return feed(opened);
    if (opened !== null && hasFailed) feed(opened);
    opened?.device.disarm();
    opened = null;
  };
  const tend = (memory: GuardMemory, now: Instant): string | null => {
    const isWanted = hasPendingStops(memory) || isLeftArmed || hasFailed;
    if (configured !== null && opened === null && isWanted) {
      const { path, facts } = configured;
      const found = openWatchdog(path);
      if (!found.ok) return found.error.message;
      opened = { device: found.value, isNoWayOut: () => watchdogFacts(path, facts).isNoWayOut };
      isLeftArmed = false;
    }
    if (opened === null || !isSafe(memory, now)) return null;
    if (hasPendingStops(memory)) feed(opened);
    else callOff();
    return null;
  };
  return {
    configure: (path, facts) => {
      configured = path === null ? null : { path, facts };
      const known = path === null || opened !== null ? null : watchdogFacts(path, facts);
      isLeftArmed = known !== null && known.isNoWayOut && known.isArmed;
    },
    tend: (memory, now) => {
      try {
        const fault = tend(memory, now);
        hasFailed = fault !== null;
        return fault;
      } catch (thrown) {
        hasFailed = true;
        return `cannot write to the watchdog: ${errnoText(thrown)}`;
      }
    },
    needsGuard: (memory, now) => opened?.isNoWayOut() === true && isSafe(memory, now),
    leave: (memory, now) => {
      try {
        if (isSafe(memory, now)) callOff();
      } catch {
        // The watchdog will reset the host; nothing here can prevent that.
      }
    },
  };
}
