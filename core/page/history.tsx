/** The last events, and a search through all that this member has recorded. */
import { useEffect, useState } from 'preact/hooks';
import type { HistoryDocument } from '../api/documents.ts';
import { briefText, newestFirst } from '../ring/history/overview.ts';
import { writtenEvent } from '../ring/history/record.ts';
import { ask } from './ask.ts';
import { useNamed } from './ring-map.tsx';
import { timeText } from './words.ts';

const FIRST = 10;
const MORE = 5;

/** `version` changes when there may be new events. */
export function History({ version }: { readonly version: string }) {
  const [text, setText] = useState('');
  const [limit, setLimit] = useState(FIRST);
  const [history, setHistory] = useState<HistoryDocument | null>(null);
  const [failure, setFailure] = useState<string | null>(null);
  useEffect(() => {
    let isCurrent = true;
    const query = new URLSearchParams({ limit: String(limit), text });
    void ask<HistoryDocument>(`history?${query.toString()}`).then((answer) => {
      if (!isCurrent) return;
      setFailure(answer.ok ? null : answer.message);
      if (answer.ok) setHistory(answer.value);
    });
    return () => {
      isCurrent = false;
    };
  }, [text, limit, version]);
  const named = useNamed();
  const records = (history?.events ?? []).map((one) => ({
    ...one,
    event: writtenEvent(one.event, one),
  }));
  const events = newestFirst(records);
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
        {events.map((event) => (
          <li key={event.number} class={event.outcome === 'failed' ? 'error' : ''}>
            <time dateTime={new Date(event.timeEpochMs).toISOString()}>
              {timeText(event.timeEpochMs, Date.now())}
            </time>{' '}
            {briefText(event, named)}
          </li>
        ))}
      </ol>
      {records.length === limit && (
        <button type="button" onClick={() => setLimit(limit * MORE)}>
          Show more
        </button>
      )}
    </section>
  );
}
