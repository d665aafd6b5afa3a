/** Expected failures as values: problems, and results that are a value or a problem. */
import type { Code } from './codes.ts';

/** `good` and `notice` need no action. */
export const severities = ['good', 'notice', 'warning', 'error'] as const;
export type Severity = (typeof severities)[number];

declare const received: unique symbol;

/** A code that another process has sent. It may come from a newer release, so the table of codes may lack it. */
export type ReceivedCode = string & { readonly [received]: true };

export const receivedCode = (code: string): ReceivedCode => code as ReceivedCode;

/**
 * A fault that an operator can act on, such as a mistake in the configuration, a failed write or a silent member. By
 * default it is an error or a warning with a code of codes.ts. Status reports use other codes and all severities.
 */
export interface Problem<
  C extends string = Code | ReceivedCode,
  S extends Severity = 'error' | 'warning',
> {
  /** A name that never changes, for scripts and the manual: lower-case words joined by `-`. */
  readonly code: C;
  readonly severity: S;
  /** One line that starts in lower case: what is wrong, why, and what to do. Programs must not interpret it. */
  readonly message: string;
  /** The command that fixes the problem, if the message does not name it. */
  readonly next?: string;
  /** The address of the member that is affected. */
  readonly member?: string;
  /** The system error or signal behind the problem, such as `ECONNREFUSED`. */
  readonly cause?: string;
  readonly where?: Where;
  /** The XML element that is affected, from which `where` can be computed. */
  readonly element?: ElementKey;
  /** The flag that turns this error into a warning (`--force`); absent: none. */
  readonly override?: string;
}

/** Identifies an XML element in the text of its document. */
export interface ElementKey {
  readonly tag: string;
  readonly attribute: 'id' | 'id-ref' | 'name';
  readonly value: string;
  /** The search starts after the first use of this id. */
  readonly afterId?: string;
}

/** Lines and columns count from 1. */
export interface Where {
  readonly file?: string;
  readonly line?: number;
  readonly column?: number;
}

/** Makes an error: the request is not carried out. */
export const problem = (code: Problem['code'], message: string, where?: Where): Problem => ({
  code,
  severity: 'error',
  message,
  ...(where === undefined ? {} : { where }),
});

/** Makes a warning: the request is carried out. */
export const warning = (code: Problem['code'], message: string, where?: Where): Problem => ({
  ...problem(code, message, where),
  severity: 'warning',
});

/** Converts a problem from a JSON document of another process. */
export const receivedProblem = (found: Problem<string>): Problem => ({
  ...found,
  code: receivedCode(found.code),
});

/** Makes an error that `--force` turns into a warning. */
export const unlessForced = (found: Problem, isForced: boolean): Problem =>
  isForced ? { ...found, severity: 'warning' } : { ...found, override: '--force' };

/** Adds the cause, if there is one. */
export const causedBy = (cause: string | undefined, found: Problem): Problem =>
  cause === undefined ? found : { ...found, cause };

export const hasErrors = (problems: readonly Problem[]): boolean =>
  problems.some((found) => found.severity === 'error');

/** `file:line:column: error: message [code]`, without the parts that are unknown. */
export function renderProblem(found: Problem): string {
  const place = [found.where?.file, found.where?.line, found.where?.column]
    .filter((part) => part !== undefined)
    .join(':');
  const hint = found.override === undefined ? '' : `, use ${found.override} to override`;
  return `${place === '' ? '' : `${place}: `}${found.severity}: ${found.message.replaceAll('\n', '\\n')}${hint} [${found.code}]`;
}

export type Result<T, E> = Ok<T> | Err<E>;

export interface Ok<T> {
  readonly ok: true;
  readonly value: T;
}

export interface Err<E> {
  readonly ok: false;
  readonly error: E;
}

export const ok = <T>(value: T): Ok<T> => ({ ok: true, value });

export const err = <E>(error: E): Err<E> => ({ ok: false, error });
