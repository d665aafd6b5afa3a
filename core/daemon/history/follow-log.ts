/** Builds the history of the tickets from the log events of a member. */
import type { Problem } from '../../base/problem.ts';
import { askerBook, type AskerBook } from '../../ring/history/who-asked.ts';
import { observe, viewAfter } from '../../ring/history/events-to-records.ts';
import { newTicketView, type TicketView } from '../../ring/history/ticket-view.ts';
import { memberDrafts, type HistoryDraft, type HistoryRecord } from '../../ring/history/record.ts';
import type { Log, LogEvent } from '../../ring/member/ports.ts';
import type { Files } from '../../host/files.ts';
import { keepHistory, type HistoryKeeper } from './background-writer.ts';
import { accessDraft } from '../../ring/history/access-record.ts';

export interface EventRecorder {
  /** Wraps a log so that its events are recorded. */
  readonly recording: (log: Log) => Log;
  /** Attributes events that are logged while `call` runs to this client. */
  readonly during: (client: string | null, call: () => void) => void;
  /** Starts to write; call it after the state directory is locked. */
  readonly open: (place: HistoryPlace) => void;
  /** Records what has happened before this daemon has started, and calls back when that is on disk. */
  readonly addEarlier: (drafts: readonly HistoryDraft[], onStored: () => void) => void;
  readonly close: () => Promise<void>;
  /** Names of users who requested changes, exchanged between members. */
  readonly askers: Askers;
}

export interface Askers extends Pick<AskerBook, 'from' | 'wantedOf'> {
  /** Records what the member reports, unless it is known already. */
  readonly learn: (member: string, told: readonly HistoryRecord[]) => void;
}

export interface HistoryPlace {
  readonly files: Files;
  readonly dir: string;
  readonly onFinding: (found: Problem) => void;
  readonly listener: HistoryListener;
}

/** Also gets the events; every call must return at once. */
export interface HistoryListener {
  /** Called once with the existing records. */
  readonly onOpened: (records: readonly HistoryRecord[]) => void;
  /** Called at once with each new event, even if it cannot be written. */
  readonly onDrafts: (drafts: readonly HistoryDraft[]) => void;
  /** Called with new records once they are on disk. */
  readonly onKept: (records: readonly HistoryRecord[]) => void;
}

export interface RecorderOptions {
  /** Address of this member. */
  readonly self: string;
  readonly epochMs: () => number;
}

const isOwn = ({ told }: HistoryRecord): boolean => told === undefined;

interface Heard {
  readonly event: LogEvent;
  readonly timeEpochMs: number;
  readonly client: string | null;
}

/** Events that may wait until the history has been read. */
const EARLY_MAX = 10_000;

function draftsOf(
  heard: Heard,
  views: Map<string, TicketView>,
  self: string,
): readonly HistoryDraft[] {
  const access = accessDraft(heard.event, heard.timeEpochMs);
  if (access !== null) return [access];
  const ticket = heard.event.fields['ticket'];
  if (typeof ticket !== 'string') return memberDrafts(heard.event, heard.timeEpochMs);
  const { view, drafts } = observe(views.get(ticket) ?? newTicketView, { ...heard, self });
  views.set(ticket, view);
  return drafts;
}

/** False: the history knows this state of a node already. Each new daemon reports all nodes again. */
function noteNode(offline: Set<string>, { node }: HistoryDraft): boolean {
  if (node === undefined) return true;
  if (node.isOnline) return offline.delete(node.name);
  const isNews = !offline.has(node.name);
  offline.add(node.name);
  return isNews;
}

/** Keeps events in memory until `open` is called. */
export function recordEvents({ self, epochMs }: RecorderOptions): EventRecorder {
  const views = new Map<string, TicketView>();
  let early: Heard[] | null = [];
  let keeper: HistoryKeeper | null = null;
  let listener: HistoryListener | null = null;
  let client: string | null = null;
  const book = askerBook(self);
  const offline = new Set<string>();

  const take = (heard: Heard): void => {
    const drafts = draftsOf(heard, views, self).filter((draft) => noteNode(offline, draft));
    if (drafts.length === 0) return;
    listener?.onDrafts(drafts);
    keeper?.add(drafts);
  };
  const goOnAfter = (records: readonly HistoryRecord[]): void => {
    for (const record of records) {
      const { ticket } = record;
      noteNode(offline, record);
      if (ticket !== null) views.set(ticket, viewAfter(views.get(ticket) ?? newTicketView, record));
    }
    const missed = early ?? [];
    early = null;
    for (const heard of missed) take(heard);
  };
  return {
    recording: (log) => ({
      write: (event) => {
        log.write(event);
        const heard = { event, timeEpochMs: epochMs(), client };
        if (early === null) take(heard);
        else if (early.length < EARLY_MAX) early.push(heard);
      },
    }),
    addEarlier: (drafts, onStored) => keeper?.add(drafts, onStored),
    during: (from, call) => {
      client = from;
      try {
        call();
      } finally {
        client = null;
      }
    },
    open: ({ listener: wants, ...place }) => {
      listener = wants;
      const onOpened = (records: readonly HistoryRecord[]): void => {
        book.open(records);
        wants.onOpened(records.filter(isOwn));
        goOnAfter(records);
      };
      const onKept = (records: readonly HistoryRecord[]): void => {
        book.add(records);
        wants.onKept(records.filter(isOwn));
      };
      keeper = keepHistory({ ...place, epochMs, onOpened, onKept });
    },
    askers: {
      ...book,
      learn: (member, told) => {
        const news = book.news(member, told, epochMs());
        if (news.length > 0) keeper?.add(news);
      },
    },
    close: async () => keeper?.close(),
  };
}
