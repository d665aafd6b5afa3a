/** HTTP requests of `geo apply`. Each task is a process of geo, so that it can neither delay nor crash the daemon. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import * as Type from 'typebox';
import { Check } from 'typebox/schema';
import { parseJson } from '../../../base/json.ts';
import type { FastifyReply, FastifyRequest } from 'fastify';
import { type ApplyLock, lockAfter } from '../../../api/apply-lock.ts';
import { routes } from '../../../api/routes.ts';
import type { TaskDocument } from '../../../api/task-routes.ts';
import {
  TASK_CHARACTERS_MAX,
  TASK_ABANDONED_MS,
  TASK_COMMAND,
  type TaskRequest,
  TASK_WAIT_MS,
} from '../../../api/task-routes.ts';
import { spanText } from '../../../base/span.ts';
import { agentSearchPath } from '../../../host/agent-folders.ts';
import {
  type BoundedProgram,
  type ProgramEnd,
  runBounded,
  type RunningProgram,
} from '../../../host/bounded-program.ts';
import { programFolder } from '../../process/program.ts';
import { sendProblem } from '../refusal.ts';
import { type RoutedApp, optionsOf } from '../route-options.ts';
import type { HostWorld } from '../world.ts';
import { accessEvent, type AccessAction } from '../../../base/access-event.ts';
import { nameOf, requesterOf } from '../record-access.ts';

interface StartedTask {
  readonly isChange: boolean;
  readonly ended: Promise<TaskDocument>;
  readonly cancel: () => void;
  /** Cancels the task, unless its caller refreshes it. */
  readonly abandonment: NodeJS.Timeout;
  isRunning: boolean;
}

const [RUNNING_MAX, KEPT_MAX] = [8, 32];
const KEPT_MS = 120_000;
/** A task writes a blank every few seconds, and bounds its own waits. One that is silent for this long hangs. */
const SILENT_MS = 180_000;
/** A task needs time to roll back after a signal. */
const GRACE_MS = 60_000;

/** Its answer gives the caller the rights of this host on all other members. */
const TrustTask = Type.Object({ task: Type.Object({ kind: Type.Literal('trust') }) });

export function addTaskRoutes(app: RoutedApp, world: HostWorld): void {
  const { geoOptions } = world;
  const tasks = new Map<string, StartedTask>();
  const running = (): readonly StartedTask[] =>
    [...tasks.values()].filter(({ isRunning }) => isRunning);
  let lock: ApplyLock | null = null;
  app.route({
    ...optionsOf(routes.startTask),
    handler: (request, reply) => {
      const { body } = request;
      if (running().length >= RUNNING_MAX) {
        sendProblem(
          reply,
          429,
          'apply-busy',
          `${RUNNING_MAX} tasks of other commands are running here; try again later`,
        );
        return reply;
      }
      for (const [old] of [...tasks].filter(([, one]) => !one.isRunning).slice(0, -KEPT_MAX))
        tasks.delete(old);
      const id = randomUUID();
      const task = startTask(id, body, geoOptions);
      tasks.set(id, task);
      void task.ended.then(() => setTimeout(() => tasks.delete(id), KEPT_MS).unref());
      recordTask(world, request, body, task.ended);
      return reply.send({ id });
    },
  });
  app.route({
    ...optionsOf(routes.task),
    handler: ({ params: { id } }, reply) => sendOutcome(id, tasks.get(id), reply),
  });
  app.route({
    ...optionsOf(routes.cancelTask),
    handler: ({ params: { id } }, reply) => {
      tasks.get(id)?.cancel();
      return sendOutcome(id, tasks.get(id), reply);
    },
  });
  app.route({
    ...optionsOf(routes.applyLock),
    handler: ({ body }) => {
      lock = lockAfter(lock, body, {
        nowMs: performance.now(),
        isChanging: running().some(({ isChange }) => isChange),
      });
      return { otherHost: lock.run === body.run ? null : lock.host };
    },
  });
}

