/** Performs the effects of a move or a drill, and returns their results as inputs. */
import type { Defer } from '../../ring/member/ports.ts';
import {
  newProgress,
  stepProcedure,
  type Procedure,
  type ProcedureEffect,
  type ProcedureInput,
  type ProcedureTypes,
} from '../../ring/move/procedure.ts';

export interface ProcedurePorts<T extends ProcedureTypes> {
  readonly observe: (state: T['state']) => Promise<T['facts']>;
  /** Resolves also if the state cannot be saved, because stopping half-way would be worse. */
  readonly save: () => Promise<void>;
  /** null: the request has no answer. */
  readonly send: (request: T['request']) => Promise<T['answer'] | null>;
  readonly defer: Defer;
}

export interface RunningProcedure<State> {
  readonly state: () => State;
  /** Never rejects. */
  readonly ended: Promise<void>;
  /** Returns the ticket to the site it came from. */
  readonly cancel: (reason: string) => void;
  /** Something may have changed that the procedure waits for. */
  readonly changed: () => void;
}

export function driveProcedure<T extends ProcedureTypes>(
  procedure: Procedure<T>,
  first: T['state'],
  ports: ProcedurePorts<T>,
): RunningProcedure<T['state']> {
  let progress = newProgress<T>(first);
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  const give = (input: ProcedureInput<T>): void => {
    const step = stepProcedure(procedure, progress, input);
    ({ progress } = step);
    for (const effect of step.effects) void perform(effect);
  };
  const perform = async (effect: ProcedureEffect<T>): Promise<void> => {
    if (effect.kind === 'ended') return end();
    const { number } = effect;
    switch (effect.kind) {
      case 'observe':
        return give({ kind: 'observed', number, facts: await ports.observe(progress.state) });
      case 'save':
        await ports.save();
        return give({ kind: 'saved', number });
      case 'wait':
        return ports.defer(effect.spanMs, () => give({ kind: 'due', number }));
      case 'send': {
        const answer = await ports.send(effect.request);
        if (answer !== null) give({ kind: 'answered', number, answer });
      }
    }
  };
  const changed = (): void => give({ kind: 'changed' });
  changed();
  return {
    state: () => progress.state,
    ended,
    changed,
    cancel: (reason) => give({ kind: 'cancel', reason }),
  };
}
