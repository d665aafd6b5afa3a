/** The format of recording.json, and the keys with which it is recorded. */

/** The content of each authfile, and the key that booth makes of it. Each character is one byte. */
export const keys = {
  text: { file: 'the key of the recording', secret: 'the key of the recording' },
  padded: { file: ' \t8 bytes!\r\n\n', secret: '8 bytes!' },
  binary: { file: ' \xe9\x00\xfe binary \n', secret: ' \xe9\x00\xfe binary \n' },
  longest: { file: `${'01234567'.repeat(8)}\n`, secret: '01234567'.repeat(8) },
} as const;
export type KeyName = keyof typeof keys;
export const keyNames: readonly KeyName[] = ['text', 'padded', 'binary', 'longest'];

export interface Packet {
  readonly kind: 'datagram' | 'request' | 'answer';
  /** The source address in the IP header. */
  readonly sender: string;
  /** The key in the sender's configuration. */
  readonly key: KeyName | null;
  readonly hex: string;
}

/** One run of booth or geostore. */
export interface ClientRun {
  readonly command: string;
  readonly server: string;
  readonly code: number | null;
  readonly stdout: string;
  readonly packets: readonly Packet[];
}

export interface RecordedRing {
  readonly name: string;
  readonly config: string;
  readonly runs: readonly ClientRun[];
  readonly datagrams: readonly Packet[];
}

export interface Recording {
  /** The version of Debian's package. */
  readonly booth: string;
  /** For each address, the id that boothd wrote into its lock file. */
  readonly memberIds: Readonly<Record<string, number>>;
  readonly rings: readonly RecordedRing[];
}
