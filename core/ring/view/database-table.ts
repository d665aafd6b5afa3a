/** The table of a ticket's data at each site. It needs no knowledge of the kind of data, so an arbitrator can show it too. */
import { sizeText } from '../../base/byte-size.ts';
import type { SiteDatabase } from './databases.ts';

export interface DatabaseTable {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const lagText = (bytes: number | undefined): string =>
  bytes === undefined ? '-' : sizeText(bytes);

/** The first detail identifies the data, so it stands beside the version. */
const DETAILS_BEFORE_LAGS = 1;

/** A dash stands for a value that is unknown or does not apply. */
export function databaseTable(sites: readonly SiteDatabase[]): DatabaseTable {
  const labels = [
    ...new Set(sites.flatMap(({ details = [] }) => details.map(({ label }) => label))),
  ];
  return {
    heads: [
      'Site',
      'Role',
      'Version',
      ...labels.toSpliced(DETAILS_BEFORE_LAGS, 0, 'Receive lag', 'Replay lag'),
    ],
    rows: sites.map(({ site, role, replication, details = [], ...one }) => [
      site,
      replication === undefined ? role : `${role} (${replication})`,
      one.version ?? '-',
      ...labels
        .map((label) => details.find((detail) => detail.label === label)?.text ?? '-')
        .toSpliced(
          DETAILS_BEFORE_LAGS,
          0,
          lagText(one.receiveLagBytes),
          lagText(one.replayLagBytes),
        ),
    ]),
  };
}
