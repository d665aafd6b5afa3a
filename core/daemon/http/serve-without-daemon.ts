/** Makes `geo host serve` answer HTTP requests exactly while no daemon of the ring does. */
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { type Listening } from './listen.ts';
import type { Log } from '../../ring/member/ports.ts';
import { hearClaims, isAnswered } from './host-claim.ts';
import { localSocketIn } from '../../client/here/member-and-key.ts';

/** How often to check whether a daemon that made no claim has stopped. */
const LOOK_MS = 1000;

export interface Turns {
  /** Stops answering for good. */
  readonly end: () => Promise<void>;
}

/** `open` starts to answer. Fails when another process already does this on this host. */
export async function takeTurns(
  stateDir: string,
  open: () => Promise<Listening>,
  log: Log,
): Promise<Result<Turns, Problem>> {
  let serving: Listening | null = null;
  let isOver = false;
  let settling: Promise<void> = Promise.resolve();
  let settle = (): Promise<void> => Promise.resolve();
  const look = (): void => {
    settling = settling.then(() => settle());
  };
  const claims = await hearClaims(stateDir, look);
  if (!claims.ok) return claims;
  settle = async () => {
    if (isOver || claims.value.isClaimed()) {
      if (serving !== null) {
        await serving.close();
        serving = null;
        const message = isOver
          ? 'stopped answering requests for this host'
          : 'the daemon answers requests now; waiting until it stops';
        log.write({ level: 'info', event: 'host-leaves', message, fields: {} });
      }
      claims.value.giveWay();
    } else if (serving === null && !(await isAnswered(localSocketIn(stateDir)))) {
      serving = await open();
      const message = 'answering requests for this host until its daemon starts';
      log.write({ level: 'info', event: 'host-serves', message, fields: {} });
    }
  };
  const timer = setInterval(look, LOOK_MS);
  look();
  await settling;
  return ok({
    end: async () => {
      clearInterval(timer);
      isOver = true;
      look();
      await settling;
      claims.value.close();
    },
  });
}
