/**
 * Runs `geo postgres restart TICKET`. Standbys come first, because they need new programs and higher limits before their primary has
 * them. They can take a lower limit only after the primary, and are then restarted again.
 */
import { limitNames } from '../../../host/postgres/control-file.ts';
import { PostgresFailure, waitFor } from '../../../host/postgres/server.ts';
import { whileWaiting } from '../../terminal/progress.ts';
import { tell } from '../../terminal/terminal.ts';
import { allKeepers, isCurrentAt, noteAt, orderTask, type KeeperAt } from './keepers.ts';
import { postgresCommand, runSteps } from './session.ts';

const CATCH_UP_MS = 600_000;

export const postgresRestart = postgresCommand(async (session) => {
  const {
    terminal,
    ticket,
    copies: { holder, sites },
  } = session;
  const keepers = allKeepers(session);
  const notes = await Promise.all(keepers.map(noteAt));
  const [standbys, primary] = [keepers.slice(0, -1), keepers.at(-1)];
  if (primary?.at !== holder || notes.at(-1)?.role !== 'primary')
    throw new PostgresFailure(
      `no site runs the primary; see "geo status ${ticket}"`,
      'postgres-order-failed',
    );
  await Promise.all(keepers.map((keeper) => orderTask(keeper, { kind: 'check', changes: {} })));
  const wereCurrent = standbys.filter(({ at }) =>
    sites.some(({ address, isBehind }) => address === at && !isBehind),
  );
  const restart = (keeper: KeeperAt): Promise<void> =>
    whileWaiting(terminal, { what: `the restart at ${keeper.at}`, leftMs: null }, async () => {
      await orderTask(keeper, { kind: 'restart' });
      for (const standby of wereCurrent) {
        const isBack = async (): Promise<boolean> =>
          (await noteAt(standby)).isStreaming && isCurrentAt(session, primary.at, standby.at);
        if (!(await waitFor(isBack, CATCH_UP_MS, 200)))
          throw new PostgresFailure(
            `${standby.at} has not caught up; see "geo status ${ticket}"`,
            'postgres-not-caught-up',
          );
      }
    });
  const changedLimits =
    notes.at(-1)?.pendingRestart.filter((name) => limitNames.includes(name)) ?? [];
  // A standby that does not need the first restart for a limit already has a higher one.
  const again = standbys.filter((_, index) =>
    changedLimits.some((name) => notes[index]?.pendingRestart.includes(name) === false),
  );
  const steps = [
    ...standbys.map((one) => ({
      what: `restart the standby at ${one.at}`,
      run: () => restart(one),
    })),
    {
      what: `restart the primary at ${primary.at}, which ends its connections`,
      run: () => restart(primary),
    },
    ...again.map((one) => ({
      what: `restart the standby at ${one.at} again, for the new limits of the primary`,
      run: () => restart(one),
    })),
  ];
  if (await runSteps(session, steps))
    tell(terminal, 'info', `all servers of ticket "${ticket}" have restarted`);
});
