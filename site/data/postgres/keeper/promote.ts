/** Promotes the standby through files and signals, which works even if it accepts no connection. */
import { closeSync } from 'node:fs';
import { join } from 'node:path';
import { readControl, type ControlDetails } from '../server/control-file.ts';
import { asOwner, openAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { storeSettings } from '../server/replication-settings.ts';
import {
  hasEnded,
  hasFile,
  postmasterOf,
  signal,
  STANDBY_SIGNAL,
  waitFor,
  walFolder,
  processesTitled,
} from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { KeeperAction } from '../decide/actions.ts';
import type { Data } from '../decide/facts.ts';
import { latestTimeline, positionAt } from '../decide/wal.ts';
import { setArchiveStatus, type Archive } from './archive.ts';
import { noteLosslessTimeline } from '../server/lossless-timelines.ts';
import { notePossibleLoss } from '../server/possible-loss.ts';
import { isStartedWithSlot, noteOwnTimeline, waitingSettings } from './start-server.ts';
import { historyFile, isHistory, segmentsIn, timelineOf, walFiles } from '../server/wal-files.ts';

const SIGNAL_EVERY_MS = 15;

export async function promoteServer(
  { server, commands }: Archive,
  data: Data,
  { segmentBytes }: ControlDetails,
  action: Extract<KeeperAction, { kind: 'promote' }>,
): Promise<void> {
  const { owner, pgdata } = server;
  const { timeline, waiting, archivedTimeline, archivedLsn } = action;
  const { pid } = postmasterOf(server) ?? {};
  if (pid === undefined) return;
  const { branches, end } = data.wal;
  const present = new Set(walFiles(server));
  const own = latestTimeline(data.wal).timeline;
  const skipped = Array.from({ length: timeline - own - 1 }, (_, index) =>
    historyFile(own + 1 + index),
  );
  // PostgreSQL takes the first number that has no history file, and a restore stops searching at the first such number.
  for (const name of skipped.filter((one) => !present.has(one)))
    writeAsOwner(owner, join(walFolder(server), name), '# reserved by another site\n');
  if (commands !== null) {
    const lastKnown = positionAt(data.wal, archivedLsn).timeline;
    const inherited =
      archivedLsn === 0
        ? []
        : [
            ...segmentsIn({ branches, from: archivedLsn, until: end }, segmentBytes),
            ...[...present].filter(
              (name) => isHistory(name) && timelineOf(name) > lastKnown && timelineOf(name) <= own,
            ),
          ];
    setArchiveStatus(
      server,
      [
        ...skipped.filter((name) => timelineOf(name) > archivedTimeline),
        ...inherited.filter((name) => present.has(name)),
      ],
      'ready',
    );
  }
  const settings = waitingSettings(waiting, isStartedWithSlot(pid));
  asOwner(owner, () => {
    if (action.loss !== undefined) notePossibleLoss(server, action.loss);
    noteOwnTimeline(server, data, timeline);
    storeSettings(server, settings);
  });
  signal(pid, 'SIGHUP');
  closeSync(openAsOwner(owner, join(pgdata, 'promote'), 'w'));
  const startups = (): readonly number[] => processesTitled(server, /: startup/, pid);
  const isPromoted = (): boolean =>
    !hasFile(server, STANDBY_SIGNAL) && readControl(server).state === 'in production';
  // The process of the recovery ends with the promotion. Watching it is much cheaper than reading files as their owner.
  const isOver = (): boolean =>
    hasEnded(pid) || (startups().length === 0 && asOwner(owner, isPromoted));
  // A server that has only just started may miss the signal. After the request, the recovery may sleep once more for
  // `wal_retrieve_retry_interval`, and only a signal to its own process ends that.
  do {
    signal(pid, 'SIGUSR1');
    for (const startup of startups()) signal(startup, 'SIGHUP');
  } while (!(await waitFor(isOver, SIGNAL_EVERY_MS, 5)));
  // The next step decides about a server that has ended, which may only need higher limits.
  if (hasEnded(pid)) return;
  asOwner(owner, () => {
    if (!hasFile(server, `pg_wal/${historyFile(timeline)}`))
      throw new PostgresFailure(`the server was not promoted to timeline ${String(timeline)}`);
    if (action.isLossless === true) noteLosslessTimeline(server, timeline);
  });
}
