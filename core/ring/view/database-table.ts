/** The table of a ticket's data at each site. It needs no knowledge of the kind of data, so an arbitrator can show it too. */
import { sizeText } from '../../base/byte-size.ts';
import type { SiteDatabase } from './databases.ts';

export interface DatabaseTable {
  readonly heads: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const lagText = (bytes: number | undefined): string =>
  bytes === undefined ? '-' : sizeText(bytes);

const LAGS = [
  ['Receive lag', 'receiveLagBytes'],
  ['Replay lag', 'replayLagBytes'],
] as const;

/** The first detail identifies the data, so it stands beside the version. */
const DETAILS_BEFORE_LAGS = 1;

/** A dash stands for a value that is unknown or does not apply. A column that no site reports is left out. */
export function databaseTable(sites: readonly SiteDatabase[]): DatabaseTable {
  const labels = [
    ...new Set(sites.flatMap(({ details = [] }) => details.map(({ label }) => label))),
  ];
  const lags = LAGS.filter(([, field]) => sites.some((one) => one[field] !== undefined));
  return {
    heads: [
      'Site',
      'Role',
      'Version',
      ...labels.toSpliced(DETAILS_BEFORE_LAGS, 0, ...lags.map(([head]) => head)),
    ],
    rows: sites.map(({ site, role, replication, details = [], ...one }) => [
      site,
      replication === undefined ? role : `${role} (${replication})`,
      one.version ?? '-',
      ...labels
        .map((label) => details.find((detail) => detail.label === label)?.text ?? '-')
        .toSpliced(DETAILS_BEFORE_LAGS, 0, ...lags.map(([, field]) => lagText(one[field]))),
    ]),
  };
}
