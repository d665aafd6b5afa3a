/**
 * Lets the main thread and one worker thread call each other's functions. Arguments and results are copied, so they must be
 * plain data. The calls of each direction arrive in order. A function that throws ends the process, like any other bug.
 */
import { MessageChannel, receiveMessageOnPort, type MessagePort } from 'node:worker_threads';
import { assert } from '../base/assert.ts';
import { secondsText } from '../base/span.ts';

export interface LineEnd {
  readonly port: MessagePort;
  /** Carries the results of `askNow`, which must not wait behind other calls. */
  readonly results: MessagePort;
  /** For data that must not wait behind calls: `receiveMessageOnPort` can take it from here at any moment. */
  readonly mailbox: MessagePort;
  readonly counters: Int32Array;
}

type Functions<Calls> = { readonly [Name in keyof Calls]: (...args: never[]) => unknown };

type Caller<Calls extends Functions<Calls>> = <Name extends keyof Calls & string>(
  name: Name,
  ...args: Parameters<Calls[Name]>
) => void;

/** The functions that the other thread serves. */
export interface Remote<Calls extends Functions<Calls>> {
  readonly tell: Caller<Calls>;
  /** Goes with the next call, or after a second. Waking a thread costs more than most calls. */
  readonly tellSoon: Caller<Calls>;
  readonly ask: <Name extends keyof Calls & string>(
    name: Name,
    ...args: Parameters<Calls[Name]>
  ) => Promise<Awaited<ReturnType<Calls[Name]>>>;
  /** Blocks until the synchronous function has returned. Only for the main thread: the worker must never wait. */
  readonly askNow: <Name extends keyof Calls & string>(
    name: Name,
    ...args: Parameters<Calls[Name]>
  ) => ReturnType<Calls[Name]>;
}

export interface ThreadLine extends Pick<LineEnd, 'mailbox'> {
  readonly serve: <Calls extends Functions<Calls>>(calls: Calls) => void;
  readonly remote: <Calls extends Functions<Calls>>() => Remote<Calls>;
  /** True if a call of this thread may not have been taken yet. Any `askNow` ends that, because calls arrive in order. */
  readonly hasCallsUnderWay: () => boolean;
  /** Changes whenever the main thread takes a call or makes one with `askNow`. */
  readonly signOfLife: () => number;
  /** Blocks the worker until `signOfLife` is another one. */
  readonly awaitSignOfLife: (last: number) => void;
  /** Ends the worker with this error, and keeps the main thread from waiting for it. */
  readonly fail: (thrown: unknown) => never;
}

const RESULTS = 0;
const SIGNS = 1;
const SOON_MS = 1000;
/** Ten times as long as the plan for the largest cluster takes. */
export const THREAD_HANG_MS = 60_000;
/** Waits are counted instead of time, because a pause of the whole process is no hang of one thread. */
const WAIT_MS = 1000;

/** The end of the main thread, and that of the worker. */
export function newLine(): readonly [LineEnd, LineEnd] {
  const [calls, results, mail] = [new MessageChannel(), new MessageChannel(), new MessageChannel()];
  const counters = new Int32Array(new SharedArrayBuffer(2 * Int32Array.BYTES_PER_ELEMENT));
  return [
    { port: calls.port1, results: results.port1, mailbox: mail.port1, counters },
    { port: calls.port2, results: results.port2, mailbox: mail.port2, counters },
  ];
}

/** `answer`: the number of an `ask`, or `now` for `askNow`. */
type Call = { readonly name: string; readonly args: unknown[]; readonly answer?: number | 'now' };
type Answer = { readonly to: number; readonly value: unknown };
type Outcome = { readonly value: unknown } | { readonly thrown: unknown };

interface Line extends LineEnd {
  readonly isMain: boolean;
  readonly served: Map<string, unknown>;
  readonly asked: Map<number, (value: unknown) => void>;
  readonly unsent: (Call | Answer)[];
  timer: NodeJS.Timeout | null;
  lastAsked: number;
  hasCallsUnderWay: boolean;
  failure: Outcome | null;
}

