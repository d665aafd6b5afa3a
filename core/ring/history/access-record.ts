/** Makes the history records for an audit from the events of `base/access-event.ts`. */
import { accessActions } from '../../base/access-event.ts';
import { isRecord } from '../../base/json.ts';
import type { LogEvent } from '../../base/log-event.ts';
import type { AccessFacts, HistoryDraft } from './record.ts';

/** Reads the field `access` of a stored record; null: it is none. */
export function accessFactsIn(value: unknown): AccessFacts | null {
  const { action, credential, address } = isRecord(value) ? value : {};
  return typeof action === 'string' && typeof credential === 'string' && typeof address === 'string'
    ? { action, credential, address }
    : null;
}

/** null: the event is about something else, or nothing has changed. */
export function accessDraft(
  { event, message, fields }: LogEvent,
  timeEpochMs: number,
): HistoryDraft | null {
  if (!accessActions.some((one) => one === event) || fields['isChanged'] === false) return null;
  const access = accessFactsIn({ ...fields, action: event });
  const { ticket } = fields;
  return (
    access && {
      timeEpochMs,
      event: 'access',
      ticket: typeof ticket === 'string' ? ticket : null,
      site: null,
      term: null,
      by: access.credential,
      isForced: event === 'force-asked',
      outcome: 'done',
      why: message,
      access,
    }
  );
}
