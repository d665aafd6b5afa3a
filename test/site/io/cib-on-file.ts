/** A CIB in a file, on which Pacemaker's own tools work as on a cluster, and a site that writes its tickets there. */
import { execFileSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, onTestFinished, vi } from 'vitest';
import { after } from '../../../core/base/instant.ts';
import type { LogEvent } from '../../../core/base/log-event.ts';
import { bootClock } from '../../../core/host/boot-clock.ts';
import type { CommitOutcome, TicketCommit } from '../../../core/ring/member/ports.ts';
import { type PacemakerOptions, runPacemaker } from '../../../site/io/pacemaker/run-pacemaker.ts';
import { runOrThrow } from '../../support/run-command.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';

const base = join(import.meta.dirname, '../../core/cli/geo/pcs/base.xml');
export const clock = bootClock();
export const WAIT = { timeoutMs: 120_000 };

/**
 * Wraps a real tool: it counts the calls, and first runs the shell lines from a file beside it. The tools run one after
 * the other, as a tool that reads the CIB while another one writes it would see only a part of the file.
 */
const tool = (name: string): string => `#!/bin/sh
here="$(dirname "$0")"
echo "$1" >> "$here/${name}.calls"
[ ! -e "$here/${name}.first" ] || . "$here/${name}.first"
exec flock "$here/turn" ${name} "$@"
`;

let folder = '';
export const inFolder = (name: string): string => join(folder, name);
export const cib = (): string =>
  execFileSync('flock', [inFolder('turn'), 'cat', inFolder('cib.xml')], {
    encoding: 'utf8',
    maxBuffer: 1 << 26,
  });
export const calls = (): readonly string[] =>
  readFileSync(inFolder('cibadmin.calls'), 'utf8').split('\n');
export const crmTicket = (...args: readonly string[]) =>
  runOrThrow('flock', [inFolder('turn'), 'crm_ticket', ...args], {
    env: { CIB_file: inFolder('cib.xml') },
  });

/** Changes a ticket as an administrator would, with the real tool. */
export const cibadmin = (...args: readonly string[]) =>
  runOrThrow('flock', [inFolder('turn'), 'cibadmin', ...args], {
    env: { CIB_file: inFolder('cib.xml') },
  });

/** From now on the tool first runs these shell lines; null: none. */
export function first(name: 'cibadmin' | 'crm_ticket', lines: string): void {
  writeFileSync(inFolder(`${name}.first`), lines);
}

/** The next call that matches hangs, until it is killed. */
export function hangOnce(name: 'cibadmin' | 'crm_ticket', test: string): Promise<unknown> {
  first(name, `${test} || { rm "$here/${name}.first"; exec sleep 60; }`);
  return waitUntil(`${name} to hang`, () => !existsSync(inFolder(`${name}.first`)), WAIT);
}

/** To be called inside of `describe`: a new file for each test. */
export function useCibOnFile(): void {
  beforeEach(async () => {
    const made = await makeTemporaryDirectory('pacemaker');
    folder = made.path;
    onTestFinished(made.remove);
    const status = '<status><node_state id="1" uname="n1" in_ccm="true"/></status>';
    writeFileSync(inFolder('cib.xml'), readFileSync(base, 'utf8').replace('<status/>', status));
    for (const name of ['cibadmin', 'crm_ticket']) {
      writeFileSync(inFolder(name), tool(name));
      writeFileSync(inFolder(`${name}.calls`), '');
      chmodSync(inFolder(name), 0o755);
    }
    vi.stubEnv('CIB_file', inFolder('cib.xml'));
  });
  afterEach(() => {
    vi.unstubAllEnvs();
  });
}

/** The option for a site whose `cibadmin` is another program. */
export const withCibadminAt = (cibadmin: string): Pick<PacemakerOptions, 'programs'> => ({
  programs: { cibadmin, crm_ticket: inFolder('crm_ticket') },
});

export function open(more: Partial<PacemakerOptions> = {}) {
  const events: LogEvent[] = [];
  const { port, close, ...opened } = runPacemaker({
    report: () => Promise.resolve(new Map()),
    clock: bootClock(),
    log: { write: (event) => void events.push(event) },
    isLeaseEnforced: true,
    ...withCibadminAt(inFolder('cibadmin')),
    cibFolder: inFolder('no-folder'),
    ...more,
  });
  onTestFinished(close);
  const commit = (...changes: readonly TicketCommit[]) =>
    new Promise<ReadonlyMap<string, string | null>>((resolve) => {
      const seen: CommitOutcome[] = [];
      port.commit(changes, (outcomes) => {
        seen.push(...outcomes);
        if (seen.length < changes.length) return;
        resolve(new Map(seen.map(({ ticket, failure }) => [ticket, failure?.message ?? null])));
      });
    });
  const load = (...tickets: readonly string[]) =>
    new Promise<readonly string[] | string>((resolve) => {
      port.load(tickets, (loaded) => {
        resolve(loaded.ok ? [...loaded.value.keys()] : loaded.error.message);
      });
    });
  const follow = (...tickets: readonly string[]): void => port.follow?.(tickets);
  return { ...opened, port, commit, load, follow, events, close };
}

export const change = (ticket: string, granted = true, term = 3): TicketCommit => ({
  ticket,
  granted,
  term,
  owner: 5,
  expiresEpochSecs: 1000,
  configName: 'booth',
  leaseUntil: granted ? after(clock.now(), 60_000) : null,
});

/** Puts constraints into the new CIB. */
export function constrain(...constraints: readonly string[]): void {
  const text = cib().replace(
    '<constraints/>',
    `<constraints>${constraints.join('')}</constraints>`,
  );
  writeFileSync(inFolder('cib.xml'), text);
}

/** When the lease of the ticket ends in the cluster; NaN: the cluster does not enforce it. */
export function endOf(ticket: string): number {
  if (!cib().includes(`<rsc_location id="geobooth-lease-${ticket}-1"`)) return NaN;
  const date = new RegExp(`id="geobooth-lease-${ticket}-until-end" operation="lt" end="([^"]+)"`);
  return Date.parse(date.exec(cib())?.[1] ?? '');
}
