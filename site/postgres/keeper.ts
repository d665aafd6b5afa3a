/** The loop of the keeper. The agent ends it before each change of the role, and starts a new one afterwards. */
import { setTimeout as pause } from 'node:timers/promises';
import { keepPrimary } from './keep-primary.ts';
import { keepStandby } from './keep-standby.ts';
import { type Resource, readNote } from './resource.ts';
import { linkToRing } from './ring-link.ts';

const PAUSE_MS = { calm: 500, busy: 50 } as const;

export async function runKeeper(resource: Resource): Promise<never> {
  let last = '';
  const say = (text: string): void => {
    if (text !== last) process.stderr.write(`${new Date().toISOString()} ${text}\n`);
    last = text;
  };
  // A full disk must not end the keeper.
  process.stderr.on('error', () => undefined);
  const keeper = { resource, ring: linkToRing(resource), say };
  const round =
    readNote(resource, 'phase') === 'promoted' ? keepPrimary(keeper) : keepStandby(keeper);
  for (;;) {
    const pace = await round().catch((thrown: unknown) => {
      say(thrown instanceof Error ? thrown.message : String(thrown));
      return 'calm' as const;
    });
    await pause(PAUSE_MS[pace]);
  }
}
