/** Joins the start and the end of each run of a command that changes the ring, such as `geo apply`. */
import type { ChangeRun } from './change-run.ts';
import { entryOf, type Entry } from './entry.ts';
import { downtimeText, firstCause, recordsOf, type RecordedOutage } from './outages.ts';
import type { HistoryRecord } from './record.ts';

export interface Run extends ChangeRun {
  readonly records: readonly HistoryRecord[];
  readonly fromEpochMs: number;
  readonly untilEpochMs: number;
  /** The outages that it has planned. */
  readonly outages: { readonly ticket: string; readonly outage: RecordedOutage }[];
}

/** A run that was killed has no end. */
const OPEN_MS = 120_000;

const isSameCommand = (one: ChangeRun, other: ChangeRun): boolean =>
  (['operation', 'user', 'host'] as const).every((key) => one[key] === other[key]);

/** `records`: in the order in which they were stored. */
export function recordedRuns(records: readonly HistoryRecord[]): readonly Run[] {
  const runs: Run[] = [];
  for (const record of records) {
    const { change, timeEpochMs } = record;
    if (change === undefined) continue;
    // `geo apply` runs other operations as its steps, and some commands may run on several hosts at once.
    const index = runs.findLastIndex((run) => isSameCommand(run, change));
    const isEnd = runs[index]?.state === 'begun' && change.state !== 'begun';
    const [begun] = isEnd ? runs.splice(index, 1) : [];
    runs.push({
      ...change,
      records: [...(begun?.records ?? []), record],
      fromEpochMs: begun?.fromEpochMs ?? timeEpochMs,
      untilEpochMs: timeEpochMs + (change.state === 'begun' ? OPEN_MS : 0),
      outages: [],
    });
  }
  return runs;
}

export const isDuring = ({ fromEpochMs, untilEpochMs }: Run, epochMs: number): boolean =>
  epochMs >= fromEpochMs && epochMs <= untilEpochMs;

const GRANT = 'created grant ';

export const grantingRun = (
  runs: readonly Run[],
  ticket: string,
  epochMs: number,
): Run | undefined =>
  runs.find((run) => isDuring(run, epochMs) && run.changes.includes(`${GRANT}${ticket}`));

export const removingRun = (
  runs: readonly Run[],
  ticket: string,
  epochMs: number,
): Run | undefined =>
  runs.find((run) => isDuring(run, epochMs) && run.changes.includes(`removed ticket ${ticket}`));

/** A member may notice an outage only after the run has ended. */
const SEEN_MS = 12_000;

/** The cause of such an outage names the run. */
export function stoppingRun(runs: readonly Run[], outage: RecordedOutage): Run | undefined {
  const cause = firstCause(outage);
  if (!cause.startsWith('a planned stop at ') || outage.failures.length > 0) return undefined;
  return runs.findLast(
    ({ operation, user, host, fromEpochMs, untilEpochMs }) =>
      fromEpochMs <= outage.untilEpochMs &&
      // A member that was down has no record of the run, and must not blame an earlier one.
      outage.fromEpochMs <= untilEpochMs + SEEN_MS &&
      cause.includes(`for geo ${operation} `) &&
      cause.endsWith(` by ${user} on ${host}`),
  );
}

const stateTexts: Readonly<Record<ChangeRun['state'], string>> = {
  begun: ' has begun, and no end is recorded',
  done: '',
  failed: ' has failed, so its changes may be incomplete',
  interrupted: ' was interrupted, so its changes may be incomplete',
};

export function runEntry(run: Run): Entry {
  const { operation, file, user, host, state, outages } = run;
  const name = file === undefined ? '' : ` ${file.name.split('/').at(-1) ?? ''}`;
  const command = `geo ${operation}${name} by ${user} on ${host}${stateTexts[state]}`;
  const downtimes = outages.map(({ ticket, outage }) => `${ticket} was ${downtimeText(outage)}`);
  const entry = entryOf([...run.records, ...outages.flatMap(({ outage }) => recordsOf(outage))], {
    // Users and hosts are what the command has said of itself.
    text: [command, ...downtimes].join('; ').replaceAll(/\p{Cc}/gu, ' '),
    detail: operation === 'join' ? '' : changesText(run.changes),
    isTrouble: state === 'failed' || state === 'interrupted',
  });
  return { ...entry, timeEpochMs: run.fromEpochMs };
}

const CHANGES_MAX = 6;
const IMPLIED = /^(?:\w+ (?:constraint|colocation)|record how the sites differ) /;

/** Names that were changed in the same way share their verb. Constraints and the notes of `geo apply` follow from the resources, and a grant has its own entry. */
function changesText(changes: readonly string[]): string {
  const groups = new Map<string, string[]>();
  for (const change of changes) {
    if (change.startsWith(GRANT) || IMPLIED.test(change)) continue;
    const [, verb = change, name] =
      /^((?:created|changed|removed) \w+) (\S+(?: \(.*\))?)$/.exec(change) ?? [];
    groups.set(verb, [...(groups.get(verb) ?? []), ...(name === undefined ? [] : [name])]);
  }
  const texts = [...groups].map(([verb, names]) =>
    `${verb.replace('changed name', 'named')} ${names.join(', ')}`.trim(),
  );
  const left = texts.length - CHANGES_MAX;
  return [...texts.slice(0, CHANGES_MAX), ...(left > 0 ? [`and ${String(left)} more`] : [])].join(
    '; ',
  );
}
