/** What the HTTP application needs, around a member whose ports the test plays. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { instantOf } from '../../../../core/base/instant.ts';
import type { LogEvent } from '../../../../core/base/log-event.ts';
import { problem, err, ok } from '../../../../core/base/problem.ts';
import { configFiles } from '../../../../core/daemon/http/config-files.ts';
import { eventFeed } from '../../../../core/daemon/http/event-feed.ts';
import {
  openTokens,
  type TokenStore,
  withoutTokens,
} from '../../../../core/daemon/http/token-store.ts';
import type { ApiWorld, Moves, WantedChange } from '../../../../core/daemon/http/world.ts';
import { historyReader } from '../../../../core/daemon/history/read-history.ts';
import { nodeFiles } from '../../../../core/host/node-files.ts';
import { distDirectory } from '../../../support/machine.ts';
import { openRig, type Rig } from '../manual-ports.ts';
import { runBook } from '../../../../core/ring/history/change-run.ts';
import { newTally } from '../../../../core/ring/metrics/tally.ts';
import { ringConfig } from '../../../../site/simulation/ring-config.ts';
import { ringWithoutDaemon } from '../../../../core/daemon/http/missed-removals.ts';
import { openRemovals } from '../../../../core/daemon/http/removed-members.ts';

export interface PlayedWorld {
  readonly api: ApiWorld;
  readonly rig: Rig;
  readonly folder: string;
  readonly logged: LogEvent[];
  readonly wanted: WantedChange[];
  readonly close: () => void;
}

const noMoves: Moves = {
  plan: () => Promise.resolve(err(problem('ticket-unknown', 'none of ours'))),
  planChange: () => Promise.resolve(err(problem('ticket-unknown', 'none of ours'))),
  since: () => [],
  begin: () => Promise.resolve(err(problem('ticket-unknown', 'none of ours'))),
  find: () => null,
  cancel: () => null,
  underWay: () => [],
};

const noDrills: ApiWorld['drills'] = {
  begin: () => Promise.resolve(err(problem('ticket-unknown', 'none of ours'))),
  find: () => null,
  cancel: () => Promise.resolve(ok(null)),
  all: () => [],
  dates: () => [],
};

/** `tokens`: by default nobody has one. */
export function apiWorld(
  tokens: TokenStore = withoutTokens(problem('api-failed', 'none')),
): PlayedWorld {
  const folder = mkdtempSync(join(tmpdir(), 'geobooth-api-'));
  const config = {
    ...ringConfig(2, 1, ['expire = 10', 'timeout = 1', 'retries = 3']),
    path: join(folder, 'booth.conf'),
  };
  const text = 'site = 10.0.0.1\nsite = 10.0.0.2\narbitrator = 10.0.0.3\n';
  writeFileSync(config.path, text);
  const rig = openRig(config);
  const { member } = rig.running;
  const logged: LogEvent[] = [];
  const wanted: WantedChange[] = [];
  const events = eventFeed({ epochMs: () => 5 });
  return {
    rig,
    folder,
    logged,
    wanted,
    api: {
      member,
      server: member.setup.self.address.text,
      moment: () => ({ now: instantOf(rig.nowMs()), epochMs: 1_700_000_000_000 }),
      tokens,
      changes: {
        begin: (change) => {
          wanted.push(change);
          return Promise.resolve(err(problem('ticket-unknown', 'none of ours')));
        },
        find: () => null,
      },
      reports: () => Promise.resolve({ server: '10.0.0.1', takenEpochMs: 0, members: [] }),
      moves: noMoves,
      drills: noDrills,
      config: configFiles(config, member.setup.self, () => new TextEncoder().encode(text)),
      reloading: {
        reload: () => Promise.resolve(err([problem('api-failed', 'none')])),
        revert: () => Promise.resolve(err([problem('api-failed', 'none')])),
        confirm: () => Promise.resolve(err(problem('api-failed', 'none'))),
      },
      events,
      history: historyReader(nodeFiles, folder),
      log: { write: (event) => logged.push(event) },
      certificate: () => ({ fingerprint: 'ab'.repeat(32), endsEpochMs: 2_000_000_000_000 }),
      shownCertificate: () => ({ fingerprint: 'ab'.repeat(32), endsEpochMs: 2_000_000_000_000 }),
      removals: openRemovals({
        stateDir: folder,
        store: tokens,
        ring: ringWithoutDaemon(join(folder, 'none.conf')),
        log: { write: (event) => logged.push(event) },
        epochMs: Date.now,
        onFinding: () => undefined,
        removalsAt: () => Promise.resolve([]),
      }),
      runs: runBook(),
      tally: newTally(),
      trustedProxies: [],
      place: { address: '10.0.0.1', port: 19_929 },
      pageFolder: join(distDirectory, 'page'),
      knownHosts: join(folder, 'known-hosts.json'),
      cluster: undefined,
    },
    close: () => {
      events.close();
      rmSync(folder, { recursive: true, force: true });
    },
  };
}

/** Tokens in a folder of their own, by a clock of the test. */
export async function tokensIn(folder: string, epochMs: () => number): Promise<TokenStore> {
  const opened = await openTokens(folder, epochMs);
  if (!opened.ok) throw new Error(opened.error.message);
  return opened.value;
}
