/** What all operations on a PostgreSQL database share: the checks before them, and how a failure is reported. */
import {
  hasErrors,
  problem,
  type Problem,
  err,
  ok,
  type Result,
} from '../../../../core/base/problem.ts';
import { type CopyAsker, readCopies } from '../../../../core/client/ask-copies.ts';
import type { OwnRing } from '../../../../core/client/here/own-ring.ts';
import { PostgresFailure, problemsIn } from '../server/failure.ts';
import { type PostgresRecord, readRecord } from '../server/record.ts';
import { unknownTicket } from '../../../../core/ring/config/unknown-ticket.ts';
import type { CopiesDocument } from '../../../../core/ring/member/copies-document.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import type { Plan } from '../../../../core/operations/plan.ts';
import {
  interrupted,
  isUndone,
  type Operation,
  type Outcome,
} from '../../../../core/operations/runner.ts';

export interface Database extends CopyAsker {
  readonly ring: OwnRing;
  readonly context: OperationContext;
  /** The address of this site. */
  readonly self: string;
  /** The record of copies at the time of the survey. */
  readonly copies: CopiesDocument;
  /** null: this host has no server for the ticket yet. */
  readonly record: PostgresRecord | null;
}

export function must<T>(result: Result<T, Problem | readonly Problem[]>): T {
  if (result.ok) return result.value;
  throw new PostgresFailure(
    [result.error]
      .flat()
      .map(({ message }) => message)
      .join('; '),
  );
}

export async function openDatabase(context: OperationContext, ticket: string): Promise<Database> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok) throw new PostgresFailure(ring.error);
  const self = ownSite(ring.value, ticket);
  const asker = { ring: ring.value, ticket };
  const record = readRecord(here.stateDir, ticket);
  return { ...asker, context, self, record, copies: must(await readCopies(asker)) };
}

function ownSite({ config: { tickets }, self }: OwnRing, name: string): string {
  const [ticket, { role, address }] = [tickets.find((one) => one.name === name), must(self)];
  if (ticket === undefined)
    throw new PostgresFailure(
      unknownTicket(
        name,
        tickets.map((one) => one.name),
      ).message,
    );
  if (ticket.mode === 'manual')
    throw new PostgresFailure(
      `ticket "${name}" is manual; only a quorum can decide which copy of the data is current`,
    );
  if (role !== 'site')
    throw new PostgresFailure('this host is an arbitrator; run the command at a site');
  if (process.getuid?.() !== 0)
    throw new PostgresFailure('this command needs root; run it with sudo');
  return address.text;
}

export interface DatabasePlan<Action> extends Plan<Action> {
  /** The messages to print after the last step. */
  readonly results?: readonly string[];
}

interface ThrowingOperation<Survey, Action> {
  readonly name: string;
  readonly survey: () => Promise<Survey>;
  readonly plan: (survey: Survey) => DatabasePlan<Action>;
  /** Returns warnings. */
  readonly perform: (
    action: Action,
    survey: Survey,
    signal: AbortSignal,
  ) => Promise<readonly Problem[]>;
}

/** The code for PostgreSQL throws its failures, and the runner expects them as values. */
export function databaseOperation<Survey, Action>({
  name,
  survey,
  plan,
  perform,
}: ThrowingOperation<Survey, Action>): Operation<Survey, Action, DatabasePlan<Action>> {
  let surveyed: Result<Survey, readonly Problem[]> = err([]);
  return {
    name: `postgres ${name}`,
    survey: async () =>
      (surveyed = await survey().then(ok, (thrown: unknown) => err(problemsIn(thrown)))),
    plan,
    perform: (action, signal) =>
      perform(action, must(surveyed), signal).catch((thrown: unknown) =>
        signal.aborted ? [interrupted] : problemsIn(thrown),
      ),
  };
}

/** The problems of a run. Its errors become one that names the failed step, and says what the run has left behind. */
export function explainOutcome({
  state,
  steps,
  problems,
}: Outcome<unknown, unknown>): readonly Problem[] {
  const [first, ...others] = problems.filter(({ severity }) => severity === 'error');
  if (first === undefined || state === 'refused') return problems;
  const failed = steps.find((step) => hasErrors(step.problems));
  const rollback = others.find(({ code }) => code === 'rollback-failed');
  const left =
    rollback !== undefined
      ? `; ${rollback.message}; fix that, and run the command again`
      : steps.some(isUndone)
        ? '; the changes were rolled back'
        : steps.some((step) => step !== failed)
          ? '; the earlier steps stay done, so fix that and run the command again'
          : '';
  return [
    ...problems.filter(({ severity }) => severity !== 'error'),
    problem(
      first.code,
      `${failed === undefined ? '' : `cannot ${failed.what}: `}${first.message}${left}`,
    ),
  ];
}
