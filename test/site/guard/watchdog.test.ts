// The watchdog of the guard, on plain files in place of the device and of what the kernel tells of it.
import { mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { instantOf } from '../../../core/base/instant.ts';
import { watchdogFacts } from '../../../core/host/watchdog-facts.ts';
import { type GuardMemory, emptyMemory } from '../../../site/guard/step.ts';
import { guardWatchdog } from '../../../site/guard/watchdog.ts';
import { folderForEachTest } from '../../support/test-folder.ts';

const folder = folderForEachTest('watchdog');
const at = (name: string): string => join(folder.path, name);
const written = (): string => readFileSync(at('watchdog'), 'latin1').replaceAll('\0', '.');
const tell = (facts: Readonly<Record<string, string>>): void => {
  for (const [name, fact] of Object.entries(facts)) {
    writeFileSync(at(`class/watchdog0/${name}`), `${fact}\n`);
  }
};

beforeEach(() => {
  mkdirSync(at('class/watchdog0'), { recursive: true });
  writeFileSync(at('watchdog'), '');
  tell({ nowayout: '0', timeout: '30', state: 'inactive' });
});

const now = instantOf(1000);
const held: GuardMemory = {
  isAttended: true,
  isHostStopping: false,
  pending: new Map([
    ['T', { actAt: instantOf(9000), isDraining: false, stops: [], phase: 'waiting' }],
  ]),
};
const stuck: GuardMemory = {
  ...emptyMemory,
  pending: new Map([['T', { actAt: now, isDraining: false, stops: [], phase: 'failed' }]]),
};
const configured = () => {
  const watchdog = guardWatchdog();
  watchdog.configure(at('watchdog'), at('class'));
  return watchdog;
};

it('is armed while the site holds a ticket, and disarmed after that', () => {
  const watchdog = configured();
  expect(watchdog.tend(emptyMemory, now)).toBe(null);
  expect(written()).toBe('');
  watchdog.tend(held, now);
  watchdog.tend(held, now);
  watchdog.tend(emptyMemory, now);
  expect(written()).toBe('..V');
  expect(watchdog.needsGuard(emptyMemory, now)).toBe(false);
});

it('is fed for ever if it cannot be disarmed, and needs its guard', () => {
  tell({ nowayout: '1' });
  const watchdog = configured();
  watchdog.tend(emptyMemory, now);
  expect(written()).toBe('');
  watchdog.tend(held, now);
  watchdog.tend(emptyMemory, now);
  watchdog.tend(emptyMemory, now);
  expect(written()).toBe('...');
  expect(watchdog.needsGuard(emptyMemory, now)).toBe(true);
  // A device that may reset the host gets its full time when the guard has to end.
  watchdog.leave(emptyMemory, now);
  expect(written()).toBe('....');
});

it('is left to fire if a resource did not stop, also if it cannot be disarmed', () => {
  tell({ nowayout: '1' });
  const watchdog = configured();
  watchdog.tend(held, now);
  watchdog.tend(stuck, now);
  expect(watchdog.needsGuard(stuck, now)).toBe(false);
  watchdog.leave(stuck, now);
  expect(written()).toBe('.');
});

it('is taken over from a guard that was killed, if it cannot be disarmed', () => {
  tell({ nowayout: '1', state: 'active' });
  const watchdog = configured();
  watchdog.tend(emptyMemory, now);
  expect(written()).toBe('.');
});

it('is opened again after a failed write, also if nothing runs under a ticket', () => {
  tell({ nowayout: '1' });
  mkdirSync(at('class/full'));
  writeFileSync(at('class/full/nowayout'), '1\n');
  const watchdog = configured();
  rmSync(at('watchdog'));
  symlinkSync('/dev/full', at('watchdog'));
  expect(watchdog.tend(held, now)).toContain('cannot write to the watchdog: no space');
  rmSync(at('watchdog'));
  writeFileSync(at('watchdog'), '');
  watchdog.tend(emptyMemory, now);
  expect(written()).toBe('.');
});

it('is described by the kernel, under its own name or the old one', () => {
  const known = { timeoutMs: 30_000, isNoWayOut: false, isArmed: false };
  expect(watchdogFacts('/dev/watchdog', at('class'))).toEqual(known);
  expect(watchdogFacts('/dev/watchdog0', at('class'))).toEqual(known);
  symlinkSync('watchdog0', at('my-watchdog'));
  writeFileSync(at('watchdog0'), '');
  expect(watchdogFacts(at('my-watchdog'), at('class'))).toEqual(known);
  const unknown = { timeoutMs: null, isNoWayOut: false, isArmed: false };
  expect(watchdogFacts('/dev/watchdog1', at('class'))).toEqual(unknown);
  tell({ timeout: '0' });
  expect(watchdogFacts('/dev/watchdog', at('class'))).toEqual(unknown);
});
