/** The one kind of error that the code for PostgreSQL throws on purpose. Its problems are meant for the operator. */
import type { Code } from '../../../../core/base/codes.ts';
import { problem, type Problem } from '../../../../core/base/problem.ts';
import { reasonOf } from '../../any-kind/reason.ts';

export class PostgresFailure extends Error {
  readonly problems: readonly Problem[];
  /** `code` applies to a cause that is only a text. */
  constructor(cause: string | readonly Problem[], code: Code = 'postgres-failed') {
    const problems = typeof cause === 'string' ? [problem(code, cause)] : cause;
    super(problems.map(({ message }) => message).join('; '));
    this.problems = problems;
  }
}

export { reasonOf };

export const problemsIn = (thrown: unknown): readonly Problem[] =>
  (thrown instanceof PostgresFailure ? thrown : new PostgresFailure(reasonOf(thrown))).problems;
