/**
 * Shuts the daemon down in order: TERM or INT runs the steps one by one, each with a time limit, so that a
 * step that hangs does not prevent the later ones. A second signal ends the process at once.
 */
import type { Log } from '../ring/member/ports.ts';
import { secondsText } from '../base/span.ts';

export interface ShutdownStep {
  /** Name in log lines: `stopping: NAME`. */
  readonly name: string;
  readonly boundMs: number;
  readonly run: () => Promise<void>;
}

export interface ShutdownOptions {
  /** Called when the shutdown begins, so that steps can be added until then. */
  readonly steps: () => readonly ShutdownStep[];
  readonly log: Log;
  /** Source of the signals; default: this process. */
  readonly signals?: SignalSource;
  /** Ends the process; tests replace it. */
  readonly exit?: (code: number) => void;
}

/** Calls back with each TERM and INT from now on; the returned function stops that. */
export type SignalSource = (onSignal: (signal: NodeJS.Signals) => void) => () => void;

export interface Shutdown {
  /** Starts the shutdown; the process ends with this exit code if every step succeeds. */
  readonly begin: (reason: string, code: number) => void;
  readonly isStopping: () => boolean;
  /** Removes the signal handlers. */
  readonly uninstall: () => void;
}

/** Exit code if a step failed or took too long, or after a second signal. */
const UNCLEAN = 1;
/** Signals that start the shutdown. */
export const stopSignals = ['SIGTERM', 'SIGINT'] as const;

/** Signals sent to this process. */
export const processSignals: SignalSource = (onSignal) => {
  for (const signal of stopSignals) process.on(signal, onSignal);
  return () => {
    for (const signal of stopSignals) process.off(signal, onSignal);
  };
};

/** Makes TERM and INT start the shutdown. */
export function installShutdown(options: ShutdownOptions): Shutdown {
  const exit = options.exit ?? ((code: number): void => process.exit(code));
  let isStopping = false;
  const begin = (reason: string, code: number): void => {
    if (isStopping) return;
    isStopping = true;
    tell(options.log, 'info', `stopping: ${reason}`);
    void runSteps(options).then((isClean) => exit(isClean ? code : UNCLEAN));
  };
  const onSignal = (signal: NodeJS.Signals): void => {
    if (!isStopping) {
      begin(signal, 0);
      return;
    }
    tell(
      options.log,
      'warning',
      `second signal (${signal}): stopping at once, without the remaining steps`,
    );
    exit(UNCLEAN);
  };
  const uninstall = (options.signals ?? processSignals)(onSignal);
  return { begin, isStopping: () => isStopping, uninstall };
}

/** Runs the steps within their time limits; true: all succeeded. Never rejects. */
export async function runSteps({
  steps,
  log,
}: Pick<ShutdownOptions, 'steps' | 'log'>): Promise<boolean> {
  let isClean = true;
  for (const step of steps()) {
    const failure = await runStep(step);
    if (failure === null) continue;
    isClean = false;
    tell(log, 'warning', `stopping: ${step.name}: ${failure}`);
  }
  return isClean;
}

/** The reason why the step failed, or null. */
async function runStep(step: ShutdownStep): Promise<string | null> {
  let timer: NodeJS.Timeout | undefined;
  const tooLate = new Promise<string>((resolve) => {
    timer = setTimeout(
      () => resolve(`not finished within ${secondsText(step.boundMs)}`),
      step.boundMs,
    );
  });
  const done = Promise.resolve()
    .then(step.run)
    .then(
      () => null,
      (thrown: unknown) => (thrown instanceof Error ? thrown.message : String(thrown)),
    );
  const outcome = await Promise.race([done, tooLate]);
  clearTimeout(timer);
  return outcome;
}

const tell = (log: Log, level: 'info' | 'warning', message: string): void =>
  log.write({ level, event: 'stopping', message, fields: {} });
