/** The major versions of PostgreSQL whose files the keeper is known to read correctly. */

export interface FileFormats {
  /** `PG_CONTROL_VERSION` of pg_control.h. */
  readonly control: number;
  /** `XLOG_PAGE_MAGIC` of xlog_internal.h. */
  readonly wal: number;
}

const FORMATS: Readonly<Record<number, FileFormats>> = {
  14: { control: 1300, wal: 0xd1_0d },
  15: { control: 1300, wal: 0xd1_10 },
  16: { control: 1300, wal: 0xd1_13 },
  17: { control: 1700, wal: 0xd1_16 },
  18: { control: 1800, wal: 0xd1_18 },
};

/** null: geobooth does not know that version. */
export const formatsOf = (major: number): FileFormats | null => FORMATS[major] ?? null;

export const unknownVersionText = (major: number): string =>
  `this release of geobooth knows PostgreSQL only up to version ${Object.keys(FORMATS).at(-1) ?? ''}, and may misread the files of version ${String(major)}`;
