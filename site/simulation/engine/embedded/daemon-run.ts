/** The embedded cluster inside one run of a daemon: its shipped step function, driven as `site/io/run-embedded.ts` drives it. */
import type { Problem } from '../../../../core/base/problem.ts';
import type { XmlElement } from '../../../../core/cluster/xml/element.ts';
import type {
  CommitOutcome,
  TicketCommit,
  TicketStops,
} from '../../../../core/ring/member/ports.ts';
import type { EmbeddedEffect, EmbeddedInput, Moment } from '../../../embedded/contract.ts';
import type { EmbeddedState } from '../../../embedded/state.ts';
import {
  type StepResult,
  nextWakeAt,
  startEmbedded,
  stepEmbedded,
} from '../../../embedded/step.ts';
import type { TrueTime } from '../events.ts';
import type { ClusterDaemon } from '../site-cluster.ts';
import type { Agents } from './agents.ts';
import type { Guard } from './guard.ts';
import { runChecked } from './leftovers.ts';
import { NODE } from './site-document.ts';

/** What outlives the daemon. */
export interface Machine {
  readonly time: TrueTime;
  readonly agents: Agents;
  readonly guard: Guard;
  /** The main thread of the daemon does nothing at the moment. */
  readonly isBusy: () => boolean;
  /** Writes `cib.xml`; writes end in order. */
  readonly write: (document: XmlElement, done: (failure: Problem | null) => void) => void;
}

type AttributeChange = Omit<Extract<EmbeddedInput, { kind: 'attribute' }>, 'kind' | 'request'>;

export interface EmbeddedRun {
  readonly state: () => EmbeddedState;
  /** Runs the call at once, or when the main thread is free. Only from within the daemon's process. */
  readonly onMainThread: (call: () => void) => void;
  /** Only from within the daemon's process. */
  readonly give: (input: EmbeddedInput) => void;
  /** From outside: the input waits while the process is stopped. */
  readonly send: (input: EmbeddedInput) => void;
  /** `done` runs at the moment of the answer, before any agent that the same step starts. */
  readonly commit: (change: TicketCommit, done: (all: readonly CommitOutcome[]) => void) => void;
  readonly renew: (change: TicketCommit) => void;
  readonly setAttribute: (change: AttributeChange, done: (failure: Problem | null) => void) => void;
  /** Calls back in a later turn of the daemon, in order. */
  readonly later: (call: () => void) => void;
  readonly listeners: {
    stops: (ticket: string, stops: TicketStops) => void;
    givingUp: (tickets: readonly string[], reason: string) => void;
    change: () => void;
  };
}

export function runEmbedded(
  machine: Machine,
  { clock, log, reply }: ClusterDaemon,
  document: XmlElement,
): EmbeddedRun {
  const { time, guard } = machine;
  const commits: Recipients['commits'] = new Map();
  const attributes: Recipients['attributes'] = new Map();
  const listeners: EmbeddedRun['listeners'] = {
    stops: () => undefined,
    givingUp: () => undefined,
    change: () => undefined,
  };
  let requests = 0;
  const moment = (): Moment => ({ now: clock.now(), epochMs: Math.floor(clock.epochMs()) });
  const step = (input: EmbeddedInput): void => perform(stepEmbedded(state, input, moment()));
  const { onMainThread, renew } = mainThread(machine, step);
  const later = (call: () => void): void =>
    void time.after(0, () => reply(() => onMainThread(call)));
  const give = (input: EmbeddedInput): void => onMainThread(() => step(input));
  const send = (input: EmbeddedInput): void => {
    later(() => {
      give(input);
    });
  };
  const wake = (): void => {
    give({ kind: 'wake' });
  };
  const perform = (result: StepResult): void => {
    state = result.state;
    for (const effect of result.effects) execute(effect);
    clock.setAlarm(nextWakeAt(state, moment()), wake);
  };
  const execute = createExecutor(machine, { commits, attributes, listeners, send, later, log });
  machine.agents.endOrphans();
  guard.stopRecords.clear();
  const first = startEmbedded({ document, node: NODE, run: 'sim', isGuarded: true }, moment());
  let { state } = first;
  perform(first);
  guard.attend(send);
  return {
    state: () => state,
    onMainThread,
    give,
    send,
    later,
    listeners,
    commit: (change, done) => {
      requests += 1;
      commits.set(requests, done);
      give({ kind: 'commit', request: requests, changes: [change] });
    },
    renew,
    setAttribute: (change, done) => {
      requests += 1;
      attributes.set(requests, done);
      give({ kind: 'attribute', request: requests, ...change });
    },
  };
}

