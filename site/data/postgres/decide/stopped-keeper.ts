/** What a keeper reports while its resource is stopped, so that a move still pauses the poolers of its site, and waits for them. */
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperNote } from '../documents/notes.ts';
import type { PoolerRecord } from '../documents/poolers.ts';
import type { RingRecord } from './ring-record.ts';
import type { KeeperFinding } from './round.ts';
import { bounded } from './step.ts';

export const stoppedReport = (
  resource: string,
  ring: RingRecord | null,
  warnings: readonly KeeperFinding[],
): KeeperReport => ({
  resource,
  summary: {
    database: { role: 'stopped' },
    takeoverMs: 0,
    isResourceStopped: true,
    ...(ring?.move && { preparation: { move: ring.move.id, state: 'done', text: '' } }),
  },
  obstacles: [],
  warnings: bounded(warnings),
  replicas: [],
});

/** It says nothing about the data, which this keeper never reads. */
export const stoppedNote = (run: string, poolers: PoolerRecord): KeeperNote => ({
  run,
  role: 'stopped',
  isResourceStopped: true,
  isStreaming: false,
  isLeaving: true,
  awaits: [],
  failoverSlots: [],
  pendingRestart: [],
  poolers,
});
