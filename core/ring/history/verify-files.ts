/** Joins the files of a history, and reports every place where records were changed or are missing. */
import { problem, type Problem } from '../../base/problem.ts';
import { chainStart, type ChainBreak, type ChainEnd, type ReadFile } from './hash-chain.ts';
import type { HistoryRecord } from './record.ts';

export interface HistoryFile {
  readonly path: string;
  readonly file: ReadFile;
}

export interface WholeHistory {
  /** Records with a valid hash, oldest first. */
  readonly records: readonly HistoryRecord[];
  readonly faults: readonly Problem[];
}

/** `files`: all files, oldest first. `known`: an earlier end of the chain, to find missing lines; null: unknown. */
export const joinHistory = (
  files: readonly HistoryFile[],
  known: ChainEnd | null = null,
): WholeHistory => ({
  records: files.flatMap(({ file }) => file.records),
  faults: [
    ...missingFiles(files),
    ...files.flatMap((one, at) => faultsOf(one, files[at - 1])),
    ...(known !== null && isCutOff(files, known) ? [cutOff(files, known)] : []),
  ],
});

/** Whether lines are missing at the end of the newest file. */
export const isCutOff = (files: readonly HistoryFile[], known: ChainEnd): boolean =>
  known.nextNumber > endOf(files).nextNumber;

const endOf = (files: readonly HistoryFile[]): ChainEnd => files.at(-1)?.file.end ?? chainStart;

function cutOff(files: readonly HistoryFile[], known: ChainEnd): Problem {
  const lost = `${String(endOf(files).nextNumber)} to ${String(known.nextNumber - 1)}`;
  const path = files.at(-1)?.path;
  const where =
    path === undefined ? 'the history files were removed' : `the end of ${path} was cut off`;
  return problem('history-broken', `events ${lost} are missing: ${where}`);
}

function faultsOf(
  { path, file }: HistoryFile,
  before: HistoryFile | undefined,
): readonly Problem[] {
  const faults = file.breaks.map((found) => breakProblem(path, found));
  const { head } = file;
  if (head === null || before === undefined) return faults;
  const { end } = before.file;
  if (head.after === end.hash && head.firstNumber === end.nextNumber) return faults;
  const lost = `${String(end.nextNumber)} to ${String(head.firstNumber - 1)}`;
  const finding =
    head.firstNumber > end.nextNumber ? `events ${lost} are missing` : 'lines are missing';
  return [problem('history-broken', `${finding} between ${before.path} and ${path}`), ...faults];
}

function breakProblem(path: string, { fromLine, toLine, afterNumber }: ChainBreak): Problem {
  const lines =
    fromLine === toLine ? 'this line' : `lines ${String(fromLine)} to ${String(toLine)}`;
  const after = afterNumber === null ? 'the start of the file' : `event ${String(afterNumber)}`;
  const message = `the history is damaged after ${after}: ${lines} or a line before was changed or removed`;
  return problem('history-broken', message, { file: path, line: fromLine });
}

/** The newest file names the oldest record that existed when the file was started. */
function missingFiles(read: readonly HistoryFile[]): readonly Problem[] {
  const oldest = read[0]?.file.head;
  const newest = read.at(-1)?.file.head;
  if (oldest === null || oldest === undefined || newest === null || newest === undefined) return [];
  if (oldest.firstNumber <= newest.keptFrom) return [];
  const lost = `${String(newest.keptFrom)} to ${String(oldest.firstNumber - 1)}`;
  const message = `events ${lost} are missing: the file before ${read[0]?.path ?? ''} was removed`;
  return [problem('history-broken', message)];
}
