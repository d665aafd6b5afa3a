/** What all operations on a PostgreSQL database share: the checks before them, and how a failure is reported. */
import { type Problem, err, ok, type Result } from '../../../../core/base/problem.ts';
import { type CopyAsker, readCopies } from '../../../../core/client/ask-copies.ts';
import type { OwnRing } from '../../../../core/client/here/own-ring.ts';
import { PostgresFailure, problemsIn } from '../server/failure.ts';
import { type PostgresRecord, readRecord } from '../server/record.ts';
import type { CopiesDocument } from '../../../../core/ring/member/copies-document.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import { interrupted, type Operation } from '../../../../core/operations/runner.ts';
import type { DatabasePlan } from '../../any-kind/outcome.ts';
import { messageOf, type Refusal } from '../../any-kind/reason.ts';
import { ownSite } from '../../any-kind/own-site.ts';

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

export function must<T>(result: Result<T, Refusal | readonly Refusal[]>): T {
  if (result.ok) return result.value;
  throw new PostgresFailure(messageOf(result.error));
}

export async function openDatabase(context: OperationContext, ticket: string): Promise<Database> {
  const here = context.here();
  const ring = await here.ring();
  if (!ring.ok) throw new PostgresFailure(ring.error);
  const self = must(ownSite(ring.value, ticket));
  const asker = { ring: ring.value, ticket };
  const record = readRecord(here.stateDir, ticket);
  return { ...asker, context, self, record, copies: must(await readCopies(asker)) };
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
