/** The last events, and a search through all that this member has recorded. */
import { useEffect, useMemo, useState } from 'preact/hooks';
import type { HistoryDocument } from '../api/documents.ts';
import { historyEntries } from '../ring/history/entries.ts';
import { entryText } from '../ring/history/entry.ts';
import { LIMIT_MAX, writtenEvent } from '../ring/history/record.ts';
import { ask } from './ask.ts';
import { useNamed } from './ring-map.tsx';
import { timeText } from './words.ts';

const FIRST = 10;
const MORE = 5;
/** More than an event has on average, so that the oldest entry that is shown has all its records. */
const RECORDS_PER_ENTRY = 30;

/** `version` changes when there may be new events. */
export function History({ version }: { readonly version: string }) {
  const [text, setText] = useState('');
  const [shown, setShown] = useState(FIRST);
  const [history, setHistory] = useState<HistoryDocument | null>(null);
  const [failure, setFailure] = useState<string | null>(null);
  // The search is for the words that the page shows, which no single record has.
  const limit = Math.min(LIMIT_MAX, text === '' ? shown * RECORDS_PER_ENTRY : Infinity);
  useEffect(() => {
    let isCurrent = true;
    void ask<HistoryDocument>(`history?limit=${String(limit)}`).then((answer) => {
      if (!isCurrent) return;
      setFailure(answer.ok ? null : answer.message);
      if (answer.ok) setHistory(answer.value);
    });
    return () => {
      isCurrent = false;
    };
  }, [limit, version]);
  const named = useNamed();
  const records = history?.events;
  const entries = useMemo(
    () =>
      historyEntries(
        records?.map((one) => ({ ...one, event: writtenEvent(one.event, one) })) ?? [],
      ),
    [records],
  );
  const words = text.toLowerCase().split(' ');
  const events = entries.filter((entry) =>
    words.every((word) => word === '' || named(entryText(entry)).toLowerCase().includes(word)),
  );
  return (
    <section aria-labelledby="history">
      <header>
        <h2 id="history">Last events</h2>
        <input
          type="search"
          aria-label="Search the history"
          placeholder="Search: failover, alice, a site…"
          maxLength={100}
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
      </header>
      {failure !== null && <p class="error">{failure}</p>}
      {history !== null && events.length === 0 && <p>No event {text !== '' && 'matches'} yet.</p>}
      <ol class="events">
        {events
          .slice(-shown)
          .toReversed()
          .map(({ number, timeEpochMs, text: what, detail, isTrouble }) => (
            <li key={number}>
              <time dateTime={new Date(timeEpochMs).toISOString()}>
                {timeText(timeEpochMs, Date.now())}
              </time>{' '}
              <p class={isTrouble ? 'error' : ''}>
                {named(what)} {detail !== '' && <small>{named(detail)}</small>}
              </p>
            </li>
          ))}
      </ol>
      {(events.length > shown || records?.length === limit) && (
        <button type="button" onClick={() => setShown(shown * MORE)}>
          Show more
        </button>
      )}
    </section>
  );
}
