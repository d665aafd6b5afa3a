/** Fetches the history of another member over HTTPS. */
import { HistoryDocument, type RunElsewhere } from '../../../api/documents.ts';
import { type Problem, err, ok, type Result, receivedProblem } from '../../../base/problem.ts';
import {
  chooseRecords,
  LIMIT_MAX,
  writtenEvent,
  type HistoryChoice,
} from '../../../ring/history/record.ts';
import type { WholeHistory } from '../../../ring/history/verify-files.ts';
import { askApi } from '../../../client/ask-api.ts';
import type { Call } from '../../terminal/command.ts';
import { selectedPeer } from '../../terminal/selected-peer.ts';
import { REQUEST_MS } from '../../../client/dial.ts';

export interface SiteHistory extends WholeHistory {
  /** When the daemon ran on other nodes of its site. */
  readonly elsewhere: readonly RunElsewhere[];
}

/** Resolves with the chosen events, and with the faults of the whole history. */
export async function askRemoteHistory(
  call: Call,
  choice: HistoryChoice,
): Promise<Result<SiteHistory, readonly Problem[]>> {
  const peer = await selectedPeer(call);
  if (!peer.ok) return err([peer.error]);
  // The request cannot name a site, so all records are fetched and chosen here.
  const limit = choice.site === null ? choice.limit : LIMIT_MAX;
  const query = new URLSearchParams({ limit: String(limit) });
  if (choice.ticket !== null) query.set('ticket', choice.ticket);
  if (choice.sinceEpochMs !== null) query.set('sinceEpochMs', String(choice.sinceEpochMs));
  const path = `/history?${query.toString()}`;
  const question = { method: 'GET', path, timeoutMs: call.requestTimeoutMs ?? REQUEST_MS } as const;
  const asked = await askApi(peer.value, { ...question, answer: HistoryDocument });
  if (!asked.ok) return err(asked.error.problems);
  const { events, faults, elsewhere = [] } = asked.value;
  return ok({
    records: chooseRecords(
      events.map(({ about, event, ...rest }) => ({
        ...rest,
        event: writtenEvent(event, { ...rest, about }),
      })),
      choice,
    ),
    faults: faults.map(receivedProblem),
    elsewhere,
  });
}
