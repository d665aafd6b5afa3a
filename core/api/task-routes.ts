/** The requests with which `geo apply` works on another host. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';

const closed = { additionalProperties: false };
const id = Type.String({ maxLength: 64 });

/** The hidden command of geo that carries out a task. */
export const TASK_COMMAND = '__task';

export const TASK_CHARACTERS_MAX = 4 << 20;

/** How long a request for the outcome waits. */
export const TASK_WAIT_MS = 3000;

/** A task is cancelled if nobody has asked for its outcome for this long, so that it ends soon after its run. */
export const TASK_ABANDONED_MS = 30_000;

/** A run that was killed blocks the next one for this long. */
export const APPLY_LOCK_MS = 10_000;

const TaskRequest = Type.Object(
  {
    input: Type.String({
      description: 'for geo on that host; its format may change with each release',
    }),
    isChange: Type.Boolean({
      description: 'true: no other run gets the lock before the task has ended',
    }),
  },
  { ...closed, title: 'TaskRequest' },
);
export type TaskRequest = Static<typeof TaskRequest>;

export const TaskDocument = Type.Object(
  {
    id,
    output: Type.Optional(Type.String({ description: 'present when it has ended' })),
    failure: Type.Optional(Type.String({ description: 'why there is no usable output' })),
    wasAbandoned: Type.Optional(
      Type.Boolean({
        description: 'true: it was cancelled, because nobody had asked for its outcome',
      }),
    ),
  },
  { title: 'Task' },
);
export type TaskDocument = Static<typeof TaskDocument>;

const LockRequest = Type.Object(
  {
    action: Type.Enum(['take', 'renew', 'release']),
    run: id,
    host: Type.String({ maxLength: 255, description: 'where that run is, for people' }),
  },
  { ...closed, title: 'ApplyLockRequest' },
);
export type LockRequest = Static<typeof LockRequest>;

export const LockDocument = Type.Object(
  { otherHost: orNull(Type.String({ description: 'of the run that has the lock instead' })) },
  { title: 'ApplyLock' },
);

/** Rows of the table in `routes.ts`. */
export const taskRoutes = {
  startTask: {
    method: 'POST',
    url: '/apply/tasks',
    need: 'administer',
    summary:
      'Start a task of geo apply, geo diff or geo export, which is cancelled if nobody asks for its outcome for 30 s',
    body: TaskRequest,
    bodyBytesMax: 2 * TASK_CHARACTERS_MAX,
    answers: { 200: TaskDocument },
  },
  task: {
    method: 'GET',
    url: '/apply/tasks/:id',
    need: 'administer',
    summary: 'Wait a few seconds for the outcome of a task',
    params: Type.Object({ id }),
    answers: { 200: TaskDocument },
  },
  cancelTask: {
    method: 'DELETE',
    url: '/apply/tasks/:id',
    need: 'administer',
    summary: 'Cancel a task, and wait a few seconds for it to undo its work',
    params: Type.Object({ id }),
    answers: { 200: TaskDocument },
  },
  applyLock: {
    method: 'POST',
    url: '/apply/lock',
    need: 'administer',
    summary: 'Take, renew or release the lock that keeps two changes of the ring apart',
    body: LockRequest,
    answers: { 200: LockDocument },
  },
} as const;
