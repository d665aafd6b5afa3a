/**
 * Runs every change of a ring in the same way:
 *
 * 1. It locks the ring, so that two changes do not interleave.
 * 2. It surveys the members, and lets the operation plan its steps. A plan with an error changes nothing.
 * 3. It performs the steps. After a failure or an interruption, it undoes them in reverse order.
 * 4. It records the run in the history.
 *
 * The runner keeps no state between runs: running the same operation again plans what is left. It does no I/O of its own,
 * so tests can run it against simulated members.
 */
import { hasErrors, problem, type Problem, type Result } from '../base/problem.ts';
import { batchesOf, type Plan, type Step } from './plan.ts';

export interface Operation<Survey, Action, Planned extends Plan<Action> = Plan<Action>> {
  /** For the history, such as `member remove`. */
  readonly name: string;
  /** Changes nothing. If something cannot be read, that is an error, and never "no difference". */
  readonly survey: (signal: AbortSignal) => Promise<Result<Survey, readonly Problem[]>>;
  /** A pure function. */
  readonly plan: (survey: Survey) => Planned;
  /** Every wait in it is bounded, and ends with `signal`. */
  readonly perform: (action: Action, signal: AbortSignal) => Promise<readonly Problem[]>;
  /** Observes the result, once no step is left. An error makes the run fail. */
  readonly verify?: (plans: readonly Planned[], signal: AbortSignal) => Promise<readonly Problem[]>;
  /** The run succeeds only once a new survey leaves no step to do. */
  readonly converges?: true;
  /** It must be possible while another operation holds the lock and waits for it. */
  readonly needsNoLock?: boolean;
  /** The file that describes the change. */
  readonly file?: { readonly name: string; readonly digest: string };
}

export interface RingLock {
  /** Returns why the run must not continue. */
  readonly renew: () => Promise<readonly Problem[]>;
  readonly release: () => Promise<void>;
}

export interface RunRecord extends Pick<Operation<unknown, never>, 'file'> {
  readonly operation: string;
  readonly state: 'begun' | 'done' | 'failed' | 'interrupted';
  readonly changes: readonly string[];
  readonly tickets: readonly string[];
}

/** What the runner needs from the world. */
export interface RunPorts {
  readonly lock: (signal: AbortSignal) => Promise<Result<RingLock, readonly Problem[]>>;
  /** Returns warnings. */
  readonly record: (record: RunRecord) => Promise<readonly Problem[]>;
  /** Ctrl-C. */
  readonly signal: AbortSignal;
}

export interface RunOptions<Action, Planned> {
  /** Only surveys and plans. */
  readonly isDryRun?: boolean;
  /** Called before the steps of each plan, also if the plan is refused. */
  readonly onPlan?: (plan: Planned) => void;
  /** `number` counts from 1, through all plans of the run. */
  readonly onStep?: (step: Step<Action>, number: number) => void;
}

export interface BegunStep<Action> extends Step<Action> {
  readonly problems: readonly Problem[];
  /** What its undo has returned; null: it was not undone. */
  undoProblems: readonly Problem[] | null;
}

export interface Outcome<Action, Planned> {
  /** `refused`: no step has begun. `previewed`: a dry run whose plan has no error. */
  readonly state: 'refused' | 'previewed' | 'done' | 'failed' | 'interrupted';
  /** The last plan; null: the lock or the first survey has failed. */
  readonly plan: Planned | null;
  readonly steps: readonly BegunStep<Action>[];
  /** Those of the lock, the surveys, the plans and the steps, and a failure of the rollback. */
  readonly problems: readonly Problem[];
}

interface Run<Survey, Action, Planned extends Plan<Action>> extends RunOptions<Action, Planned> {
  readonly operation: Operation<Survey, Action, Planned>;
  readonly ports: RunPorts;
  readonly plans: Planned[];
  readonly steps: BegunStep<Action>[];
  readonly problems: Problem[];
}

export async function runOperation<Survey, Action, Planned extends Plan<Action>>(
  operation: Operation<Survey, Action, Planned>,
  ports: RunPorts,
  options: RunOptions<Action, Planned> = {},
): Promise<Outcome<Action, Planned>> {
  const run: Run<Survey, Action, Planned> = {
    ...options,
    operation,
    ports,
    plans: [],
    steps: [],
    problems: [],
  };
  if (options.isDryRun === true)
    return outcomeOf(run, (await nextPlan(run)) === null ? 'refused' : 'previewed');
  const lock = await ports.lock(ports.signal);
  if (!lock.ok) return { state: 'refused', plan: null, steps: [], problems: lock.error };
  try {
    const isDone = (await performRounds(run, lock.value)) && (await isVerified(run));
    if (run.steps.length === 0) return outcomeOf(run, isDone ? 'done' : 'refused');
    const state = isDone ? 'done' : ports.signal.aborted ? 'interrupted' : 'failed';
    if (!isDone) await rollBack(run);
    await record(run, state);
    return outcomeOf(run, state);
  } finally {
    await lock.value.release();
  }
}

/** For an operation that is a step of another one, which holds the lock and writes the record. */
export const nestedPorts = (signal: AbortSignal): RunPorts => ({
  lock: () =>
    Promise.resolve({
      ok: true,
      value: { renew: () => Promise.resolve([]), release: () => Promise.resolve() },
    }),
  record: () => Promise.resolve([]),
  signal,
});

const outcomeOf = <Survey, Action, Planned extends Plan<Action>>(
  { plans, steps, problems }: Run<Survey, Action, Planned>,
  state: Outcome<Action, Planned>['state'],
): Outcome<Action, Planned> => ({ state, plan: plans.at(-1) ?? null, steps, problems });

