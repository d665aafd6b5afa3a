// Runs the commands of one part, and continues after a failure.
import { runIsolated } from '../isolated.mjs';

export async function runPart({ name, commands, env, cores }, { log, limitMs, interruption }) {
  if (interruption.aborted) return { name, result: 'not run' };
  const beganAtMs = Date.now();
  const limit = AbortSignal.timeout(limitMs);
  const signal = AbortSignal.any([interruption, limit]);
  let [result, processorMs] = ['passed', 0];
  for (const command of commands) {
    const ran = await runIsolated(command, {
      env,
      log,
      signal,
      isBackground: cores === 'background',
      isOnDisk: cores === 'alone',
    });
    processorMs += ran.processorMs;
    if (!ran.isPassed) result = 'failed';
    if (signal.aborted) {
      result = interruption.aborted ? 'interrupted' : 'timed out';
      break;
    }
  }
  return { name, result, beganAtMs, endedAtMs: Date.now(), processorMs };
}
