/** Extracts booth's datagrams and TCP streams from the Ethernet frames of a lab. */
import { headerOf } from './dissect.ts';
import type { Packet } from './model.ts';

export interface Captured extends Pick<Packet, 'kind' | 'sender'> {
  readonly bytes: Buffer;
}

export interface Capture {
  readonly datagrams: readonly Captured[];
  readonly onFrame: (frame: Buffer) => void;
  /** Returns the requests and answers since the last call. */
  takeStreams(): readonly Captured[];
}

/** One direction of a connection. Segments are kept by sequence number, so that a retransmission counts once. */
interface Stream extends Pick<Packet, 'kind' | 'sender'> {
  readonly segments: Map<number, Buffer>;
}

const [IPV4, TCP, UDP, BOOTH_PORT] = [0x0800, 6, 17, 9929];

export function newCapture(): Capture {
  const datagrams: Captured[] = [];
  const streams = new Map<string, Stream>();
  const onSegment = (sender: string, segment: Buffer): void => {
    const data = segment.subarray((segment.readUInt8(12) >> 4) * 4);
    if (data.length === 0) return;
    const name = `${sender} ${segment.toString('hex', 0, 4)}`;
    const kind = segment.readUInt16BE(0) === BOOTH_PORT ? 'answer' : 'request';
    const stream: Stream = streams.get(name) ?? { kind, sender, segments: new Map() };
    stream.segments.set(segment.readUInt32BE(4), data);
    streams.set(name, stream);
  };
  return {
    datagrams,
    onFrame: (frame) => {
      if (frame.readUInt16BE(12) !== IPV4) return;
      const ip = frame.subarray(14);
      const sender = ip.subarray(12, 16).join('.');
      const payload = ip.subarray((ip.readUInt8(0) & 0xf) * 4, ip.readUInt16BE(2));
      if (ip[9] === UDP) datagrams.push({ kind: 'datagram', sender, bytes: payload.subarray(8) });
      if (ip[9] === TCP) onSegment(sender, payload);
    },
    takeStreams: () => {
      const messages = [...streams.values()].flatMap(messagesOf);
      streams.clear();
      return messages;
    },
  };
}

/** A request is everything that the client wrote. Answers are split by their length field. */
function messagesOf({ kind, sender, segments }: Stream): readonly Captured[] {
  const messages: Captured[] = [];
  for (let rest = Buffer.concat([...segments.values()]); rest.length > 0;) {
    const size = kind === 'request' ? rest.length : headerOf(rest).length;
    if (size < 48 || size > rest.length) throw new Error(`${sender} sent an incomplete ${kind}`);
    messages.push({ kind, sender, bytes: rest.subarray(0, size) });
    rest = rest.subarray(size);
  }
  return messages;
}