/** Both threads run the same build, so neither checks what it receives. */
export function openLine(end: LineEnd, side: 'main' | 'worker'): ThreadLine {
  const line: Line = {
    ...end,
    isMain: side === 'main',
    served: new Map(),
    asked: new Map(),
    unsent: [],
    timer: null,
    lastAsked: 0,
    hasCallsUnderWay: false,
    failure: null,
  };
  end.port.on('message', (messages: readonly (Call | Answer)[]) => {
    if (line.isMain) count(line, SIGNS);
    for (const message of messages) take(line, message);
  });
  return {
    mailbox: end.mailbox,
    serve: (calls) => {
      for (const [name, call] of Object.entries(calls)) line.served.set(name, call);
    },
    remote: () => remoteOf(line),
    hasCallsUnderWay: () => line.hasCallsUnderWay,
    signOfLife: () => Atomics.load(end.counters, SIGNS),
    awaitSignOfLife: (last) => void Atomics.wait(end.counters, SIGNS, last),
    fail: (thrown) => {
      const error = asPlainError(thrown);
      giveResult(line, { thrown: error });
      throw error;
    },
  };
}

/** Only an ordinary error keeps its text in another thread; a `DOMException` does not. */
function asPlainError(thrown: unknown): Error {
  const error = new Error(String(thrown));
  if (thrown instanceof Error && thrown.stack !== undefined) error.stack = thrown.stack;
  return error;
}

const remoteOf = <Calls extends Functions<Calls>>(line: Line): Remote<Calls> => ({
  tell: (name, ...args) => send(line, { name, args }),
  tellSoon: (name, ...args) => {
    line.unsent.push({ name, args });
    line.timer ??= setTimeout(() => send(line), SOON_MS).unref();
  },
  ask: (name, ...args) =>
    new Promise((resolve) => {
      line.lastAsked += 1;
      line.asked.set(line.lastAsked, resolve as (value: unknown) => void);
      send(line, { name, args, answer: line.lastAsked });
    }),
  askNow: (name, ...args) => {
    assert(line.isMain, 'only the main thread waits for the other one');
    send(line, { name, args, answer: 'now' });
    count(line, SIGNS);
    line.hasCallsUnderWay = false;
    return awaitResult(line) as ReturnType<Calls[typeof name]>;
  },
});

function send(line: Line, ...messages: readonly (Call | Answer)[]): void {
  if (line.timer !== null) clearTimeout(line.timer);
  line.timer = null;
  line.hasCallsUnderWay ||= messages.some((one) => 'name' in one);
  line.port.postMessage([...line.unsent.splice(0), ...messages]);
}

function take(line: Line, message: Call | Answer): void {
  if ('to' in message) {
    line.asked.get(message.to)?.(message.value);
    line.asked.delete(message.to);
    return;
  }
  const { name, args, answer } = message;
  const call = line.served.get(name);
  assert(typeof call === 'function', `this thread serves ${name}`);
  const value: unknown = Reflect.apply(call, undefined, args);
  if (answer === 'now') giveResult(line, { value });
  else if (answer !== undefined)
    void Promise.resolve(value).then((known) => send(line, { to: answer, value: known }));
}

function giveResult(line: Line, outcome: Outcome): void {
  line.results.postMessage(outcome);
  count(line, RESULTS);
}

/** A worker that hangs, or that Node has ended for lack of memory, must not keep the process alive. */
function awaitResult(line: Line): unknown {
  for (let waits = 0; waits < THREAD_HANG_MS / WAIT_MS; waits += 1) {
    const given = Atomics.load(line.counters, RESULTS);
    const outcome =
      line.failure ?? (receiveMessageOnPort(line.results)?.message as Outcome | undefined);
    if (outcome === undefined) Atomics.wait(line.counters, RESULTS, given, WAIT_MS);
    else if ('value' in outcome) return outcome.value;
    else {
      line.failure = outcome;
      throw outcome.thrown;
    }
  }
  const thrown = new Error(`a worker thread has not responded for ${secondsText(THREAD_HANG_MS)}`);
  line.failure = { thrown };
  throw thrown;
}

function count({ counters }: Line, index: number): void {
  Atomics.add(counters, index, 1);
  Atomics.notify(counters, index);
}
