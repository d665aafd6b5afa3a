/**
 * What a keeper reports while its resource is stopped. It then never starts or stops the server. It still answers the other
 * sites, which may need its WAL, and a move still pauses the poolers of its site.
 */
import type { KeeperNote } from '../documents/notes.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { noteOf } from './describe.ts';
import { prepareMove } from './preparation.ts';
import type { KeeperRound } from './round.ts';

export function stoppedReport(round: KeeperRound): KeeperReport {
  const preparation = prepareMove(round);
  return {
    resource: round.setup.resource,
    summary: {
      database: { role: 'stopped' },
      takeoverMs: 0,
      isResourceStopped: true,
      ...(preparation && { preparation }),
    },
    obstacles: [],
    warnings: [],
    replicas: [],
  };
}

/** A server that runs is someone else's, as during a restore, so the other sites must not rely on it. */
export const stoppedNote = (round: KeeperRound): KeeperNote => ({
  ...(round.server === null && noteOf(round)),
  run: round.setup.run,
  role: 'stopped',
  isResourceStopped: true,
  isStreaming: false,
  isLeaving: true,
  awaits: [],
  failoverSlots: [],
  pendingRestart: [],
});
