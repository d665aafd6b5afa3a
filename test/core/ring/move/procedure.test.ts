import { expect, test } from 'vitest';
import {
  newProgress,
  stepProcedure,
  type Procedure,
  type ProcedureInput,
} from '../../../../core/ring/move/procedure.ts';

interface Types {
  state: object[];
  facts: 'send' | 'wait';
  request: object;
  answer: object;
}

/** It collects its answers, and sends a request whenever the facts say so. */
const collect: Procedure<Types> = (state, facts, { answer }) => ({
  state: answer === null ? state : [...state, answer],
  request: facts === 'send' ? {} : null,
  mustSave: false,
  waitMs: 1000,
});

function begin() {
  let progress = newProgress<Types>([]);
  const give = (input: ProcedureInput<Types>) => {
    const step = stepProcedure(collect, progress, input);
    ({ progress } = step);
    return step.effects.map(({ kind }) => kind);
  };
  const observe = (facts: Types['facts']) =>
    give({ kind: 'observed', number: progress.awaited, facts });
  const send = (): number => {
    give({ kind: 'changed' });
    expect(observe('send')).toEqual(['save']);
    expect(give({ kind: 'saved', number: progress.awaited })).toEqual(['send', 'wait']);
    return progress.awaited;
  };
  return { give, observe, send, answers: () => progress.state };
}

test('the late answer and the timer of an earlier request do not count for the next one', () => {
  const { give, observe, send, answers } = begin();
  const [first, second] = [send(), send()];
  expect(give({ kind: 'answered', number: first, answer: { first } })).toEqual([]);
  expect(give({ kind: 'due', number: first })).toEqual([]);
  expect(give({ kind: 'answered', number: second, answer: { second } })).toEqual(['observe']);
  observe('wait');
  expect(answers()).toEqual([{ second }]);
});

test('a change during an observation causes exactly one more', () => {
  const { give, observe } = begin();
  expect([1, 2, 3].flatMap(() => give({ kind: 'changed' }))).toEqual(['observe']);
  expect([...observe('wait'), ...observe('wait')]).toEqual(['observe', 'wait']);
});

test('an answer that arrives with a cancellation is not lost', () => {
  const { give, observe, send, answers } = begin();
  give({ kind: 'answered', number: send(), answer: {} });
  give({ kind: 'cancel', reason: 'Ctrl-C' });
  expect([...observe('wait'), ...observe('wait')]).toEqual(['observe', 'wait']);
  expect(answers()).toHaveLength(1);
});
