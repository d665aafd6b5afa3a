/**
 * The step function that carries out a move or a drill: observe, decide, save, send, and wait for the next event.
 * Every request has a number, so a late answer or timer never counts for a later request.
 */

export interface ProcedureTypes {
  readonly state: unknown;
  readonly facts: unknown;
  readonly request: object;
  readonly answer: object;
}

/** What has happened since the last decision. At most one of `answer` and `cancelReason` is set. */
export interface News<T extends ProcedureTypes> {
  readonly answer: T['answer'] | null;
  readonly cancelReason: string | null;
  /** The last request, unless an earlier decision has had its answer. */
  readonly open: T['request'] | null;
}

export interface Ruling<T extends ProcedureTypes> {
  readonly state: T['state'];
  /** It is sent when the state has been saved. */
  readonly request: T['request'] | null;
  /** Saves the state even without a request. */
  readonly mustSave: boolean;
  /** Time until the next decision if nothing happens before; null: the procedure has ended. */
  readonly waitMs: number | null;
}

export type Procedure<T extends ProcedureTypes> = (
  state: T['state'],
  facts: T['facts'],
  news: News<T>,
) => Ruling<T>;

export interface Progress<T extends ProcedureTypes> extends News<T> {
  readonly state: T['state'];
  /** The number of the observation, save or timer that is awaited. */
  readonly awaited: number;
  readonly phase:
    | { readonly kind: 'waiting' | 'observing' | 'ended' }
    | { readonly kind: 'saving'; readonly ruling: Ruling<T> };
  /** The number of `open`. */
  readonly sent: number | null;
  /** Something has changed since the last observation began. */
  readonly isOutdated: boolean;
}

export type ProcedureInput<T extends ProcedureTypes> =
  | { readonly kind: 'changed' }
  | { readonly kind: 'cancel'; readonly reason: string }
  | { readonly kind: 'due' | 'saved'; readonly number: number }
  | { readonly kind: 'observed'; readonly number: number; readonly facts: T['facts'] }
  | { readonly kind: 'answered'; readonly number: number; readonly answer: T['answer'] };

export type ProcedureEffect<T extends ProcedureTypes> =
  | { readonly kind: 'observe' | 'save'; readonly number: number }
  | { readonly kind: 'wait'; readonly number: number; readonly spanMs: number }
  | { readonly kind: 'send'; readonly number: number; readonly request: T['request'] }
  | { readonly kind: 'ended' };

export interface ProcedureStep<T extends ProcedureTypes> {
  readonly progress: Progress<T>;
  readonly effects: readonly ProcedureEffect<T>[];
}

/** The input `changed` starts it. */
export const newProgress = <T extends ProcedureTypes>(state: T['state']): Progress<T> => ({
  state,
  awaited: 0,
  phase: { kind: 'waiting' },
  sent: null,
  open: null,
  answer: null,
  cancelReason: null,
  isOutdated: false,
});

export function stepProcedure<T extends ProcedureTypes>(
  procedure: Procedure<T>,
  progress: Progress<T>,
  input: ProcedureInput<T>,
): ProcedureStep<T> {
  const { phase, awaited, sent } = progress;
  const ignored = { progress, effects: [] };
  if ('number' in input && input.number !== (input.kind === 'answered' ? sent : awaited))
    return ignored;
  switch (input.kind) {
    case 'changed':
    case 'due':
      return observeSoon(progress);
    case 'cancel':
      return observeSoon({ ...progress, cancelReason: input.reason });
    case 'answered':
      return observeSoon({ ...progress, answer: input.answer });
    case 'observed':
      return decide(procedure, progress, input.facts);
    case 'saved':
      return phase.kind === 'saving' ? carryOut(progress, phase.ruling) : ignored;
  }
}

function observeSoon<T extends ProcedureTypes>(progress: Progress<T>): ProcedureStep<T> {
  if (progress.phase.kind !== 'waiting')
    return { progress: { ...progress, isOutdated: true }, effects: [] };
  const number = progress.awaited + 1;
  return {
    progress: { ...progress, awaited: number, phase: { kind: 'observing' }, isOutdated: false },
    effects: [{ kind: 'observe', number }],
  };
}

function decide<T extends ProcedureTypes>(
  procedure: Procedure<T>,
  before: Progress<T>,
  facts: T['facts'],
): ProcedureStep<T> {
  const { cancelReason, open } = before;
  const answer = cancelReason === null ? before.answer : null;
  const ruling = procedure(before.state, facts, { answer, cancelReason, open });
  const isClosed = answer !== null || ruling.request !== null;
  const progress = {
    ...before,
    state: ruling.state,
    cancelReason: null,
    ...(isClosed ? { sent: null, open: null, answer: null } : {}),
  };
  if (!ruling.mustSave && ruling.request === null && ruling.waitMs !== null)
    return carryOut(progress, ruling);
  const number = progress.awaited + 1;
  return {
    progress: { ...progress, awaited: number, phase: { kind: 'saving', ruling } },
    effects: [{ kind: 'save', number }],
  };
}

function carryOut<T extends ProcedureTypes>(
  before: Progress<T>,
  { request, waitMs }: Ruling<T>,
): ProcedureStep<T> {
  if (waitMs === null)
    return { progress: { ...before, phase: { kind: 'ended' } }, effects: [{ kind: 'ended' }] };
  const number = before.awaited + 1;
  const sends = request === null ? [] : [{ kind: 'send', number, request } as const];
  const progress: Progress<T> = {
    ...before,
    awaited: number,
    phase: { kind: 'waiting' },
    ...(request === null ? {} : { sent: number, open: request }),
  };
  if (waitMs > 0 && !progress.isOutdated && progress.answer === null)
    return { progress, effects: [...sends, { kind: 'wait', number, spanMs: waitMs }] };
  const next = observeSoon(progress);
  return { ...next, effects: [...sends, ...next.effects] };
}
