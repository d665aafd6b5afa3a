/** Builds packets, including invalid ones, from docs/protocol.md#packets. It uses none of the product's encoders. */
import { createHmac } from 'node:crypto';

export interface PacketFields {
  readonly command: string;
  readonly from: number;
  readonly secs: number;
  readonly usecs: number;
  /** null: the packet has no trailer and no time. */
  readonly secret: string | null;
  /** The size without the trailer. */
  readonly size: number;
  readonly opts?: number;
  readonly magic?: number;
  readonly version?: number;
  readonly length?: number;
  readonly reason?: string;
  readonly result?: string;
  readonly ticket?: string;
  readonly leader?: number;
  readonly term?: number;
  readonly validFor?: number;
  readonly attribute?: string;
  readonly value?: string;
  /** Changes the trailer after the packet is signed. */
  readonly damage?: (trailer: Buffer) => unknown;
}

export function buildPacket(fields: PacketFields): Buffer {
  const { secret, size } = fields;
  const isSigned = secret !== null;
  const body = Buffer.alloc(size);
  const places = [
    [0, fields.opts ?? Number(isSigned)],
    [4, isSigned ? fields.secs : 0],
    [8, isSigned ? fields.usecs : 0],
    [12, fields.magic ?? 0x5f1ba08c],
    [16, fields.version ?? 0x00010003],
    [20, fields.from],
    [24, fields.length ?? size + (isSigned ? 28 : 0)],
    [28, fields.command],
    [40, fields.reason],
    [44, fields.result],
    [48, fields.ticket],
    [112, fields.attribute ?? fields.leader],
    [116, fields.term],
    [120, fields.validFor],
    [176, fields.value],
  ] as const;
  for (const [offset, value] of places) {
    if (typeof value === 'number') body.writeUInt32BE(value, offset);
    if (typeof value === 'string') body.write(value, offset);
  }
  if (!isSigned) return body;
  const trailer = Buffer.alloc(28);
  trailer.writeUInt32BE(2);
  createHmac('sha1', secret).update(body).digest().copy(trailer, 4);
  fields.damage?.(trailer);
  return Buffer.concat([body, trailer]);
}
