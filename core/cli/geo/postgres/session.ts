/** What the commands of `geo postgres` share: their checks, their steps, and the rollback after a failure. */
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import type { Code } from '../../../base/codes.ts';
import { warning } from '../../../base/problem.ts';
import { exitCode } from '../../../client/exit-code.ts';
import { reasonOf } from '../../../host/postgres/owner.ts';
import type { PostgresRecord } from '../../../host/postgres/record.ts';
import { PostgresFailure } from '../../../host/postgres/server.ts';
import { openDatabase, type Database } from '../../../operations/database/database.ts';
import type { Call } from '../../terminal/command.ts';
import { postgresCommand } from './postgres-command.ts';
import { untilSignalled } from '../../terminal/interruption.ts';
import { runQuietly } from '../../terminal/run-quietly.ts';
import { ringWords, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { ringReadiness } from '../fetch/ring-from-http.ts';

export interface Session extends Database {
  readonly call: Call;
  readonly terminal: Terminal;
}

const codeOf = (thrown: unknown): Code =>
  thrown instanceof PostgresFailure ? thrown.code : 'postgres-failed';

export const sessionCommand = (
  work: (session: Session) => Promise<void>,
): ReturnType<typeof postgresCommand> =>
  postgresCommand(async ({ call, terminal, context, ticket }) => {
    const database = await openDatabase(context, ticket);
    if (database.record !== null) checkSameData(call, ticket, database.record);
    await work({ ...database, call, terminal });
  });

const realPathOf = (path: string): string =>
  existsSync(path) ? realpathSync(path) : resolve(path);

/** Otherwise `--replace-data` or `--restored` would change another folder than the one that the operator has named. */
function checkSameData({ flags }: Call, ticket: string, { pgdata }: PostgresRecord): void {
  const given = flags.get('--pgdata');
  if (given !== undefined && realPathOf(given) !== realPathOf(pgdata))
    throw new PostgresFailure(
      `--pgdata names ${given}, but the server of ticket "${ticket}" is in ${pgdata}; leave the option out, or first run: geo postgres release ${ticket}${ringWords(flags)}`,
    );
}

export interface Step {
  /** Completes "would ...". */
  readonly what: string;
  readonly run: () => Promise<void> | void;
  /** Also called if `run` has failed, so it must cope with any part of the work. */
  readonly undo?: () => Promise<void> | void;
}

/** False with `--dry-run`, which only lists the steps. After a failure or Ctrl-C, the steps are undone in reverse order. */
export async function runSteps(
  { call, terminal }: Session,
  steps: readonly Step[],
): Promise<boolean> {
  if (terminal.account !== undefined)
    terminal.account.steps = [...(terminal.account.steps ?? []), ...steps.map(({ what }) => what)];
  if (call.flags.has('--dry-run')) {
    for (const { what } of steps) tell(terminal, 'info', `would ${what}`);
    return false;
  }
  const begun: Step[] = [];
  const interruption = untilSignalled();
  const stop = new AbortController();
  // A lost terminal must not leave the server stopped.
  process.on('SIGHUP', () => undefined);
  process.stderr.on('error', () => undefined);
  void interruption.signalled.then(() => stop.abort());
  try {
    for (const step of steps) {
      if (stop.signal.aborted) throw new PostgresFailure('interrupted');
      tell(
        terminal,
        'info',
        `step ${String(begun.unshift(step))} of ${String(steps.length)}: ${step.what}`,
      );
      await step.run();
    }
    return true;
  } catch (thrown) {
    throw new PostgresFailure(
      `cannot ${begun[0]?.what ?? 'begin'}: ${reasonOf(thrown)}${await rollBack(begun)}`,
      codeOf(thrown),
    );
  } finally {
    interruption.forget();
  }
}

/** Stops at the first failure: a later step could start a server that must not run. */
async function rollBack(begun: readonly Step[]): Promise<string> {
  for (const { what, undo } of begun) {
    try {
      await undo?.();
    } catch (thrown) {
      return `; the rollback has failed too, at the step "${what}": ${reasonOf(thrown)}; fix that, and run the command again`;
    }
  }
  if (begun.some(({ undo }) => undo !== undefined)) return '; the changes were rolled back';
  return begun.length > 1
    ? '; the earlier steps stay done, so fix that and run the command again'
    : '';
}

/** Runs another command of geo for the same ring. What it prints is shown only if it fails. */
export async function geo({ call }: Session, ...words: readonly string[]): Promise<void> {
  const { exit, said } = await runQuietly(call, words);
  if (exit !== exitCode.success) throw new PostgresFailure(said);
}

export const warnOf = (
  { terminal }: Session,
  message: string,
  code: Code = 'postgres-caution',
): void => void tellErrors(terminal, [warning(code, message)]);

/** What the keeper of this site has against its data; null: nothing is known. */
export async function faultOfOwnData({ call, ticket, self }: Session): Promise<string | null> {
  const ring = await ringReadiness(call);
  return (
    (ring.ok ? ring.value.findings : []).find(
      (one) =>
        one.ticket === ticket && one.member === self && /^(?:copy-unusable|data-)/.test(one.state),
    )?.message ?? null
  );
}
