// Shows a test the Ethernet frames of a lab. A frame may be seen more than once, and also if it is then dropped.
import { spawn } from 'node:child_process';
import { EventEmitter, once } from 'node:events';
import type { Lab } from './lab.ts';
import { networkOf } from './namespace-holder.ts';

/** Returns a function that waits until `onFrame` has seen all frames that were sent before its call. */
export async function captureFrames(
  lab: Pick<Lab, 'network' | 'onDispose'>,
  onFrame: (frame: Buffer) => void,
): Promise<() => Promise<void>> {
  const command = [networkOf(lab.network.pid), 'perl', 'test/lab/capture.pl'];
  const child = spawn('nsenter', command, { stdio: ['pipe', 'pipe', 'inherit'] });
  lab.onDispose(() => void child.stdin.end());
  const marks = new EventEmitter();
  child.on('exit', (code) => code === 0 || marks.emit('error', new Error('capture.pl has failed')));
  let rest: Buffer = Buffer.alloc(0);
  child.stdout.on('data', (chunk: Buffer) => {
    rest = Buffer.concat([rest, chunk]);
    while (rest.length >= 4 && rest.length >= 4 + rest.readUInt32BE(0)) {
      const frame = rest.subarray(4, 4 + rest.readUInt32BE(0));
      rest = rest.subarray(4 + frame.length);
      if (frame.length > 0) onFrame(frame);
      else marks.emit('mark');
    }
  });
  const flush = async (): Promise<void> => {
    child.stdin.write('.');
    await once(marks, 'mark');
  };
  await flush();
  return flush;
}
