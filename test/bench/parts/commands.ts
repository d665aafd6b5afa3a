// How long a person or a script waits for a command, against the start of Node itself.
import { randomInt, randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { startProcess } from '../../support/background-process.ts';
import { distDirectory } from '../../support/machine.ts';
import { makeTemporaryDirectory } from '../../support/temporary-directory.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { median, quantile, type Measure } from '../measure.ts';
import type { Part, PartContext } from '../part.ts';
import { openRingClient } from '../ring-client.ts';
import { timeCommands } from '../time-commands.ts';

const bareNode = 'node -e 0';
/** How much longer than a Node that does nothing. */
const goalsMs = { 'booth list': 15, 'geo --help': 20 } as const;
const ADDRESS = '127.0.0.1';
/** What `booth list` needs of Node: it reads a file, signs, sends, and prints. The daemon hangs up on what it sends. */
const bareClient = (configuration: string, port: number): string => `
const text = require('node:fs').readFileSync(${JSON.stringify(configuration)});
const request = require('node:crypto').createHmac('sha1', text).update(text).digest();
const socket = require('node:net').connect(${String(port)}, '${ADDRESS}', () => socket.end(request));
socket.resume().on('close', () => process.stdout.write('done'));`;

export const commandsPart: Part = {
  name: 'commands',
  title: 'Commands, from start to end',
  needs: ['geobooth-build'],
  limitSecs: { full: 45, quick: 25 },
  run: async (context) => {
    // Below the ports that systems hand out by themselves.
    const port = randomInt(20_000, 30_000);
    const configuration = await startDaemon(context, port);
    const program = (name: string): string => join(distDirectory, name);
    const commands = [
      { name: bareNode, argv: [process.execPath, '-e', '0'] },
      { name: 'client', argv: [process.execPath, '-e', bareClient(configuration, port)] },
      { name: 'booth list', argv: [program('booth'), 'list', '-c', configuration, '-s', ADDRESS] },
      { name: 'geo --help', argv: [program('geo'), '--help'] },
    ];
    const times = await timeCommands(commands, context.isQuick ? 20 : 40);
    const bare = times[bareNode] ?? [];
    const clientMs = median(times['client'] ?? []) - median(bare);
    for (const name of ['booth list', 'geo --help'] as const)
      context.report(
        measureOf(name, times[name] ?? [], bare, name === 'booth list' ? clientMs : 0),
      );
  },
};

function measureOf(
  name: keyof typeof goalsMs,
  samples: readonly number[],
  bare: readonly number[],
  clientMs: number,
): Measure {
  const [ours, reference] = [median(samples), median(bare)];
  const ownMs = ours - reference;
  // Of the runs that nobody disturbed: on a busy machine the medians tell of the neighbours.
  const atBest = (quantile(samples, 0.1) - quantile(bare, 0.1)).toFixed(1);
  const goal = `goal ${String(goalsMs[name])} ms over it`;
  const bound = `a Node that only connects ${clientMs.toFixed(1)} ms, ${String(Math.round((100 * clientMs) / ownMs))} %`;
  return {
    what: name,
    unit: 'ms',
    geobooth: ours,
    reference: { what: bareNode, value: reference },
    samples: samples.length,
    note: `${ownMs <= goalsMs[name] ? goal : `${goal}: missed; ${bound}`}; ${ownMs.toFixed(1)} ms (fastest tenth: ${atBest})`,
  };
}

/** A daemon on this machine that answers; needs no rights. Returns the path of its configuration. */
async function startDaemon(context: PartContext, port: number): Promise<string> {
  const folder = await makeTemporaryDirectory('bench');
  context.onEnd(() => folder.remove());
  const configuration = join(folder.path, 'booth.conf');
  const members = ['site = 127.0.0.1', 'site = 127.0.0.2', 'arbitrator = 127.0.0.3'];
  const key = join(folder.path, 'booth.key');
  await writeFile(key, randomUUID(), { mode: 0o600 });
  const lines = [`port = ${String(port)}`, `authfile = ${key}`, ...members, 'ticket = "web"', ''];
  await writeFile(configuration, lines.join('\n'));
  const daemon = await startProcess(join(distDirectory, 'boothd'), [
    'daemon',
    '-S',
    ...['-c', configuration],
    ...['--self', ADDRESS],
    ...['--state-dir', join(folder.path, 'state')],
    ...['-l', join(folder.path, 'booth.pid')],
    ...['--cluster', 'none'],
  ]);
  context.onEnd(() => daemon.stop());
  const client = await openRingClient(configuration);
  await waitUntil('the daemon to answer', async () => {
    if (daemon.end() !== undefined) return { ended: daemon.output() };
    await client.list(ADDRESS);
    return { ended: null };
  }).then(({ ended }) => {
    if (ended !== null) throw new Error(`the daemon ended: ${ended.slice(-500)}`);
  });
  return configuration;
}
