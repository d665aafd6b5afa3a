/**
 * The services of an embedded site, as their resource agents show them to the daemon and the guard. A service that was
 * asked to demote or stop continues to do so when its agent is killed, and a second agent waits for the same end.
 */
import {
  type AgentOperation,
  OCF,
  type OperationOutcome,
} from '../../../../core/cluster/transition/operation.ts';
import type { GuardStop } from '../../../embedded/contract.ts';
import type { EndSignal, OwnedProcess } from '../../../../core/cluster/transition/leftovers.ts';
import type { TrueTime } from '../events.ts';
import type { ResourceState, ServiceSettings } from '../resources.ts';
import { resourceOf, stepsOf, ticketOf } from './site-document.ts';

export interface Agents {
  /** `done` is never called within this call. Returns what cancels the agent. */
  readonly run: (
    operation: AgentOperation,
    done: (outcome: OperationOutcome) => void,
  ) => () => void;
  readonly state: (ticket: string) => ResourceState;
  /** True time at which the running demote or stop ends, also that of an unpromoted instance; null: none runs. */
  readonly stopEndsAtMs: (ticket: string) => number | null;
  /** A demote or stop has failed or timed out, and the service has not been seen to stop since. */
  readonly hasFailed: (ticket: string) => boolean;
  /** The site holds the ticket, so a service counts as running again once its failed stop has been cleaned up. */
  readonly noteGranted: (ticket: string) => void;
  /** Somebody starts the service without the cluster. */
  readonly startByHand: (ticket: string) => void;
  /** A new daemon ends the promotion that a dead one has left running. */
  readonly endOrphans: () => void;
  /** The machine is off, and every service with it. */
  readonly powerOff: () => void;
  /** Ends the services that may be killed, and returns their resources. Agents that wait for them succeed. */
  readonly kill: (stops: readonly GuardStop[]) => readonly string[];
  /** Running services crash, and starts fail until the returned function is called. */
  readonly breakServices: () => () => void;
  readonly groupOf: (resource: string) => LeftoverGroup;
}

/** The processes of a service that its agent no longer knows. They still serve clients. */
export interface LeftoverGroup {
  readonly processes: () => readonly OwnedProcess[];
  readonly signal: (signal: EndSignal) => void;
  /** Calls back once. */
  readonly onEmpty: (call: () => void) => void;
}

export interface AgentsScene {
  readonly time: TrueTime;
  readonly settings: () => ServiceSettings;
  readonly onChange: (ticket: string, state: ResourceState, why: string) => void;
  /** A demote or stop has ended, whether or not an agent still waits for it. */
  readonly onLowered: (ticket: string, isTooLate?: boolean) => void;
}

type Role = 'stopped' | 'started' | 'promoted';

interface Service {
  readonly ticket: string;
  role: Role;
  state: ResourceState;
  hasFailed: boolean;
  /** The cluster has probed it since its last demote or stop, and so no longer blocks it. */
  isProbed: boolean;
  kills: number;
  /** Of its latest demote or stop. */
  endsAtMs: number;
  /** Who waits for the demote or stop that is under way; null: none is. */
  waiting: ((hasSucceeded: boolean) => void)[] | null;
  /** Who waits for the end of its leftover processes; null: it has none. */
  leftovers: (() => void)[] | null;
}

interface Agent {
  readonly timeoutMs: number;
  readonly end: (code: number) => void;
  /** It has timed out or was cancelled while it waited for a stop, so it starts nothing afterwards. */
  readonly isKilled: () => boolean;
  readonly onKill: (call: () => void) => void;
}

const MONITOR_CODES = { stopped: OCF.notRunning, started: OCF.success, promoted: OCF.promoted };

