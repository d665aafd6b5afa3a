/**
 * Turns the steps that set up or release the server of this host into an operation. They need no lock of the ring: the record of
 * copies, which is all that they change elsewhere, is checked by its holder.
 */
import { existsSync, realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import { routes } from '../../../../core/api/routes.ts';
import type { Code } from '../../../../core/base/codes.ts';
import { warning, type Problem } from '../../../../core/base/problem.ts';
import { PostgresFailure } from '../server/failure.ts';
import { memberAt, type OperationContext } from '../../../../core/operations/context.ts';
import type { Step } from '../../../../core/operations/plan.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import { databaseOperation, openDatabase, type Database } from './database.ts';
import type { DatabasePlan } from '../../any-kind/outcome.ts';

/** The database, while an operation works on the server of this host. */
export interface LocalDatabase extends Database {
  /** The data directory that is recorded or was named; null: it has to be found. */
  readonly pgdata: string | null;
  readonly isFromFile?: boolean;
  readonly warn: (message: string, code?: Code) => void;
}

type Work = (signal: AbortSignal) => Promise<void> | void;

export interface HostStep extends Pick<Step<Work>, 'what' | 'undo' | 'commits' | 'endsRound'> {
  readonly run: Work;
}

export interface HostWork {
  readonly steps: readonly HostStep[];
  /** The messages to print after the last step. */
  readonly results: readonly string[];
}

export interface ServerChoice {
  readonly ticket: string;
  readonly pgdata?: string | undefined;
  /** It is a step of `geo apply`. A ring file states the replication even if it names no lag. */
  readonly isFromFile?: boolean;
}

export type HostOperation = Operation<DatabasePlan<Work>, Work, DatabasePlan<Work>>;

export function hostOperation(
  context: OperationContext,
  { name, ticket, pgdata, isFromFile = false }: ServerChoice & { readonly name: string },
  workFor: (database: LocalDatabase) => Promise<HostWork>,
): HostOperation {
  const warnings: Problem[] = [];
  const warn: LocalDatabase['warn'] = (message, code = 'postgres-caution') =>
    void warnings.push(warning(code, message));
  const operation = databaseOperation<DatabasePlan<Work>, Work>({
    name,
    survey: async () => {
      const database = await openDatabase(context, ticket);
      const { steps, results } = await workFor({
        ...database,
        warn,
        isFromFile,
        pgdata: dataFolder(database, pgdata),
      });
      return {
        steps: steps.map(({ run, ...step }) => ({ ...step, member: null, action: run })),
        problems: warnings.splice(0),
        tickets: [ticket],
        results,
      };
    },
    plan: (plan) => plan,
    perform: async (work, _, signal) => {
      await work(signal);
      return warnings.splice(0);
    },
  });
  return { ...operation, needsNoLock: true };
}

const realPathOf = (path: string): string =>
  existsSync(path) ? realpathSync(path) : resolve(path);

/** Otherwise `--replace-data` or `--restored` would change another folder than the one that the operator has named. */
function dataFolder(
  { context, ticket, record }: Database,
  given: string | undefined,
): string | null {
  if (record !== null && given !== undefined && realPathOf(given) !== realPathOf(record.pgdata))
    throw new PostgresFailure(
      `--pgdata names ${given}, but the server of ticket "${ticket}" is in ${record.pgdata}; leave the option out, or first run: geo postgres release ${ticket}${context.ringOptions}`,
    );
  return record?.pgdata ?? given ?? null;
}

/** What the keeper of this site has against its data; null: nothing is known. */
export async function faultOfOwnData({ context, ticket, self }: Database): Promise<string | null> {
  const ring = await memberAt(context, self).request(routes.readiness, {});
  return (
    (ring.ok ? ring.value.findings : []).find(
      (one) =>
        one.ticket === ticket && one.member === self && /^(?:copy-unusable|data-)/.test(one.state),
    )?.message ?? null
  );
}
