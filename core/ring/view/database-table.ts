/** The table of a ticket's database, as the terminal and the page show it. */
import { sizeText } from '../../base/byte-size.ts';
import type { SiteDatabase } from './databases.ts';

export const DATABASE_HEADS = [
  'Site',
  'Role',
  'Version',
  'Timeline',
  'Receive lag',
  'Replay lag',
  'Archiver',
  'Slots',
  'Pending restart',
] as const;

const lagText = (bytes: number | undefined): string =>
  bytes === undefined ? '-' : sizeText(bytes);
const listText = (names: readonly string[] | undefined): string =>
  names === undefined ? '-' : names.join(', ') || 'none';

/** A dash stands for a value that is unknown or does not apply. */
export const databaseCells = ({
  site,
  role,
  replication,
  archiver,
  ...one
}: SiteDatabase): readonly string[] => [
  site,
  replication === undefined ? role : `${role} (${replication})`,
  one.version ?? '-',
  String(one.timeline ?? '-'),
  lagText(one.receiveLagBytes),
  lagText(one.replayLagBytes),
  archiver === undefined
    ? '-'
    : `${archiver.state}${archiver.waitingFiles === 0 ? '' : `, ${String(archiver.waitingFiles)} waiting`}`,
  listText(one.slots?.map(({ name }) => name)),
  listText(one.pendingRestart),
];
