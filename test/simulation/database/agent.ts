/** A model of the agent `ocf:geobooth:postgres`. It tells the keeper what the cluster wants, and runs the shipped `stepSupervisor`. */
import type { KeeperFacts } from '../../../site/data/postgres/decide/facts.ts';
import {
  newSupervisorMemory,
  SILENT_MS,
  stepSupervisor,
  SUPERVISE_EVERY_MS,
} from '../../../site/data/postgres/decide/supervision.ts';
import type { ServiceModel } from '../../../site/simulation/engine/resources.ts';
import { chance } from '../../../site/simulation/engine/streams.ts';
import { hostOf } from '../../../site/simulation/strike.ts';
import { shutdownLimits, startKeeper, type SimulatedKeeper } from './keeper.ts';
import type { AskDaemon } from './link.ts';
import { suffers, type DatabaseSite, type DatabaseWorld, type DataDisk } from './server.ts';
import { stopCleanly } from './stream.ts';

export interface SiteAgent extends ServiceModel {
  readonly site: DatabaseSite;
  keeper: SimulatedKeeper | null;
  phase: KeeperFacts['intent'];
  snapshots: DataDisk[];
}

/** A longer recovery continues after the start has returned. */
const START_MS = 10_000;

export function createAgent(world: DatabaseWorld, site: DatabaseSite, ask: AskDaemon): SiteAgent {
  const { time } = world.ring;
  let [supervisor, actionMs] = [newSupervisorMemory, 0];
  let action: { readonly role: string; readonly end: (isDone: boolean) => void } | null = null;
  /** After a failed demote or stop, the real agent's monitor reports that the server has ended. */
  let isStopUnfinished = false;
  const hasFailed = (): boolean =>
    agent.keeper?.isAlive === true && Boolean(agent.keeper.last?.memory.failure);
  const onStep = (): void => {
    if (hasFailed()) action?.end(false);
    else if (agent.keeper?.last?.role === action?.role) action?.end(true);
  };
  const renewKeeper = (): void => {
    endKeeper(agent);
    agent.keeper = startKeeper(world, site, ask, {
      intent: () => agent.phase,
      onStep,
    });
  };
  const beginStandby = (): void => {
    [agent.phase, supervisor, isStopUnfinished] = ['standby', newSupervisorMemory, false];
    renewKeeper();
  };
  const supervise = (): void => {
    time.after(SUPERVISE_EVERY_MS, supervise);
    if (agent.keeper === null) return;
    const step = stepSupervisor(
      supervisor,
      supervised(agent.keeper, suffers(world, site, 'frozen')),
      time.nowMs(),
    );
    supervisor = step.memory;
    if (Math.min(supervisor.silentMs, time.nowMs() - actionMs) >= SILENT_MS) action?.end(false);
    if (step.restart === null) return;
    world.ledger.trace(site, `the keeper is replaced: ${step.restart}`);
    renewKeeper();
  };
  const agent: SiteAgent = {
    site,
    keeper: null,
    phase: 'stopped',
    snapshots: [site.disk],
    raise: (kind, done) => {
      const end = (isDone: boolean): void => {
        if (action?.end !== end) return;
        action = null;
        if (agent.phase === 'promote') agent.phase = isDone ? 'primary' : 'standby';
        world.ledger.trace(site, `agent: ${kind} ${isDone ? 'has succeeded' : 'has failed'}`);
        done(isDone);
      };
      actionMs = time.nowMs();
      action = { role: kind === 'start' ? 'standby' : 'primary', end };
      if (kind === 'start') {
        beginStandby();
        time.after(START_MS, () => end(true));
      } else {
        agent.phase = 'promote';
        if (agent.keeper === null) renewKeeper();
      }
      agent.keeper?.wake();
      return () => end(false);
    },
    lower: (kind) => {
      world.ledger.trace(site, `agent: ${kind}`);
      const isClean = chance(world.random, 0.6) && !suffers(world, site, 'frozen');
      if (isClean) stopCleanly(world, site, shutdownLimits(world, agent.keeper));
      if (chance(world.random, 0.5)) takeSnapshot(agent);
      const closing = isClean ? site.process : null;
      agent.kill();
      site.process = closing;
      return () => {
        site.process = null;
        if (kind === 'demote') beginStandby();
        else if (!site.isDown) renewKeeper();
        isStopUnfinished = hostOf(world.ring, site.name).service.stopFaults > 0;
      };
    },
    isLowering: () => Boolean(site.process?.shutdown),
    kill: () => {
      action?.end(false);
      endKeeper(agent);
      isStopUnfinished = false;
      [agent.keeper, agent.phase, site.process] = [null, 'stopped', null];
    },
    interruptPromotion: () => {
      if (action?.role !== 'primary') return false;
      action.end(false);
      return true;
    },
    monitor: () => {
      if (agent.keeper === null && !site.isDown) renewKeeper();
      return !hasFailed() && !isStopUnfinished;
    },
    score: () => (agent.keeper?.last?.refusal ? '-INFINITY' : '1000'),
    isDisabled: () => suffers(world, site, 'off'),
  };
  supervise();
  return agent;
}

const supervised = (keeper: SimulatedKeeper | null, waitsForDisk: boolean) =>
  keeper?.isAlive === true
    ? {
        pid: keeper.pid,
        heartbeat: keeper.steps === 0 ? null : String(keeper.steps),
        movedBytes: null,
        waitsForDisk,
      }
    : null;

export function endKeeper({ keeper }: SiteAgent): void {
  if (keeper !== null) keeper.isAlive = false;
}

export function takeSnapshot(agent: SiteAgent): void {
  const { site, snapshots } = agent;
  if (site.disk.system === snapshots[0]?.system)
    agent.snapshots = [...snapshots.slice(-5), site.disk];
}

/** Manages the database at a site whose simulated cluster has only a plain resource, which then stands for the promoted role. */
export function followResource(world: DatabaseWorld, agent: SiteAgent): void {
  const { site, phase, keeper } = agent;
  const isWanted =
    hostOf(world.ring, site.name).cluster?.resources.state(world.ticket) === 'running';
  const mayRun = !site.isDown && !agent.isDisabled();
  const isHealthy = agent.monitor();
  if (phase !== 'stopped' && (!mayRun || !isHealthy || (!isWanted && phase !== 'standby')))
    agent.lower('stop')();
  if (mayRun && agent.phase === 'stopped') agent.raise('start', () => undefined);
  else if (isWanted && agent.phase === 'standby' && keeper?.last?.refusal === null)
    agent.raise('promote', () => undefined);
}
