/**
 * Sends ticket events to a webhook in order, each repeatedly until it is accepted. The events come from
 * the history, so that a restarted daemon continues after the last accepted one.
 */
import {
  webhookMessage,
  webhookPauseMs,
  type WebhookSender,
  type WebhookMessage,
} from '../../ring/alert/webhook.ts';
import { warning, type Problem } from '../../base/problem.ts';
import type { HistoryRecord } from '../../ring/history/record.ts';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import type { Files } from '../../host/files.ts';
import { statePath } from '../../host/state-files.ts';

export interface WebhookQueue {
  /** Call once with the history at the start. */
  readonly open: (records: readonly HistoryRecord[]) => void;
  /** Returns at once. */
  readonly add: (records: readonly HistoryRecord[]) => void;
  /** Why events do not arrive; null: the last attempts have not all failed. */
  readonly trouble: () => string | null;
  /** Stops sending; the remaining events follow after the next start. */
  readonly close: () => void;
}

export interface WebhookOptions {
  readonly url: string;
  readonly sender: WebhookSender;
  readonly files: Pick<Files, 'read'>;
  /** The state directory. */
  readonly dir: string;
  readonly epochMs: () => number;
  readonly onFinding: (found: Problem) => void;
  /** null: accepted; else the reason. */
  readonly post: (url: string, message: WebhookMessage) => Promise<string | null>;
  /** Pause before the next attempt, by the number of failures in a row. */
  readonly pauseMs?: (failures: number) => number;
}

/** An event that was not accepted by this age is dropped. */
const AGE_MS_MAX = 24 * 3_600_000;
export const WEBHOOKS_WAITING_MAX = 1000;
/** Fewer failures in a row may be a restart of the receiver. */
const FAILING_FROM = 3;

/** File with the number of the last event that was accepted or dropped. */
export const toldPath = (dir: string): string => statePath(dir, 'webhook-told');

/** A new webhook starts with the next event. */
async function unsent(
  records: readonly HistoryRecord[],
  files: WebhookOptions['files'],
  path: string,
): Promise<readonly HistoryRecord[]> {
  const told = await lastTold(files, path);
  const newest = records.at(-1)?.number ?? 0;
  if (told === null) void writeTold(path, newest);
  return records.filter(({ number }) => number > settledUpTo(told, newest));
}

/** Sends nothing until `open` is called. */
export function sendWebhooks(options: WebhookOptions): WebhookQueue {
  const { url, sender, files, dir, epochMs, onFinding, post } = options;
  const pauseMs = options.pauseMs ?? webhookPauseMs;
  const path = toldPath(dir);
  let waiting: readonly HistoryRecord[] = [];
  let isOpen = false;
  let isSending = false;
  let isClosed = false;
  let pause: NodeJS.Timeout | null = null;
  let failures = 0;
  let trouble: string | null = null;

  const settle = async (record: HistoryRecord): Promise<void> => {
    waiting = waiting.filter(({ number }) => number > record.number);
    await writeTold(path, record.number);
  };
  const send = async (): Promise<void> => {
    for (let record = waiting[0]; record !== undefined && !isClosed; record = waiting[0]) {
      const failure = await post(url, webhookMessage(record, sender, epochMs()));
      if (failure === null) trouble = null;
      else if (failures + 1 >= FAILING_FROM) trouble = failingText(url, failure, waiting.length);
      const isTooOld = failure !== null && epochMs() - record.timeEpochMs > AGE_MS_MAX;
      if (failure === null || isTooOld) {
        if (isTooOld)
          onFinding(dropped(`event ${String(record.number)}: it is older than 24 h`, url));
        failures = 0;
        await settle(record);
        continue;
      }
      failures += 1;
      if (failures === 1) onFinding(notTaken(url, failure));
      pause = setTimeout(() => {
        pause = null;
        run();
      }, pauseMs(failures));
      pause.unref();
      return;
    }
  };
  const run = (): void => {
    if (!isOpen || isSending || isClosed || pause !== null) return;
    isSending = true;
    void send().finally(() => {
      isSending = false;
      if (waiting.length > 0) run();
    });
  };
  const keep = (all: readonly HistoryRecord[]): void => {
    const surplus = all.length - WEBHOOKS_WAITING_MAX;
    if (surplus > 0) onFinding(dropped(`${String(surplus)} events: too many are queued`, url));
    waiting = all.slice(Math.max(0, surplus));
    run();
  };
  return {
    open: (records) => {
      void unsent(records, files, path).then((missed) => {
        isOpen = true;
        keep([...missed, ...waiting]);
      });
    },
    add: (records) => {
      keep([...waiting, ...records]);
    },
    trouble: () => trouble,
    close: () => {
      isClosed = true;
      if (pause !== null) clearTimeout(pause);
    },
  };
}

/** A new webhook gets only new events. Numbers restart at 1 if the history was lost. */
const settledUpTo = (told: number | null, newest: number): number =>
  told === null ? newest : told > newest ? 0 : told;

/** If this fails, some events are sent again after a restart, with the same id. */
const writeTold = (path: string, number: number): Promise<void> =>
  writeFileAtomic(path, `${String(number)}\n`, 0o600).catch(() => undefined);

async function lastTold(files: Pick<Files, 'read'>, path: string): Promise<number | null> {
  const bytes = await files.read(path, 64).catch(() => null);
  const text = bytes === null ? '' : new TextDecoder().decode(bytes).trim();
  return /^\d{1,15}$/.test(text) ? Number(text) : null;
}

/** Path and query may contain secrets, so messages name only the host. */
const hostOf = (url: string): string => new URL(url).host;

const notTaken = (url: string, failure: string): Problem =>
  warning(
    'webhook-failed',
    `the webhook at ${hostOf(url)} did not accept an event: ${failure}; the daemon keeps trying for 24 h`,
  );

const failingText = (url: string, failure: string, count: number): string =>
  `the webhook at ${hostOf(url)} keeps failing: ${failure}; undelivered events: ${String(count)}`;

const dropped = (what: string, url: string): Problem =>
  warning('webhook-given-up', `the webhook at ${hostOf(url)} will not get ${what}`);
