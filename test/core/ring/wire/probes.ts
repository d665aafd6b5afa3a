/**
 * Unusual and invalid packets, and what a geobooth member must do with each. They are sent in this order to one member
 * that has the ticket `t`, the default `maxtimeskew`, and no other traffic.
 */
import type { RefusalReason } from '../../../../core/ring/wire/message.ts';
import { buildPacket, type PacketFields } from './build-packet.ts';

/** The decision of the wire layer. A member may still ignore a packet that is `accepted`. */
export type Verdict = 'accepted' | 'incomplete' | RefusalReason;

export interface Probe {
  readonly title: string;
  readonly bytes: Buffer;
  readonly verdict: Verdict;
  /** null: no answer. `codes` as from `codesOf`; `size` without the trailer, or null for a text. */
  readonly answer: { readonly codes: string; readonly size: number | null } | null;
  /** The sizes of the pieces in which a request is written. */
  readonly pieces?: readonly number[];
}

export interface ProbeSetting {
  readonly secret: string | null;
  readonly nowSecs: number;
  /** The ids of two sites. */
  readonly sender: number;
  readonly receiver: number;
}

type Build = (fields?: Partial<PacketFields>) => Buffer;

const DAY = 86_400;
const STRANGER = 4711;
const NOBODY = 0xffffffff;

const list = { codes: 'RLst', size: null };
const header = (codes: string): Probe['answer'] => ({ codes, size: 48 });
const whole = (codes: string): Probe['answer'] => ({ codes, size: 124 });
const index = whole('MIdx Stat');

const accepted = (title: string, bytes: Buffer, answer: Probe['answer']): Probe => ({
  title,
  bytes,
  verdict: 'accepted',
  answer,
});
const refused = (
  title: string,
  bytes: Buffer,
  verdict: Verdict,
  answer: Probe['answer'] = null,
): Probe => ({ title, bytes, verdict, answer });

/** Each packet gets a time of its own, so that it is not a replay of an earlier one. */
function builder(
  { secret, nowSecs, sender }: ProbeSetting,
  usual: Partial<PacketFields> & { readonly command: string },
): Build {
  let usecs = 0;
  return (fields) => {
    usecs += 1;
    return buildPacket({
      secret,
      secs: nowSecs,
      usecs,
      from: sender,
      size: 124,
      ...usual,
      ...fields,
    });
  };
}

/** The probes that both transports share. `taken` and `denied` are the answers. */
function authenticationProbes(
  { secret, nowSecs }: ProbeSetting,
  build: Build,
  taken: Probe['answer'],
  denied: Probe['answer'],
): readonly Probe[] {
  if (secret === null) return [];
  const deny = (title: string, fields: Partial<PacketFields>, verdict: Verdict): Probe =>
    refused(title, build(fields), verdict, denied);
  const flip = (offset: number) => (trailer: Buffer) =>
    trailer.writeUInt8(trailer.readUInt8(offset) ^ 1, offset);
  const fresh = build();
  return [
    ...[20 * DAY, DAY].map((age) =>
      deny(`${age} s old, before any fresh packet`, { secs: nowSecs - age }, 'too-old'),
    ),
    accepted('a fresh packet', fresh, taken),
    refused('the same packet again', fresh, 'replayed', denied),
    accepted(
      'older than the last packet, within maxtimeskew',
      build({ secs: nowSecs - 540 }),
      taken,
    ),
    deny('older than maxtimeskew', { secs: nowSecs - 601 }, 'too-old'),
    ...[DAY, 1000 * DAY].map((lead) =>
      deny(`${lead} s ahead`, { secs: nowSecs + lead }, 'from-the-future'),
    ),
    deny('signed with another key', { secret: 'not the key of the ring' }, 'bad-mac'),
    deny('one wrong bit at the end of the MAC', { damage: flip(23) }, 'bad-mac'),
    deny('padding that is not zero', { damage: flip(27) }, 'bad-mac'),
    ...[0, 1, 3, 8, 10, 255, 0xffffffff].flatMap((id) => [
      deny(
        `hash id ${id}, valid MAC`,
        { damage: (trailer) => trailer.writeUInt32BE(id) },
        'bad-hash-id',
      ),
      deny(
        `hash id ${id}, empty MAC`,
        { damage: (trailer) => trailer.fill(0).writeUInt32BE(id) },
        'bad-hash-id',
      ),
    ]),
    accepted('signed, but without the bit in opts', build({ opts: 0 }), taken),
  ];
}

