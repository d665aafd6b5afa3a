/** Sends and receives messages as lines of JSON over a local socket or pipe. */
import type { Duplex } from 'node:stream';
import { parseJson } from '../base/json.ts';

/** Longest line accepted: enough for lists of a thousand tickets. */
const LINE_MAX_BYTES = 16 << 20;

/** Calls back with each parsed line; a line that is too long or not JSON closes the connection. */
export function readJsonLines(socket: Duplex, onValue: (value: unknown) => void): void {
  let parts: Buffer[] = [];
  let sizeBytes = 0;
  socket.on('data', (chunk: Buffer) => {
    let rest = chunk;
    for (let end = rest.indexOf(10); end >= 0; end = rest.indexOf(10)) {
      const line = Buffer.concat([...parts, rest.subarray(0, end)]).toString('utf8');
      rest = rest.subarray(end + 1);
      parts = [];
      sizeBytes = 0;
      const value = parseJson(line);
      if (value === undefined) socket.destroy();
      else onValue(value);
    }
    parts.push(rest);
    sizeBytes += rest.length;
    if (sizeBytes > LINE_MAX_BYTES) socket.destroy();
  });
}

/** Sends one value as one line; calls back when it was written or cannot be. */
export function writeJsonLine(socket: Duplex, value: unknown, done?: () => void): void {
  if (socket.writable) socket.write(`${JSON.stringify(value)}\n`, () => done?.());
  else done?.();
}
