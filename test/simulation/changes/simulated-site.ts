// Sites for the enumeration of changes. An embedded site runs the shipped steps of its cluster. A Pacemaker site runs the
// shipped scheduler, and takes any action that its plan allows. Agents act one at a time, so a fault can strike between two.
import { after, instantOf } from '../../../core/base/instant.ts';
import { adoptConfiguration } from '../../../core/cluster/cib/adopt.ts';
import { emptyCib } from '../../../core/cluster/cib/empty.ts';
import { operationDigest } from '../../../core/cluster/cib/digest.ts';
import {
  withNodeHistoryForgotten,
  withOperationResult,
} from '../../../core/cluster/cib/patch-history.ts';
import { withoutTicket, withTickets } from '../../../core/cluster/cib/patch-ticket.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { isWanted } from '../../../core/cluster/scheduler/graph/action.ts';
import { decide, readRun } from '../../../core/cluster/scheduler/plan-cluster.ts';
import { documentNow } from '../../../site/embedded/record-operations.ts';
import { nextWakeAt, startEmbedded, stepEmbedded } from '../../../site/embedded/step.ts';

const NODE = { id: '1', name: 'host' };
export const START_EPOCH_MS = 1_800_000_000_000;

/** Returns the exit code. `parameters` name the service on which the agent acts. */
export type Agent = (action: string, parameters: Record<string, string>) => number;

export interface Surroundings {
  readonly agent: Agent;
  readonly nowMs: () => number;
  /** An index below this count. */
  readonly choose: (count: number) => number;
}

export function embeddedSite({ agent, nowMs, choose }: Surroundings) {
  const moment = () => ({
    now: after(instantOf(10_000), nowMs()),
    epochMs: START_EPOCH_MS + nowMs(),
  });
  const calls = new Map();
  const inputs = [];
  let [state, disk, requests] = [null, emptyCib(NODE, START_EPOCH_MS), 0];
  const take = (result) => {
    state = result.state;
    for (const effect of result.effects) {
      if (effect.kind === 'run') calls.set(effect.callId, effect.operation);
      if (effect.kind === 'cancel' && calls.delete(effect.callId))
        inputs.push(ended(effect.callId, 'cancelled', 1));
      if (effect.kind === 'write') {
        disk = effect.document;
        inputs.push({ kind: 'written', revision: effect.revision, failure: null });
      }
    }
  };
  const give = (input) => {
    for (inputs.push(input); inputs.length > 0;)
      take(stepEmbedded(state, inputs.shift(), moment()));
  };
  const boot = () => {
    calls.clear();
    const start = { node: NODE, run: `run${requests}`, isGuarded: false, hasFenceCommand: false };
    take(startEmbedded({ ...start, document: disk, losses: [] }, moment()));
    give({ kind: 'wake' });
  };
  const commit = (ticket, granted, declaredStopMs?) => {
    const lease = { owner: 1, expiresEpochSecs: 0, term: 1, configName: 'booth', leaseUntil: null };
    const changes = [{ ticket, granted, ...lease, declaredStopMs }];
    give({ kind: 'commit', request: (requests += 1), changes });
  };
  boot();
  return {
    isPacemaker: false,
    root: () => documentNow(state),
    write: (foreign) => give({ kind: 'configuration', foreign }),
    setTicket: commit,
    forgetTicket: (ticket) => give({ kind: 'ticket-forget', ticket }),
    boot: () => {
      const lost = [...readCib(disk).cib.tickets.keys()];
      disk = lost.reduce(withoutTicket, disk);
      boot();
    },
    step: () => {
      if ((nextWakeAt(state, moment()) ?? Infinity) <= moment().now) give({ kind: 'wake' });
      if (calls.size === 0) return false;
      const [callId, { action, parameters }] = [...calls][choose(calls.size)];
      calls.delete(callId);
      give(ended(callId, 'done', agent(action, parameters)));
      return true;
    },
  };
}

const ended = (callId, status, returnCode) => ({
  kind: 'operation-ended',
  callId,
  outcome: { status, returnCode, exitReason: '', output: '', execMs: 1 },
});

const isReal = (action) => isWanted(action) && !action.isPseudo && action.intervalMs === 0;

const isReady = (action) =>
  action.before.every(({ first }) => !isWanted(first) || (!isReal(first) && isReady(first)));

export function pacemakerSite({ agent, nowMs, choose }: Surroundings) {
  let [root, callId] = [emptyCib(NODE, START_EPOCH_MS), 0];
  // Pacemaker's controller stops a resource with the parameters that it has started with.
  const startedWith = new Map();
  const epochMs = () => START_EPOCH_MS + nowMs();
  return {
    isPacemaker: true,
    root: () => root,
    write: (foreign) => {
      const adoption = adoptConfiguration(root, foreign, epochMs());
      if (adoption.kind === 'refused') throw new Error(JSON.stringify(adoption.problems));
      if (adoption.kind === 'adopted') root = adoption.root;
    },
    setTicket: (ticket, granted) => {
      root = withTickets(
        root,
        [{ ticket, attributes: { granted: String(granted) } }],
        epochMs(),
      ).value;
    },
    forgetTicket: (ticket) => void (root = withoutTicket(root, ticket)),
    boot: () => {
      startedWith.clear();
      root = [...readCib(root).cib.tickets.keys()].reduce(
        withoutTicket,
        withNodeHistoryForgotten(root, NODE),
      );
    },
    step: () => {
      const moment = { nowEpochS: Math.floor(epochMs() / 1000) };
      const { graph } = decide(readRun(readCib(root, moment).cib, moment));
      const ready = graph.actions.filter((one) => isReal(one) && isReady(one));
      if (ready.length === 0) return false;
      const { task, rsc } = ready[choose(ready.length)];
      const configured = rsc.primitive.instanceAttributes;
      const parameters = (task === 'stop' ? startedWith.get(rsc.id) : null) ?? configured;
      const returnCode = agent(task, Object.fromEntries(parameters));
      if (task !== 'stop' && returnCode === 0) startedWith.set(rsc.id, parameters);
      const expectedReturnCode = task === 'monitor' ? 7 : 0;
      root = withOperationResult(root, NODE, rsc.primitive, {
        operation: task,
        intervalMs: 0,
        key: { action: 1, transition: (callId += 1), expectedReturnCode, run: 'run' },
        callId,
        returnCode,
        status: 0,
        changedEpochMs: epochMs(),
        execMs: 1,
        queueMs: 0,
        exitReason: '',
        digest: operationDigest(parameters),
      });
      return true;
    },
  };
}