function framingProbes({ secret }: ProbeSetting, build: Build): readonly Probe[] {
  const trailerSize = secret === null ? 0 : 28;
  return [
    accepted('an ordinary list', build(), list),
    accepted('a list that is only a header', build({ size: 48 }), list),
    { ...accepted('a list in pieces', build(), list), pieces: [7, 60, 57 + trailerSize] },
    accepted('a second request after the first', Buffer.concat([build(), build()]), list),
    accepted('zeros after the request', Buffer.concat([build(), Buffer.alloc(28)]), list),
    accepted('the largest request', build({ size: 1024 - trailerSize }), list),
    refused('one byte too many', build({ size: 1025 - trailerSize }), 'too-long'),
    refused('another magic number', build({ magic: 0x5f1ba08d }), 'bad-magic'),
    refused('another version', build({ version: 0x00010002 }), 'bad-version'),
    refused('a length below that of a header', build({ length: 47 }), 'bad-length'),
    refused('fewer bytes than announced', build({ length: 300 }), 'incomplete'),
  ];
}

export function requestProbes(setting: ProbeSetting): readonly Probe[] {
  const build = builder(setting, { command: 'CLst' });
  const attribute = (command: string, nameSize: number): Buffer =>
    build({
      command,
      size: 304,
      ticket: 't',
      attribute: 'n'.repeat(nameSize),
      value: 'v'.repeat(127),
    });
  const [invalid, denied] = [header('Rslt IArg'), header('Rslt Auth')];
  return [
    ...authenticationProbes(setting, build, list, denied),
    // The end of the payload is taken for the trailer.
    ...(setting.secret === null
      ? []
      : [refused('unsigned', build({ secret: null }), 'bad-hash-id', denied)]),
    ...framingProbes(setting, build),
    ...['Nope', 'Stat'].map((command) =>
      refused(`the command ${command}`, build({ command }), 'unknown-command', invalid),
    ),
    ...[0, STRANGER].map((from) => accepted(`a client with the id ${from}`, build({ from }), list)),
    refused(
      'a grant that is only a header',
      build({ command: 'CGnt', size: 48 }),
      'bad-ticket-name',
      whole('Rslt IArg'),
    ),
    refused(
      'an unterminated ticket name',
      build({ command: 'CGnt', ticket: 't'.repeat(64) }),
      'bad-ticket-name',
      whole('Rslt IArg'),
    ),
    accepted(
      'a revoke without a holder',
      build({ command: 'CRvk', ticket: 't' }),
      whole('Rslt Tidl'),
    ),
    accepted('the longest attribute', attribute('ASet', 63), header('Rslt')),
    refused('setting an unterminated name', attribute('ASet', 64), 'bad-attribute', invalid),
    refused(
      'getting an unterminated name',
      attribute('AGet', 64),
      'bad-attribute',
      header('Rslt NAtr'),
    ),
  ];
}

/** Well-formed messages that the rules of the ticket decide. */
function ticketProbes({ sender, receiver }: ProbeSetting, build: Build): readonly Probe[] {
  const heartbeat = (term: number, leader = sender): Buffer =>
    build({ command: 'HrtB', leader, term, validFor: 30 });
  const revoke = (): Buffer => build({ command: 'Revk', reason: 'Admn', term: 7 });
  const candidacy = (term: number, reason: string): Buffer =>
    build({ command: 'RVot', leader: sender, term, reason });
  return [
    accepted('a heartbeat', heartbeat(7), whole('Ack. HrtB')),
    accepted('the same holder in a lower term', heartbeat(6), whole('Ack. HrtB')),
    accepted('a revoke by the holder', revoke(), whole('Ack. Revk')),
    accepted('a second revoke', revoke(), whole('Ack. Revk')),
    accepted('a candidate in an old term (R11)', candidacy(2, 'Admn'), whole('RJC! RVot TOdt')),
    accepted('a failover after the revoke (R15)', candidacy(8, 'TLst'), whole('RJC! RVot Outd')),
    accepted('a grant after the revoke', candidacy(9, 'Admn'), whole('VtFr RVot')),
    accepted('a heartbeat for another site', heartbeat(10, receiver), null),
  ];
}

export function datagramProbes(setting: ProbeSetting): readonly Probe[] {
  const build = builder(setting, { command: 'Stat', ticket: 't', leader: NOBODY });
  return [
    ...authenticationProbes(setting, build, index, null),
    ...(setting.secret === null
      ? []
      : [refused('unsigned', build({ secret: null }), 'not-authenticated')]),
    accepted('an ordinary status request', build(), index),
    accepted('extra bytes that the length counts', build({ size: 180 }), index),
    refused('a wrong length', build({ length: 130 }), 'bad-length'),
    ...['Nope', 'CLst'].map((command) =>
      refused(`the command ${command}`, build({ command }), 'unknown-command'),
    ),
    refused('the attribute bit', build({ opts: 5 }), 'attribute-over-udp'),
    accepted('a sender that is not a member', build({ from: STRANGER }), null),
    accepted('a ticket that is not configured', build({ ticket: 'missing' }), null),
    ...[0, STRANGER].map((leader) => accepted(`the leader ${leader}`, build({ leader }), null)),
    ...ticketProbes(setting, build),
  ];
}