export function createAgents(scene: AgentsScene): Agents {
  const { time, settings } = scene;
  const services = new Map<string, Service>();
  let breaks = 0;
  const serviceOf = (ticket: string): Service => {
    const found = services.get(ticket);
    if (found !== undefined) return found;
    const service = newService(ticket);
    services.set(ticket, service);
    return service;
  };
  return {
    run: ({ resource, action, timeoutMs }, done) => {
      const service = serviceOf(ticketOf(resource));
      let isOver = false;
      const { kills } = service;
      let abort = (): void => undefined;
      const end = (status: OperationOutcome['status'], returnCode: number): void => {
        if (isOver) return;
        isOver = true;
        abort();
        if (status === 'timeout' && (service.state === 'stopping' || action === 'stop'))
          service.hasFailed = true;
        const outcome = outcomeOf(settings(), service, status, returnCode);
        time.after(0, () => done(outcome));
      };
      if (action === 'start' && breaks > 0) end('done', OCF.generic);
      else
        act(scene, service, action, {
          timeoutMs,
          end: (code) => end('done', code),
          isKilled: () => isOver || service.kills > kills,
          onKill: (call) => (abort = call),
        });
      if (service.waiting !== null || settings().model !== undefined)
        time.after(timeoutMs, () => {
          end('timeout', OCF.generic);
        });
      return () => end('cancelled', OCF.generic);
    },
    state: (ticket) => serviceOf(ticket).state,
    stopEndsAtMs: (ticket) => stopEndOf(serviceOf(ticket)),
    hasFailed: (ticket) => serviceOf(ticket).hasFailed,
    noteGranted: (ticket) => {
      const service = serviceOf(ticket);
      if (service.isProbed && service.waiting === null && needsTicket(scene, service.role))
        become(scene, service, 'running', 'granted after a failed stop');
    },
    startByHand: (ticket) => {
      raise(scene, serviceOf(ticket), settings().lossPolicy === null ? 'started' : 'promoted');
    },
    endOrphans: () => services.forEach((service) => interruptPromotion(scene, service)),
    powerOff: () => services.forEach((service) => endAtOnce(scene, service, 'the machine is off')),
    kill: (stops) =>
      stops
        .filter(({ kill }) => kill !== undefined)
        .map(({ resource }) => {
          killService(scene, serviceOf(ticketOf(resource)));
          return resource;
        }),
    breakServices: () => {
      breaks += 1;
      for (const service of services.values()) if (service.waiting === null) crash(scene, service);
      return () => {
        breaks -= 1;
      };
    },
    groupOf: (resource) => groupOf(scene, serviceOf(ticketOf(resource))),
  };
}

const newService = (ticket: string): Service => ({
  ticket,
  role: 'stopped',
  state: 'stopped',
  hasFailed: false,
  isProbed: false,
  kills: 0,
  endsAtMs: 0,
  waiting: null,
  leftovers: null,
});

const stopEndOf = ({ waiting, leftovers, state, endsAtMs }: Service): number | null =>
  waiting !== null || (leftovers !== null && state === 'stopping') ? endsAtMs : null;

function groupOf(scene: AgentsScene, service: Service): LeftoverGroup {
  const { time, settings, onLowered } = scene;
  return {
    processes: () => (service.leftovers === null ? [] : [{ pid: 2, parentPid: 1, name: 'worker' }]),
    onEmpty: (call) => service.leftovers?.push(call),
    signal: (signal) => {
      const { leftovers } = service;
      const end = (): void => {
        if (leftovers === null || service.leftovers !== leftovers) return;
        endAtOnce(scene, service, `its leftover processes got ${signal}`);
        onLowered(service.ticket);
      };
      if (signal === 'SIGKILL') end();
      else if (settings().leftovers === 'obey-sigterm') time.after(settings().stopMs / 2, end);
    },
  };
}

/** With such an agent, only the main process crashes. */
function crash(scene: AgentsScene, service: Service): void {
  if (scene.settings().leftovers === null) return endAtOnce(scene, service, 'it has crashed');
  if (service.role !== 'stopped') service.leftovers = [];
  service.role = 'stopped';
}

/** The agent reports success at once, and leaves the processes of the service running. */
function abandon(scene: AgentsScene, service: Service, { timeoutMs }: Agent): void {
  if (service.state === 'stopped') return;
  service.role = 'stopped';
  service.leftovers ??= [];
  service.endsAtMs = scene.time.nowMs() + timeoutMs;
  become(scene, service, 'stopping', 'stop');
}

function outcomeOf(
  { model, lossPolicy }: ServiceSettings,
  { ticket }: Service,
  status: OperationOutcome['status'],
  returnCode: number,
): OperationOutcome {
  const score = { name: `master-${resourceOf(ticket)}`, value: model?.score() ?? '100' };
  const attributes = lossPolicy === null ? [] : [score];
  return { status, returnCode, exitReason: '', output: '', execMs: 0, attributes };
}

function interruptPromotion(scene: AgentsScene, service: Service): void {
  if (scene.settings().model?.interruptPromotion?.() !== true) return;
  service.role = 'started';
  if (!needsTicket(scene, service.role))
    become(scene, service, 'stopped', 'its promotion was killed');
}

function killService(scene: AgentsScene, service: Service): void {
  const { waiting, role, leftovers } = service;
  endAtOnce(scene, service, 'killed');
  if (role !== 'stopped' || leftovers !== null) scene.onLowered(service.ticket);
  // The kill also ends a start that waits for this stop.
  service.kills += 1;
  for (const call of waiting ?? []) call(true);
}

function endAtOnce(scene: AgentsScene, service: Service, why: string): void {
  scene.settings().model?.kill();
  service.role = 'stopped';
  service.waiting = null;
  service.hasFailed = false;
  const { leftovers } = service;
  service.leftovers = null;
  become(scene, service, 'stopped', why);
  for (const call of leftovers ?? []) call();
}

