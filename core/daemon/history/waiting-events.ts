/** Keeps the events for an audit that happen while no daemon runs. Only a daemon writes the history, and it adds them at its start. */
import { rm } from 'node:fs/promises';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { keptValue, type KeptValue } from '../../host/kept-value.ts';
import { statePath } from '../../host/state-files.ts';
import { accessDraft } from '../../ring/history/access-record.ts';
import { historyRecord } from '../../ring/history/hash-chain.ts';
import { writtenRecord, type HistoryDraft } from '../../ring/history/record.ts';
import type { Log } from '../../ring/member/ports.ts';

const Waiting = Type.Array(Type.Object({}));
const WAITING_MAX = 2000;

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

/** Oldest first. */
export const waitingDrafts = (stateDir: string): readonly HistoryDraft[] =>
  open(stateDir)
    .get()
    .flatMap((value) => {
      const record = historyRecord({ ...value, number: 1 });
      if (record?.event !== 'access') return [];
      const { number: _, ...draft } = record;
      return draft;
    });

export const forgetWaiting = (stateDir: string): Promise<void> =>
  rm(pathIn(stateDir), { force: true }).catch(() => undefined);
