/** Keeps the events for an audit that happen while no daemon runs. Only a daemon writes the history, and it adds them at its start. */
import { rm } from 'node:fs/promises';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { keptValue, type KeptValue } from '../../host/kept-value.ts';
import { statePath } from '../../host/state-files.ts';
import { accessDraft } from '../../ring/history/access-record.ts';
import { historyRecord } from '../../ring/history/hash-chain.ts';
import { writtenRecord, type HistoryDraft, type HistoryRecord } from '../../ring/history/record.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { EventRecorder } from './follow-log.ts';

const Waiting = Type.Array(Type.Object({}));
/** Fewer than the history lets wait for the disk. */
const WAITING_MAX = 500;

const pathIn = (stateDir: string): string => statePath(stateDir, 'history.waiting');
const open = (stateDir: string): KeptValue<Static<typeof Waiting>> =>
  keptValue(pathIn(stateDir), Waiting, []);

/** Call it again after a daemon has run. */
export function keepingAccessEvents(log: Log, stateDir: string, epochMs: () => number): Log {
  const waiting = open(stateDir);
  return {
    write: (event) => {
      log.write(event);
      const draft = accessDraft(event, epochMs());
      if (draft !== null) waiting.set([...waiting.get(), writtenRecord(draft)].slice(-WAITING_MAX));
    },
  };
}

const withoutNumber = ({ number: _, ...draft }: HistoryRecord): HistoryDraft => draft;

/** Oldest first. */
export const waitingDrafts = (stateDir: string): readonly HistoryDraft[] =>
  open(stateDir)
    .get()
    .flatMap((value) => {
      const record = historyRecord({ ...value, number: 1 });
      return record?.event === 'access' ? withoutNumber(record) : [];
    });

/** Call it when `geo host serve` has left. */
export function takeOverWaiting(
  history: Pick<EventRecorder, 'addEarlier'>,
  stateDir: string,
): void {
  const drafts = waitingDrafts(stateDir);
  const forget = (): void => void rm(pathIn(stateDir), { force: true }).catch(() => undefined);
  if (drafts.length > 0) history.addEarlier(drafts, forget);
}