function startTask(id: string, request: TaskRequest, options: readonly string[]): StartedTask {
  const { ended, cancel } = runGeo(id, request, options);
  let wasAbandoned = false;
  const abandonment = setTimeout(() => {
    wasAbandoned = true;
    cancel();
  }, TASK_ABANDONED_MS).unref();
  const task: StartedTask = {
    isChange: request.isChange,
    isRunning: true,
    cancel,
    abandonment,
    ended: ended.then((outcome) => {
      task.isRunning = false;
      clearTimeout(abandonment);
      return { ...outcome, wasAbandoned };
    }),
  };
  return task;
}

const WitnessSurvey = Type.Object({ survey: Type.Object({ witness: Type.Object({}) }) });

function recordTask(
  world: HostWorld,
  request: FastifyRequest,
  { input, isChange }: TaskRequest,
  ended: Promise<TaskDocument>,
): void {
  const requester = requesterOf(world, request);
  const fields = { user: nameOf(request.caller), ...requester };
  const message = `${requester.credential} changes this host with geo apply, from ${requester.address}`;
  if (isChange) world.log.write({ level: 'info', event: 'apply-task', message, fields });
  const record = (action: AccessAction, text: string): void =>
    world.log.write(accessEvent(action, text, requester, fields));
  if (Check(TrustTask, parseJson(input)))
    record('tokens-sent', 'sent the tokens that this host has for other members');
  if (request.caller.kind === 'token')
    void ended.then(({ output = '' }) => {
      if (Check(WitnessSurvey, parseJson(output)))
        record('witness-sent', 'sent the credentials of the witness');
    });
}

async function sendOutcome(
  id: string,
  task: StartedTask | undefined,
  reply: FastifyReply,
): Promise<FastifyReply> {
  if (task === undefined) {
    const message =
      'the outcome of the step is unknown, because the daemon has restarted or the step ended minutes ago';
    sendProblem(reply, 404, 'task-unknown', message);
    return reply;
  }
  if (task.isRunning) task.abandonment.refresh();
  return reply.send(await Promise.race([task.ended, pause(TASK_WAIT_MS, { id }, { ref: false })]));
}

/** The other variables describe this process to systemd, Pacemaker or the guard, and would mislead a daemon that the task starts. */
const INHERITED = /^(?:HOME|TZ|OCF_ROOT|XDG_CONFIG_HOME|NODE_EXTRA_CA_CERTS|SSL_CERT_\w+)$/;

/** The task goes through standard input, because it may contain secrets. */
function runGeo(
  id: string,
  { input }: TaskRequest,
  options: readonly string[],
): Pick<StartedTask, 'ended' | 'cancel'> {
  const inherited = Object.entries(process.env).filter(([name]) => INHERITED.test(name));
  const program: BoundedProgram = {
    file: process.execPath,
    args: [join(programFolder(), 'geo'), TASK_COMMAND, ...options],
    environment: { ...Object.fromEntries(inherited), PATH: agentSearchPath(process.env['PATH']) },
    input,
    timeoutMs: SILENT_MS,
    reportsProgress: true,
    graceMs: GRACE_MS,
    outputCharactersMax: TASK_CHARACTERS_MAX,
  };
  let running: RunningProgram | undefined;
  const ended = new Promise<TaskDocument>((resolve) => {
    running = runBounded(program, (end) => resolve({ id, ...outcomeOf(end) }));
  });
  return { ended, cancel: () => running?.cancel() };
}

function outcomeOf(end: ProgramEnd): Omit<TaskDocument, 'id'> {
  const failed = (failure: string): Omit<TaskDocument, 'id'> => ({ output: '', failure });
  if (end.kind === 'not-started') return failed(`geo cannot be started: ${end.errno}`);
  if (end.isCut) return failed(`the answer has more than ${TASK_CHARACTERS_MAX} characters`);
  if (end.code === 0) return { output: end.stdout };
  if (end.cause === 'timeout')
    return failed(`its process was ended, because it had hung for ${spanText(SILENT_MS)}`);
  const how = String(end.cause ?? end.signal ?? end.code);
  const output = end.stderr.trim().slice(0, 500);
  return failed(`geo has ended with ${how}${output === '' ? '' : `: ${output}`}`);
}