/** null: the survey has failed, or the plan is refused. */
async function nextPlan<Survey, Action, Planned extends Plan<Action>>(
  run: Run<Survey, Action, Planned>,
): Promise<Planned | null> {
  const survey = await run.operation.survey(run.ports.signal);
  if (!survey.ok) {
    run.problems.push(...survey.error);
    return null;
  }
  const plan = run.operation.plan(survey.value);
  run.plans.push(plan);
  run.onPlan?.(plan);
  run.problems.push(...plan.problems);
  return hasErrors(plan.problems) ? null : plan;
}

/** A new member, a witness, a renamed ticket and a restart of a database each need a round of their own. */
const ROUNDS_MAX = 12;

async function performRounds<Survey, Action, Planned extends Plan<Action>>(
  run: Run<Survey, Action, Planned>,
  lock: RingLock,
): Promise<boolean> {
  for (let [round, last] = [1, '']; ; round += 1) {
    const plan = await nextPlan(run);
    if (plan === null) return false;
    const [first] = plan.steps;
    if (first === undefined) return true;
    const planned = JSON.stringify(plan.steps);
    if (planned === last || round > ROUNDS_MAX) {
      run.problems.push(
        problem('apply-failed', `the step "${first.what}" has had no lasting effect`),
      );
      return false;
    }
    last = planned;
    if (round === 1) await record(run, 'begun');
    for (const batch of batchesOf(plan.steps))
      if (!(await performBatch(run, batch, lock))) return false;
    if (!run.operation.converges && !plan.steps.some(({ endsRound }) => endsRound)) return true;
  }
}

async function isVerified<Survey, Action, Planned extends Plan<Action>>({
  operation,
  plans,
  ports,
  problems,
}: Run<Survey, Action, Planned>): Promise<boolean> {
  const found = (await operation.verify?.(plans, ports.signal)) ?? [];
  problems.push(...found);
  return !hasErrors(found);
}

export const interrupted = problem('change-interrupted', 'the command was interrupted');

async function performBatch<Survey, Action, Planned extends Plan<Action>>(
  run: Run<Survey, Action, Planned>,
  batch: readonly Step<Action>[],
  lock: RingLock,
): Promise<boolean> {
  const { signal } = run.ports;
  const obstacles = signal.aborted ? [interrupted] : await lock.renew();
  run.problems.push(...obstacles);
  if (hasErrors(obstacles)) return false;
  const begun = await Promise.all(
    batch.map(async (step, index) => {
      run.onStep?.(step, run.steps.length + index + 1);
      return { ...step, problems: await attempt(run, step.action, signal), undoProblems: null };
    }),
  );
  const problems = begun.flatMap((step) => step.problems);
  run.steps.push(...begun);
  run.problems.push(...problems);
  return !hasErrors(problems);
}

/** An exception must not skip the rollback. */
async function attempt<Survey, Action, Planned extends Plan<Action>>(
  { operation }: Run<Survey, Action, Planned>,
  action: Action,
  signal: AbortSignal,
): Promise<readonly Problem[]> {
  try {
    return await operation.perform(action, signal);
  } catch (thrown) {
    const reason = thrown instanceof Error ? thrown.message : String(thrown);
    return [signal.aborted ? interrupted : problem('apply-failed', reason)];
  }
}

/** Stops at the first failure, because the undo of an earlier step may rely on that of a later one. */
async function rollBack<Survey, Action, Planned extends Plan<Action>>(
  run: Run<Survey, Action, Planned>,
): Promise<void> {
  // The rollback continues after Ctrl-C.
  const { signal } = new AbortController();
  const open = run.steps.slice(
    Math.max(
      0,
      run.steps.findLastIndex(({ commits }) => commits),
    ),
  );
  const undo = async (step: BegunStep<Action>): Promise<readonly Problem[]> => {
    if (step.undo === undefined) return [];
    step.undoProblems = await attempt(run, step.undo, signal);
    return step.undoProblems
      .filter(({ severity }) => severity === 'error')
      .map(({ message }) =>
        problem('rollback-failed', `the step "${step.what}" could not be undone: ${message}`),
      );
  };
  for (let end = open.length; end > 0;) {
    const start = open.slice(0, end).findLastIndex(({ withPrevious }) => !withPrevious);
    const failures = (await Promise.all(open.slice(Math.max(0, start), end).map(undo))).flat();
    run.problems.push(...failures);
    end = failures.length > 0 ? 0 : start;
  }
}

export const isUndone = ({ undoProblems }: BegunStep<unknown>): boolean =>
  undoProblems !== null && !hasErrors(undoProblems);

async function record<Survey, Action, Planned extends Plan<Action>>(
  { operation: { name, file }, plans, steps, ports, problems }: Run<Survey, Action, Planned>,
  state: RunRecord['state'],
): Promise<void> {
  const planned = plans.flatMap((plan) => plan.summary ?? plan.steps.map(({ what }) => what));
  const lasting = steps.filter((step) => !hasErrors(step.problems) && !isUndone(step));
  const isWhole = state === 'begun' || state === 'done';
  problems.push(
    ...(await ports.record({
      operation: name,
      state,
      ...(file === undefined ? {} : { file }),
      changes: [...new Set(isWhole ? planned : lasting.map(({ what }) => what))],
      tickets: [...new Set(plans.flatMap(({ tickets = [] }) => tickets))],
    })),
  );
}
