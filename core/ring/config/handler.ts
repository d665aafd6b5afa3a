/** `before-acquire-handler = PATH ARGUMENT…`. */
import { err, ok, type Result } from '../../base/problem.ts';
import type { Refusal } from './duration.ts';
import type { TicketHandler } from './model.ts';
import { wordsOf } from './attr-prereq.ts';

const ARGUMENTS_MAX = 14;

/** Splits at spaces and tabs; quotes have no meaning. null: the text is empty. */
export function parseHandler(text: string): Result<TicketHandler | null, Refusal> {
  const [path, ...args] = wordsOf(text);
  if (path === undefined) return ok(null);
  if (args.length <= ARGUMENTS_MAX) return ok({ path, args });
  return err({
    code: 'config-handler-arguments',
    message: `at most ${String(ARGUMENTS_MAX)} arguments are allowed, found ${String(args.length)}: put them into a script`,
  });
}

export const printHandler = (handler: TicketHandler): string =>
  [handler.path, ...handler.args].join(' ');
