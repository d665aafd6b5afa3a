/** Describes the run of a command that changes the ring, such as `geo apply`, for the log and the history. */
import { isRecord } from '../../base/json.ts';
import type { LogEvent } from '../../base/log-event.ts';

export const changeStates = ['begun', 'done', 'failed', 'interrupted'] as const;

export interface ChangeRun {
  readonly operation: string;
  readonly state: (typeof changeStates)[number];
  /** User and host are what the command says of itself. */
  readonly user: string;
  readonly host: string;
  /** What this member has authenticated. */
  readonly credential: string;
  /** Where the request came from; absent: a release before 0.9.0 has made the record. */
  readonly address?: string;
  readonly file?: { readonly name: string; readonly digest: string };
  readonly changes: string[];
  readonly tickets: string[];
}

/** Long records would push older ones out of the history. */
const CHANGES_MAX = 50;
const CHANGE_CHARACTERS_MAX = 200;
const DIGEST_DIGITS = 12;

/** A control character could forge a line of the log or of the history. */
const plain = (text: string): string => text.replaceAll(/\p{Cc}/gu, ' ');

function shortened(changes: readonly string[]): string[] {
  const kept = changes
    .slice(0, CHANGES_MAX)
    .map((one) =>
      one.length > CHANGE_CHARACTERS_MAX ? `${one.slice(0, CHANGE_CHARACTERS_MAX - 1)}…` : one,
    )
    .map(plain);
  const left = changes.length - kept.length;
  return left === 0 ? kept : [...kept, `and ${String(left)} more`];
}

/** Such as `geo apply ring.yaml (3f2a9c01b7de) by alice on paris`. */
export function runText({ operation, file, user, host }: ChangeRun): string {
  const digest = file?.digest.replace(/^sha256:/, '').slice(0, DIGEST_DIGITS);
  const input = file === undefined ? '' : ` ${file.name} (${digest ?? ''})`;
  return plain(`geo ${operation}${input} by ${user} on ${host}`);
}

const stateTexts: Readonly<Record<ChangeRun['state'], readonly [string, string]>> = {
  begun: ['has begun', '; planned: '],
  done: ['is complete', ': '],
  failed: ['has failed', '; its changes may be incomplete: '],
  interrupted: ['was interrupted', '; its changes may be incomplete: '],
};

/** The history makes its record from this event. */
export function changeEvent(run: ChangeRun): LogEvent {
  const { operation, state, user, host, credential, address, file, tickets } = run;
  const changes = shortened(run.changes);
  const [verb, lead] = stateTexts[state];
  const input = file === undefined ? {} : { file: { name: file.name, digest: file.digest } };
  return {
    level: state === 'begun' || state === 'done' ? 'info' : 'warning',
    event: 'change',
    message: `${runText(run)} ${verb}${changes.length === 0 ? '' : lead}${changes.join('; ')}`,
    fields: {
      operation,
      state,
      user,
      host,
      credential,
      ...(address && { address }),
      ...input,
      changes,
      tickets,
    },
  };
}

const isText = (value: unknown): value is string => typeof value === 'string';
const textsIn = (value: unknown): string[] => (Array.isArray(value) ? value.filter(isText) : []);

/** Reads the fields of a log event, or the field `change` of a stored record; null: it is not a run. */
export function changeRunIn(value: unknown): ChangeRun | null {
  if (!isRecord(value)) return null;
  const { operation, user, host, credential, address, file } = value;
  const state = changeStates.find((one) => one === value['state']);
  if (state === undefined || !isText(operation) || !isText(credential)) return null;
  if (!isText(user) || !isText(host)) return null;
  const { name, digest } = isRecord(file) ? file : {};
  return {
    operation,
    state,
    user,
    host,
    credential,
    ...(isText(address) ? { address } : {}),
    ...(isText(name) && isText(digest) ? { file: { name, digest } } : {}),
    changes: textsIn(value['changes']),
    tickets: textsIn(value['tickets']),
  };
}

export interface RunBook {
  readonly note: (run: ChangeRun, nowMs: number) => void;
  /** The run that is changing the ticket, for people; null: none. */
  readonly changeOf: (ticket: string, nowMs: number) => string | null;
}

/** A command that was killed never reports its end. */
const RUN_MS_MAX = 30 * 60_000;
/** The report that shows a restart may arrive just after the end of the run. */
const LATE_MS = 10_000;

/** Remembers the latest run, so that the stops that it causes are not taken for failures. A lock keeps runs apart. */
export function runBook(): RunBook {
  let latest: { readonly run: ChangeRun; readonly untilMs: number } | null = null;
  return {
    note: (run, nowMs) => {
      latest = { run, untilMs: nowMs + (run.state === 'begun' ? RUN_MS_MAX : LATE_MS) };
    },
    changeOf: (ticket, nowMs) =>
      latest !== null && nowMs < latest.untilMs && latest.run.tickets.includes(ticket)
        ? runText(latest.run)
        : null,
  };
}
