/** The guard of an embedded site: its shipped step function, driven as `site/guard/run-guard.ts` drives it. */
import { instantOf } from '../../../../core/base/instant.ts';
import type {
  AgentOperation,
  OperationOutcome,
} from '../../../../core/cluster/transition/operation.ts';
import type { EmbeddedInput, GuardWord } from '../../../embedded/contract.ts';
import {
  afterActing,
  afterAttendance,
  afterRenewals,
  afterWord,
  emptyMemory,
  isObsolete,
  nextActAt,
  takeDue,
  takeKills,
  takeOverdue,
  type GuardMemory,
  type GuardRenewal,
  type PendingTicket,
} from '../../../guard/step.ts';
import type { Due } from '../events.ts';
import { bootMs, ROUNDING_MS, trueMsOf } from '../host-clock.ts';
import type { ClusterHost } from '../site-cluster.ts';
import type { Agents } from './agents.ts';
import { runChecked } from './leftovers.ts';

export interface Guard {
  /** A daemon connects, and gets the messages of the guard from now on; null: it has ended. */
  readonly attend: (say: ((input: EmbeddedInput) => void) | null) => void;
  readonly hear: (words: readonly GuardWord[]) => void;
  readonly renew: (renewal: GuardRenewal) => void;
  readonly noteHostStopping: () => void;
  /** Acts on what is due, and plans the rest by the host's clock as it runs now. */
  readonly look: () => void;
  readonly powerOff: () => void;
  /** By resource: when the daemon began a stop that it has not seen to its end. */
  readonly stopRecords: Map<string, number>;
}

export interface MortalGuard extends Guard {
  /** The guard dies. A new one starts only when the returned function is called. */
  readonly lose: () => () => void;
}

export function createGuard(host: () => ClusterHost, agents: Agents): MortalGuard {
  const guard = createWorkingGuard(host, agents);
  let daemon: Parameters<Guard['attend']>[0] = null;
  let isLost = false;
  const attend: Guard['attend'] = (say) => {
    daemon = say;
    if (isLost) say?.({ kind: 'guard-gone' });
    else guard.attend(say);
  };
  const setLost = (isNow: boolean): void => {
    isLost = isNow;
    guard.powerOff();
    attend(daemon);
  };
  return {
    ...guard,
    attend,
    hear: (words) => {
      if (!isLost) guard.hear(words);
    },
    lose: () => {
      setLost(true);
      return () => setLost(false);
    },
  };
}

function createWorkingGuard(host: () => ClusterHost, agents: Agents): Guard {
  let [memory, boots] = [emptyMemory, 0];
  let say: ((input: EmbeddedInput) => void) | null = null;
  let alarm: Due | null = null;
  const { stopRecords, runStop } = createStopRunner(host, agents);
  const look = (): void => {
    const { time, isSuspended } = host();
    if (isSuspended) return;
    const now = instantOf(bootMs(host(), time.nowMs()));
    const kills = takeKills(memory, now);
    for (const ticket of kills.due) agents.kill(memory.pending.get(ticket)?.stops.flat() ?? []);
    const taken = takeDue(kills.memory, now);
    // The site has no fencing, so an overdue stop has no consequence.
    memory = takeOverdue(taken.memory, now).memory;
    for (const ticket of taken.due) act(ticket);
    if (isObsolete(memory)) memory = { ...emptyMemory, isHostStopping: memory.isHostStopping };
    const nextAt = nextActAt(memory);
    const atMs = nextAt === null ? Infinity : trueMsOf(host(), nextAt) + ROUNDING_MS;
    if (atMs >= (alarm?.atMs ?? Infinity)) return;
    if (alarm !== null) time.cancel(alarm);
    alarm = time.at(atMs, () => {
      alarm = null;
      look();
    });
  };
  const lookWith = (next: GuardMemory): void => {
    memory = next;
    look();
  };
  const act = (ticket: string): void => {
    const pending = memory.pending.get(ticket);
    if (pending === undefined) return;
    const boot = boots;
    const isAlive = (): boolean => boot === boots;
    // A ticket has one resource here, and so at most one list. Its stop decides, whatever became of its demote.
    const runInOrder = (left: readonly AgentOperation[], hasSucceeded: boolean): void => {
      const [first, ...rest] = left;
      if (!isAlive()) return;
      if (first !== undefined)
        return runStop(first, isAlive, ({ status, returnCode }) => {
          runInOrder(rest, status === 'done' && returnCode === 0);
        });
      const isStopped = hasSucceeded || agents.kill(pending.stops.flat()).length > 0;
      lookWith(afterActing(memory, ticket, { actedFor: pending.actAt, isStopped }));
      say?.({ kind: 'guard-acted', ticket, detail: isStopped ? 'stopped' : 'a stop failed' });
    };
    runInOrder(operationsOf(pending), true);
  };
  return {
    attend: (listener) => {
      say = listener;
      memory = afterAttendance(memory, listener !== null);
      say?.({ kind: 'guard-there', owed: owedTickets(memory) });
      look();
    },
    hear: (words) => {
      lookWith(words.reduce(afterWord, memory));
      const last = words.at(-1);
      if (last !== undefined) say?.({ kind: 'guard-heard', word: last.word });
    },
    renew: (renewal) => lookWith(afterRenewals(memory, [renewal])),
    noteHostStopping: () => lookWith({ ...memory, isHostStopping: true }),
    look,
    stopRecords,
    powerOff: () => {
      memory = emptyMemory;
      boots += 1;
    },
  };
}

interface StopRunner extends Pick<Guard, 'stopRecords'> {
  readonly runStop: (
    operation: AgentOperation,
    isAlive: () => boolean,
    done: (outcome: OperationOutcome) => void,
  ) => void;
}

function createStopRunner(host: () => ClusterHost, agents: Agents): StopRunner {
  const stopRecords = new Map<string, number>();
  return {
    stopRecords,
    runStop: (operation, isAlive, done) => {
      const { time } = host();
      const spentMs = time.nowMs() - (stopRecords.get(operation.resource) ?? time.nowMs());
      const inProcess = (call: () => void): void =>
        void time.after(0, () => {
          if (isAlive()) call();
        });
      runChecked({ time, agents, spentMs, inProcess }, operation, done);
    },
  };
}

const operationsOf = ({ stops }: PendingTicket): readonly AgentOperation[] =>
  stops.flat().flatMap(({ demote, ...stop }) => [demote ?? [], stop].flat());

const owedTickets = ({ pending }: GuardMemory): readonly string[] =>
  [...pending].flatMap(([name, { phase }]) => (phase === 'acted' ? [] : name));
