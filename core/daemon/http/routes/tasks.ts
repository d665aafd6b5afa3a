/** HTTP requests of `geo apply`. Each task is a process of geo, so that it can neither delay nor crash the daemon. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import * as Type from 'typebox';
import { Check } from 'typebox/schema';
import { parseJson } from '../../../base/json.ts';
import { type ApplyLock, lockAfter } from '../../../api/apply-lock.ts';
import { routes } from '../../../api/routes.ts';
import type { TaskDocument } from '../../../api/task-routes.ts';
import {
  TASK_CHARACTERS_MAX,
  TASK_COMMAND,
  type TaskRequest,
  TASK_WAIT_MS,
} from '../../../api/task-routes.ts';
import { agentSearchPath } from '../../../host/agent-folders.ts';
import { type BoundedProgram, runBounded } from '../../../host/bounded-program.ts';
import { programFolder } from '../../process/program.ts';
import { sendProblem } from '../refusal.ts';
import { type RoutedApp, optionsOf } from '../route-options.ts';
import type { HostWorld } from '../world.ts';
import { nameOf, callerText } from './config.ts';

interface StartedTask {
  readonly isChange: boolean;
  readonly ended: Promise<TaskDocument>;
  isRunning: boolean;
}

const [RUNNING_MAX, KEPT_MAX] = [8, 32];
const KEPT_MS = 120_000;
const SURVEY_MS = 600_000;
/** A change may copy a large database, and needs time to roll back after a signal. */
const [CHANGE_MS, GRACE_MS] = [7 * 86_400_000, 60_000];

/** Its answer gives the caller the rights of this host on all other members. */
const TrustTask = Type.Object({ task: Type.Object({ kind: Type.Literal('trust') }) });

export function addTaskRoutes(app: RoutedApp, { geoOptions, log }: HostWorld): void {
  const tasks = new Map<string, StartedTask>();
  const running = (): readonly StartedTask[] =>
    [...tasks.values()].filter(({ isRunning }) => isRunning);
  let lock: ApplyLock | null = null;
  app.route({
    ...optionsOf(routes.startTask),
    handler: ({ body, caller, ip }, reply) => {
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
      const task = {
        isChange: body.isChange,
        isRunning: true,
        ended: runGeo(id, body, geoOptions),
      };
      tasks.set(id, task);
      void task.ended.then(() => {
        task.isRunning = false;
        setTimeout(() => tasks.delete(id), KEPT_MS).unref();
      });
      if (body.isChange)
        log.write({
          level: 'info',
          event: 'apply-task',
          message: `${callerText(caller, ip)} changes this host with geo apply`,
          fields: { user: nameOf(caller) },
        });
      if (Check(TrustTask, parseJson(body.input)))
        log.write({
          level: 'info',
          event: 'tokens-sent',
          message: `sent the tokens that this host has for other members to ${callerText(caller, ip)}`,
          fields: { user: nameOf(caller) },
        });
      return reply.send({ id });
    },
  });
  app.route({
    ...optionsOf(routes.task),
    handler: async ({ params: { id } }, reply) => {
      const task = tasks.get(id);
      if (task !== undefined)
        return reply.send(
          await Promise.race([task.ended, pause(TASK_WAIT_MS, { id }, { ref: false })]),
        );
      sendProblem(
        reply,
        404,
        'task-unknown',
        'the outcome of the step is unknown, because the daemon has restarted',
      );
      return reply;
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

/** The other variables describe this process to systemd, Pacemaker or the guard, and would mislead a daemon that the task starts. */
const INHERITED = /^(?:HOME|TZ|OCF_ROOT|XDG_CONFIG_HOME|NODE_EXTRA_CA_CERTS|SSL_CERT_\w+)$/;

/** The task goes through standard input, because it may contain secrets. */
const runGeo = (
  id: string,
  { input, isChange }: TaskRequest,
  options: readonly string[],
): Promise<TaskDocument> =>
  new Promise((resolve) => {
    const inherited = Object.entries(process.env).filter(([name]) => INHERITED.test(name));
    const program: BoundedProgram = {
      file: process.execPath,
      args: [join(programFolder(), 'geo'), TASK_COMMAND, ...options],
      environment: { ...Object.fromEntries(inherited), PATH: agentSearchPath(process.env['PATH']) },
      input,
      timeoutMs: isChange ? CHANGE_MS : SURVEY_MS,
      graceMs: GRACE_MS,
      outputCharactersMax: TASK_CHARACTERS_MAX,
    };
    runBounded(program, (end) => {
      if (end.kind === 'not-started')
        resolve({ id, output: '', failure: `geo cannot be started: ${end.errno}` });
      else if (end.isCut)
        resolve({
          id,
          output: '',
          failure: `the answer has more than ${TASK_CHARACTERS_MAX} characters`,
        });
      else if (end.code === 0) resolve({ id, output: end.stdout });
      else
        resolve({
          id,
          output: '',
          failure: `geo has ended with ${String(end.cause ?? end.signal ?? end.code)}: ${end.stderr.trim().slice(0, 500)}`,
        });
    });
  });