function become(scene: AgentsScene, service: Service, state: ResourceState, why: string): void {
  if (service.state === state) return;
  service.state = state;
  if (state !== 'stopping') service.hasFailed = false;
  scene.onChange(service.ticket, state, why);
}

/** With `loss-policy=demote` an unpromoted instance may run at every site. */
function needsTicket({ settings }: AgentsScene, role: Role): boolean {
  return settings().lossPolicy === 'demote' ? role === 'promoted' : role !== 'stopped';
}

function raise(scene: AgentsScene, service: Service, role: Role): void {
  if (service.role !== 'promoted') service.role = role;
  // A service that is started by hand replaces them.
  const { leftovers } = service;
  service.leftovers = null;
  for (const call of leftovers ?? []) call();
  if (needsTicket(scene, role)) become(scene, service, 'running', role);
}

/** Demotes a promoted service, and stops one that is only started. */
function lower(scene: AgentsScene, service: Service, done: (hasSucceeded: boolean) => void): void {
  const { time, settings, onLowered } = scene;
  const waiting = [done];
  service.waiting = waiting;
  const to = service.role === 'promoted' ? 'started' : 'stopped';
  if (needsTicket(scene, service.role))
    become(scene, service, 'stopping', to === 'started' ? 'demote' : 'stop');
  const finish = settings().model?.lower(to === 'started' ? 'demote' : 'stop');
  const spanMs = Math.floor(settings().stopMs / stepsOf(settings()));
  service.endsAtMs = time.nowMs() + spanMs;
  const end = (): void => {
    if (service.waiting !== waiting) return;
    if (settings().model?.isLowering?.() === true) return void time.after(spanMs, end);
    service.waiting = null;
    service.isProbed = false;
    finish?.();
    const hasSucceeded = settings().stopFaults === 0;
    const isTooLate = service.hasFailed;
    if (hasSucceeded) service.role = to;
    else service.hasFailed = true;
    if (!needsTicket(scene, service.role)) become(scene, service, 'stopped', 'its stop is done');
    if (hasSucceeded) onLowered(service.ticket, isTooLate);
    for (const call of waiting) call(hasSucceeded);
  };
  time.after(spanMs, end);
}

function monitor({ settings }: AgentsScene, service: Service): number {
  service.isProbed = true;
  if (service.state === 'stopped') service.hasFailed = false;
  if (service.role === 'started' && settings().model?.isStopped?.() === true)
    service.role = 'stopped';
  if (settings().model?.monitor() !== false) return MONITOR_CODES[service.role];
  return service.role === 'promoted' ? OCF.failedPromoted : OCF.generic;
}

function runRaise(
  scene: AgentsScene,
  service: Service,
  action: 'start' | 'promote',
  { end, onKill }: Agent,
): void {
  const { model } = scene.settings();
  raise(scene, service, action === 'start' ? 'started' : 'promoted');
  if (model === undefined) return end(OCF.success);
  onKill(model.raise(action, (hasSucceeded) => end(hasSucceeded ? OCF.success : OCF.generic)));
}

function act(scene: AgentsScene, service: Service, action: string, agent: Agent): void {
  const { end, isKilled } = agent;
  const goOn = (hasSucceeded: boolean): void => {
    if (!hasSucceeded) end(OCF.generic);
    // The demote has ended, even if another agent that waited for it has gone on to stop the service.
    else if (action === 'demote' && service.role !== 'promoted')
      endLowering(scene, service, action, agent);
    else act(scene, service, action, agent);
  };
  if (action === 'monitor') return end(monitor(scene, service));
  if (service.waiting !== null) return void service.waiting.push(goOn);
  if ((action === 'start' || action === 'promote') && !isKilled())
    return runRaise(scene, service, action, agent);
  const { leftovers, stopFaults } = scene.settings();
  if (action === 'stop' && leftovers !== null && (stopFaults === 0 || service.role === 'stopped'))
    abandon(scene, service, agent);
  const isAbove = action === 'stop' ? service.role !== 'stopped' : service.role === 'promoted';
  if ((action === 'stop' || action === 'demote') && isAbove) return lower(scene, service, goOn);
  if (action === 'stop' || action === 'demote') return endLowering(scene, service, action, agent);
  end(OCF.success);
}

/** The agent of a model does its work also if the service has been killed, so its demote leaves a standby. */
function endLowering(
  scene: AgentsScene,
  service: Service,
  action: 'demote' | 'stop',
  { end }: Agent,
): void {
  const { model } = scene.settings();
  if (model !== undefined && service.role === 'stopped') {
    model.lower(action)();
    if (action === 'demote') service.role = 'started';
  }
  end(OCF.success);
}
