/** Waits for the address of this member if there is a reason to expect it: the host is booting, or the address is new. */
import { readFileSync } from 'node:fs';
import { uptime } from 'node:os';
import { setTimeout as pause } from 'node:timers/promises';
import type { Problem, Result } from '../../base/problem.ts';
import { canListenAt } from '../../host/local-address.ts';
import type { DaemonSettings } from '../settings.ts';

type Settings = Result<DaemonSettings, readonly Problem[]>;

/** Less than the 90 s that systemd gives a unit to start. The unit then starts the daemon again. */
const BOOT_MS = 75_000;
/** The kernel checks for about 2 s that no other host has a new IPv6 address. */
const DUPLICATE_CHECK_MS = 5000;
const POLL_MS = 250;

/** Only a daemon in the foreground waits during the boot. In the background, it would block the command that started it. */
export async function onceAddressIsUp(
  read: () => Promise<Settings>,
  isForeground: boolean,
): Promise<Settings> {
  const sinceMs = performance.now();
  const bootLeftMs = isForeground ? BOOT_MS - sinceBootMs() : 0;
  let isReported = false;
  for (;;) {
    const settings = await read();
    const reason = await reasonToWait(settings);
    const isIpv6 = settings.ok && settings.value.listenAddress.includes(':');
    const limitMs = Math.max(bootLeftMs, isIpv6 ? DUPLICATE_CHECK_MS : 0);
    if (reason === null || performance.now() - sinceMs >= limitMs) return settings;
    if (!isReported && isForeground)
      process.stderr.write(`waiting for an address, because ${reason}\n`);
    isReported = true;
    await pause(POLL_MS);
  }
}

/** null: the address is there, or the daemon would not start with it either. */
async function reasonToWait(settings: Settings): Promise<string | null> {
  if (settings.ok) {
    const { listenAddress } = settings.value;
    return (await canListenAt(listenAddress)) ? null : `${listenAddress} is not usable yet`;
  }
  const [first, other] = settings.error.filter(({ severity }) => severity === 'error');
  return first?.code === 'self-not-found' && other === undefined ? first.message : null;
}

/** The age of process 1, which also tells when a container was started. */
function sinceBootMs(): number {
  try {
    const fields = readFileSync('/proc/1/stat', 'latin1')
      .replace(/^.*\) /s, '')
      .split(' ');
    // Its start time is field 22, in hundredths of a second.
    return 1000 * uptime() - 10 * Number(fields[19]);
  } catch {
    return 1000 * uptime();
  }
}
