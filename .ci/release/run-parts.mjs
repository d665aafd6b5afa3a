// Runs parts one after the other, continues after a failure, and formats the results as a table.
import { spawn } from 'node:child_process';
import { once } from 'node:events';

/** How long a command may clean up after SIGTERM. */
const GRACE_MS = 10_000;

function signalGroup(pid, signal) {
  try {
    process.kill(-pid, signal);
  } catch (error) {
    if (error.code !== 'ESRCH') throw error;
  }
}

/** Returns whether the command succeeded. It gets a process group, so that its children do not disturb the next part. */
async function run([program, ...args], { env, signal, log }) {
  if (signal.aborted) return false;
  log([program, ...args].join(' '));
  const child = spawn(program, args, {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
  });
  await once(child, 'spawn');
  let timer;
  const stop = () => {
    signalGroup(child.pid, 'SIGTERM');
    timer = setTimeout(() => signalGroup(child.pid, 'SIGKILL'), GRACE_MS);
  };
  signal.addEventListener('abort', stop);
  const [code] = await once(child, 'exit');
  signal.removeEventListener('abort', stop);
  clearTimeout(timer);
  signalGroup(child.pid, 'SIGKILL');
  return code === 0;
}

/** The limit and the reported time do not include the preparation. */
async function runPart({ preparation, commands, env }, { limitMs, interruption, log }) {
  for (const command of preparation) {
    const isReady = await run(command, { env, signal: interruption, log });
    if (!isReady) return { result: interruption.aborted ? 'not run' : 'set-up failed' };
  }
  const startedAt = performance.now();
  const limit = AbortSignal.timeout(limitMs);
  const signal = AbortSignal.any([interruption, limit]);
  let result = 'passed';
  for (const command of commands())
    if (!(await run(command, { env, signal, log }))) result = 'failed';
  if (limit.aborted) result = 'timed out';
  if (interruption.aborted) result = 'interrupted';
  return { result, tookMs: performance.now() - startedAt };
}

export async function runParts(parts, options) {
  const results = [];
  for (const { name, ...part } of parts) {
    const log = (text) => options.log(`${name}: ${text}`);
    const outcome = await runPart(part, { ...options, log }).catch((error) => {
      log(error.message);
      return { result: 'failed' };
    });
    log(outcome.result);
    results.push({ name, ...outcome });
  }
  return results;
}

export function formatResults(results) {
  const width = Math.max('Part'.length, ...results.map(({ name }) => name.length)) + 2;
  const row = (name, result, time) =>
    `${name.padEnd(width)}${result.padEnd(14)}${time.padStart(7)}`;
  const rows = results.map(({ name, result, tookMs }) =>
    row(name, result, tookMs === undefined ? '-' : (tookMs / 60_000).toFixed(1)),
  );
  return [row('Part', 'Result', 'Minutes'), ...rows].join('\n');
}
