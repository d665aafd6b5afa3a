/**
 * Drives the step function of a Pacemaker site: performs its effects in order, and returns their results as inputs. The
 * daemon gives it real tools and clocks (`site/io/pacemaker/run-pacemaker.ts`), the simulator virtual ones.
 */
import { after } from '../../core/base/instant.ts';
import type { Problem } from '../../core/base/problem.ts';
import type { Clock, ClusterPort, Log } from '../../core/ring/member/ports.ts';
import type { PacemakerEffect, PacemakerInput, SeatClaim, ToolCall } from './contract.ts';
import type { ToolExit } from './crm-ticket-arguments.ts';
import { type PacemakerState, isGrantedThere, ticketIn } from './state.ts';
import { nextWakeAt, stepPacemaker } from './step.ts';

export interface PacemakerWorld {
  /** Its alarm belongs to this site alone. */
  readonly clock: Clock;
  readonly log: Log;
  /** Runs a tool, and returns how to end it early; `done` is called later, or not at all if it was ended. */
  readonly run: (call: ToolCall, done: (exit: ToolExit) => void) => () => void;
  /** Calls something soon, but not from within this call. */
  readonly defer: (call: () => void) => void;
}

export interface PacemakerDriver {
  readonly port: Required<
    Omit<ClusterPort, 'renew' | 'noteSuccessors' | 'onChange' | 'onGivingUp' | 'onStops'>
  >;
  readonly takeSeat: (claim: SeatClaim, done: (taken: SeatTaken) => void) => void;
  readonly storeMemory: (text: string, done: (failure: Problem | null) => void) => void;
  /** Calls when another host of this site has started the daemon; from then on the site does nothing. */
  readonly onSeatLost: (call: () => void) => void;
  /** The configuration of the cluster has changed. */
  readonly lookSoon: () => void;
  readonly state: () => PacemakerState;
  readonly close: () => void;
}

export type SeatTaken = Extract<Answer, { readonly kind: 'settle-seat' }>;

type Answer = Exclude<PacemakerEffect, { readonly kind: 'run' | 'cancel' | 'log' | 'seat-lost' }>;
type Asking<Input = PacemakerInput> = Input extends { readonly request: number }
  ? Omit<Input, 'request'>
  : never;

export function drivePacemaker(world: PacemakerWorld, start: PacemakerState): PacemakerDriver {
  const { clock } = world;
  /** Takes an answer to the request, and returns whether more will come. */
  const requests = new Map<number, (answer: Answer) => boolean>();
  const tools = new Map<number, () => void>();
  let state = start;
  let lastRequest = 0;
  let isClosed = false;
  let onSeatLost = (): void => undefined;
  const commits = gatheredCommits(world, () => give({ kind: 'wake' }));
  const give = (input: PacemakerInput): void => {
    if (isClosed) return;
    if (input.kind === 'commit') return commits.add(input, state);
    const moment = { now: clock.now(), epochMs: clock.epochMs() };
    const next = stepPacemaker(state, [...commits.take(), input], moment);
    ({ state } = next);
    for (const effect of next.effects) perform(effect);
    clock.setAlarm(nextWakeAt(state, moment), () => give({ kind: 'wake' }));
  };
  const perform = (effect: PacemakerEffect): void => {
    if (effect.kind === 'run') {
      const { callId } = effect;
      const end = world.run(effect, (exit) => {
        tools.delete(callId);
        give({ kind: 'tool-ended', callId, exit });
      });
      tools.set(callId, end);
    } else if (effect.kind === 'cancel') {
      tools.get(effect.callId)?.();
      tools.delete(effect.callId);
    } else if (effect.kind === 'seat-lost') {
      for (const end of tools.values()) end();
      world.defer(onSeatLost);
    } else if (effect.kind === 'log') world.log.write(effect.event);
    else
      world.defer(() => {
        const isOpen = requests.get(effect.request)?.(effect) ?? false;
        if (!isOpen) requests.delete(effect.request);
      });
  };
  const ask = (input: Asking, take: (answer: Answer) => boolean): void => {
    lastRequest += 1;
    requests.set(lastRequest, take);
    give({ ...input, request: lastRequest });
  };
  return {
    port: portOf(ask, give),
    ...seatRequestsOf(ask),
    onSeatLost: (call) => {
      onSeatLost = call;
    },
    lookSoon: () => {
      give({ kind: 'configuration' });
    },
    state: () => state,
    close: () => {
      commits.passOnRevokes();
      isClosed = true;
      clock.setAlarm(null, () => undefined);
    },
  };
}

type Commit = Extract<PacemakerInput, { readonly kind: 'commit' }>;

interface GatheredCommits {
  readonly add: (commit: Commit, state: PacemakerState) => void;
  readonly take: () => readonly Commit[];
  /** Has the step begin at once if a revoke waits for it: that cancels a grant which is being written. */
  readonly passOnRevokes: () => void;
}

/** Time in which messages that were sent together arrive, and are answered. */
const GATHER_MS = 10;

/** Keeps commits for the next step, and has it begin soon: a step costs the same for one ticket as for hundreds. */
function gatheredCommits({ clock, defer }: PacemakerWorld, wake: () => void): GatheredCommits {
  const gathered: Commit[] = [];
  return {
    add: (commit, state) => {
      if (gathered.push(commit) === 1) clock.setAlarm(after(clock.now(), GATHER_MS), wake);
      // Only what starts and stops nothing waits for the alarm: a renewal, or a new owner of a ticket that is revoked here.
      const canWait = commit.changes.every(({ ticket, granted }) => {
        const { held, isGone } = ticketIn(state, ticket);
        return granted ? held !== null : isGone && !isGrantedThere(state, ticket);
      });
      if (canWait) return;
      defer(() => {
        if (gathered.length > 0) wake();
      });
    },
    take: () => gathered.splice(0),
    passOnRevokes: () => {
      if (gathered.some(({ changes }) => changes.some(({ granted }) => !granted))) wake();
    },
  };
}

type Ask = (input: Asking, take: (answer: Answer) => boolean) => void;

const seatRequestsOf = (ask: Ask): Pick<PacemakerDriver, 'takeSeat' | 'storeMemory'> => ({
  takeSeat: (claim, done) => {
    ask({ kind: 'take-seat', ...claim }, (answer) => {
      if (answer.kind === 'settle-seat') done(answer);
      return false;
    });
  },
  storeMemory: (text, done) => {
    ask({ kind: 'store-memory', text }, (answer) => {
      if (answer.kind === 'settle-memory') done(answer.failure);
      return false;
    });
  },
});

const portOf = (ask: Ask, give: (input: PacemakerInput) => void): PacemakerDriver['port'] => ({
  load: (tickets, done) => {
    ask({ kind: 'load', tickets }, (answer) => {
      if (answer.kind === 'settle-load') done(answer.loaded);
      return false;
    });
  },
  commit: (changes, done) => {
    let left = changes.length;
    ask({ kind: 'commit', changes }, (answer) => {
      left -= 1;
      if (answer.kind === 'settle-commit') done([answer.outcome]);
      return left > 0;
    });
  },
  setAttribute: (change, done) => {
    ask({ kind: 'attribute', ...change }, (answer) => {
      if (answer.kind === 'settle-attribute') done(answer.failure);
      return false;
    });
  },
  follow: (tickets) => {
    give({ kind: 'follow', tickets });
  },
});
