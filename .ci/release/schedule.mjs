// Decides which parts run at the same time.

/**
 * Calls `run` once for each part, in their order as far as they fit. A part's `cores` is what it uses on average, or else:
 * * `alone`: it measures time, needs every core or rebuilds the programs, so it runs before the others, with nothing beside it and on the real disk.
 * * `background`: it has no real timers, so it runs beneath the others at a low priority, one such part at a time.
 */
export async function schedule(parts, { capacity, run }) {
  const inTurn = async (kind) => {
    for (const part of parts.filter(({ cores }) => cores === kind)) await run(part);
  };
  await inTurn('alone');
  const labs = parts.filter(({ cores }) => typeof cores === 'number');
  await Promise.all([inTurn('background'), sideBySide(labs, capacity, run)]);
}

async function sideBySide(parts, capacity, run) {
  const waiting = new Set(parts);
  const running = new Map();
  const used = () => [...running.keys()].reduce((sum, { cores }) => sum + cores, 0);
  while (waiting.size + running.size > 0) {
    for (const part of waiting) {
      if (running.size > 0 && used() + part.cores > capacity) continue;
      waiting.delete(part);
      running.set(
        part,
        run(part).finally(() => running.delete(part)),
      );
    }
    await Promise.race(running.values());
  }
}
