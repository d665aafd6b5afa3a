/** Encodes and decodes the datagrams with which members test UDP between them. They name no ticket, and only geobooth has them. */
import type { MemberId } from '../../base/address.ts';
import { err, ok, type Result } from '../../base/problem.ts';
import type { AuthKey } from './authentication.ts';
import { HEADER, HEADER_BYTES, OPT_MARKED, TICKET_MESSAGE_BYTES, viewOf } from './byte-layout.ts';
import { probeCommands, type ProbeCommand } from './codes.ts';
import { authenticate, readDatagramHeader, type Refusal } from './decode-datagram.ts';
import { assemble, plain } from './encode.ts';
import type { SentAt } from './message.ts';

export interface Probe {
  readonly command: ProbeCommand;
  readonly from: MemberId;
  /** A `pong` repeats the nonce of its `ping`, so a recorded one proves nothing later. */
  readonly nonce: number;
}

export const encodeProbe = (
  { command, from, nonce }: Probe,
  sentAt: SentAt,
  key: AuthKey | null,
): Uint8Array =>
  assemble(
    TICKET_MESSAGE_BYTES,
    { ...plain, from, command: probeCommands.codeOf(command), options: nonce, marks: OPT_MARKED },
    { sentAt, key },
  );

export const isProbe = (bytes: Uint8Array): boolean =>
  bytes.length >= HEADER_BYTES &&
  probeCommands.nameOf(viewOf(bytes).getUint32(HEADER.command)) !== null;

export function openProbe(bytes: Uint8Array, key: AuthKey | null): Result<Probe, Refusal> {
  const header = readDatagramHeader(bytes);
  if (!header.ok) return header;
  const { from, options: nonce } = header.value;
  const mac = key === null ? null : authenticate(bytes, key);
  if (mac?.ok === false) return err({ reason: mac.error, from });
  const command = probeCommands.nameOf(header.value.command);
  return command === null ? err({ reason: 'unknown-command', from }) : ok({ command, from, nonce });
}
