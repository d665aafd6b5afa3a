/** The columns that PostgreSQL adds to the table of the sites. */
import { spanText } from '../../../../core/base/span.ts';
import {
  DETAIL_LENGTH_MAX,
  type DatabaseFacts,
} from '../../../../core/ring/member/keeper-report.ts';

type Details = NonNullable<DatabaseFacts['details']>;

const listText = (names: readonly string[] | undefined): string =>
  names === undefined ? '-' : names.join(', ') || 'none';

function archiverText(archiver: DatabaseFacts['archiver']): string {
  if (archiver === undefined) return '-';
  const { state, waitingFiles } = archiver;
  return waitingFiles === 0 ? state : `${state}, ${String(waitingFiles)} waiting`;
}

function commitText(wait: DatabaseFacts['commitWait']): string {
  if (wait === undefined) return '-';
  return wait.cause === undefined ? 'none waits' : `${spanText(wait.ageMs)} for ${wait.cause}`;
}

export const detailsOf = (facts: Omit<DatabaseFacts, 'role'>): Details => [
  { label: 'Timeline', text: String(facts.timeline ?? '-') },
  { label: 'Oldest commit', text: commitText(facts.commitWait) },
  { label: 'Archiver', text: archiverText(facts.archiver) },
  { label: 'Slots', text: listText(facts.slots?.map(({ name }) => name)) },
  { label: 'Pending restart', text: listText(facts.pendingRestart) },
];

/** For a report, which the daemon would refuse if a text were too long. */
export const withDetails = (facts: DatabaseFacts): DatabaseFacts => ({
  ...facts,
  kind: 'postgres',
  details: detailsOf(facts).map(({ label, text }) => ({
    label,
    text: text.length > DETAIL_LENGTH_MAX ? `${text.slice(0, DETAIL_LENGTH_MAX - 3)}...` : text,
  })),
});