/** Keeps what a busy main thread has to do. The guard gets renewals at once, and the cluster before anything else. */
function mainThread(
  { guard, isBusy }: Machine,
  step: (input: EmbeddedInput) => void,
): Pick<EmbeddedRun, 'onMainThread' | 'renew'> {
  const [renewals, waiting]: [TicketCommit[], (() => void)[]] = [[], []];
  const onMainThread = (call: () => void): void => {
    if (isBusy()) return void waiting.push(call);
    if (renewals.length > 0) step({ kind: 'renew', changes: renewals.splice(0) });
    for (const earlier of waiting.splice(0)) earlier();
    call();
  };
  return {
    onMainThread,
    renew: (change) => {
      guard.renew(change);
      renewals.push(change);
      onMainThread(() => undefined);
    },
  };
}

/** Where the results of effects go. The maps hold the open requests by number. */
interface Recipients extends Pick<EmbeddedRun, 'send' | 'later' | 'listeners'> {
  readonly commits: Map<number, (outcomes: readonly CommitOutcome[]) => void>;
  readonly attributes: Map<number, (failure: Problem | null) => void>;
  readonly log: ClusterDaemon['log'];
}

/** Returns the function that carries out the effects of a step on the machine. */
function createExecutor(
  machine: Machine,
  { commits, attributes, listeners, send, later, log }: Recipients,
): (effect: EmbeddedEffect) => void {
  const { time, agents, guard } = machine;
  const cancels = new Map<number, () => void>();
  const runAgent = ({ callId, operation }: Extract<EmbeddedEffect, { kind: 'run' }>): void => {
    if (operation.action === 'stop') guard.stopRecords.set(operation.resource, time.nowMs());
    const cancel = runChecked({ time, agents, inProcess: later }, operation, (outcome) => {
      cancels.delete(callId);
      guard.stopRecords.delete(operation.resource);
      send({ kind: 'operation-ended', callId, outcome });
    });
    cancels.set(callId, cancel);
  };
  return (effect) => {
    switch (effect.kind) {
      case 'write':
        return machine.write(effect.document, (failure) => {
          send({ kind: 'written', revision: effect.revision, failure });
        });
      case 'run':
        return runAgent(effect);
      case 'kill':
        return send({ ...effect, kind: 'killed', resources: agents.kill(effect.stops) });
      case 'cancel':
        return cancels.get(effect.callId)?.();
      case 'tell-guard':
        return guard.hear(effect.words);
      case 'settle-commit':
        return answer(commits, effect.request, effect.outcomes);
      case 'settle-attribute':
        return answer(attributes, effect.request, effect.failure);
      case 'change':
        return later(() => {
          if (effect.change.kind === 'stops')
            listeners.stops(effect.change.ticket, effect.change.stops);
          listeners.change();
        });
      case 'give-up':
        return later(() => {
          listeners.givingUp(effect.tickets, effect.reason);
        });
      case 'log':
        // Traces show what went wrong in the cluster, but scenarios record the ring's own messages only.
        if (effect.event.level !== 'info') log.write({ ...effect.event, level: 'debug' });
        return;
      // The site has no fencing and no alert agents, and nobody reads its reports.
      default:
    }
  };
}

function answer<T>(waiting: Map<number, (value: T) => void>, request: number, value: T): void {
  waiting.get(request)?.(value);
  waiting.delete(request);
}
