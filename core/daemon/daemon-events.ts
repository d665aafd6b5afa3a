/** Sends every event of the daemon to its log, to the event stream of HTTP clients, to the history and to the metrics. */
import { nodeFiles } from '../host/node-files.ts';
import type { Log, LogEvent } from '../ring/member/ports.ts';
import { newTally, type Tally } from '../ring/metrics/tally.ts';
import { levelOf, logProblem, openLogger } from './daemon-log.ts';
import { eventNotifiers } from './alert/send-alerts.ts';
import { recordEvents, type EventRecorder, type HistoryListener } from './history/follow-log.ts';
import { eventFeed, publishing, type EventFeed } from './http/event-feed.ts';
import type { DaemonSettings } from './settings.ts';

export interface EventOrigin {
  readonly epochMs: number;
  /** The address of the client whose request has caused the event. */
  readonly client: string | null;
}

export interface DaemonEvents {
  /** Each event written here goes to all of them. */
  readonly log: Log;
  /** Writes an event of the lease thread, with the time at which it has happened there. */
  readonly writeEarlier: (event: LogEvent, origin: EventOrigin) => void;
  readonly stream: EventFeed;
  readonly history: EventRecorder;
  readonly tally: Tally;
  /** Starts to write the history; call it when the state directory is locked. Returns what closes it. */
  readonly openHistory: () => () => Promise<void>;
  /** Why events do not reach the webhook; null: they do, or there is none. */
  readonly webhookTrouble: () => string | null;
  /** Call it with the new settings after a reload. */
  readonly follow: (settings: DaemonSettings) => void;
  /** Writes the remaining log lines. */
  readonly close: () => Promise<void>;
}

export function daemonEvents(settings: DaemonSettings, isInBackground: boolean): DaemonEvents {
  let inForce = settings;
  let origin: EventOrigin | null = null;
  const epochMs = (): number => origin?.epochMs ?? Date.now();
  const logger = openLogger(() => inForce, isInBackground, epochMs);
  const stream = eventFeed({ epochMs });
  const history = recordEvents({ self: settings.self.address.text, epochMs });
  const tally = newTally();
  const kept = publishing(history.recording(logger), stream);
  const log: Log = {
    write: (event) => {
      kept.write(event);
      tally.onEvent(event);
    },
  };
  let webhookTrouble: DaemonEvents['webhookTrouble'] = () => null;
  return {
    webhookTrouble: () => webhookTrouble(),
    log,
    writeEarlier: (event, from) => {
      origin = from;
      history.during(from.client, () => log.write(event));
      origin = null;
    },
    stream,
    history,
    tally,
    openHistory: () => {
      const onFinding = (found: Parameters<typeof logProblem>[1]): void => {
        logProblem(log, found);
      };
      const notifiers = eventNotifiers(settings, onFinding);
      ({ webhookTrouble } = notifiers);
      const onDrafts: HistoryListener['onDrafts'] = (drafts) => {
        tally.onDrafts(drafts);
        notifiers.onDrafts(drafts);
      };
      const listener = { ...notifiers, onDrafts };
      history.open({ files: nodeFiles, dir: settings.stateDir, onFinding, listener });
      return async () => {
        await Promise.all([notifiers.close(), history.close()]);
      };
    },
    follow: (changed) => {
      inForce = changed;
      logger.setLevel(levelOf(changed));
    },
    close: logger.close,
  };
}
