/** Schemas of the documents about moves of tickets between sites. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { orNull } from '../ring/report/or-null.ts';

/**
 * Where the ticket is after a failed move. `stayed`: it never left its site; `returned`: it is back there;
 * `elsewhere`: a third site holds it; `nowhere`: no site holds it; `unclear`: the holder is unknown.
 */
export const moveFailures = ['stayed', 'returned', 'elsewhere', 'nowhere', 'unclear'] as const;

export const MoveStepDocument = Type.Object({
  step: Type.Enum(['check', 'revoke', 'drain', 'grant', 'start', 'look', 'stay']),
  site: orNull(Type.String()),
  startedEpochMs: Type.Number(),
  endedEpochMs: orNull(Type.Number()),
  hasFailed: Type.Boolean(),
  message: Type.String({ description: 'what the step waits for, or why it failed' }),
});
export type MoveStepDocument = Static<typeof MoveStepDocument>;

/** One day; moving a ticket with a thousand resources may take an hour. */
const TIMEOUT_MS_MAX = 86_400_000;

const isDrain = Type.Optional(
  Type.Boolean({
    description: 'true: all tickets of the holder are moved, so this move may stop their resources',
  }),
);

export const MoveRequest = Type.Object(
  {
    isDrain,
    site: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 64,
        description:
          'address of a site, or "other"; default: the first site that can take the ticket',
      }),
    ),
    timeoutMs: Type.Optional(
      Type.Integer({
        minimum: 1000,
        maximum: TIMEOUT_MS_MAX,
        description:
          'longest time until everything runs at the new site, in ms; after it the ticket returns',
      }),
    ),
    isForced: Type.Optional(
      Type.Boolean({ description: 'move even if some resources cannot run at the new site' }),
    ),
    waitMs: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 60_000,
        description: 'longest wait for the outcome, in ms; default 30000',
      }),
    ),
  },
  { additionalProperties: false, title: 'MoveRequest' },
);
export type MoveRequest = Static<typeof MoveRequest>;

export const MoveQuery = Type.Object(
  {
    isDrain: Type.Optional(Type.Enum(['true', 'false'])),
    site: Type.Optional(Type.String({ minLength: 1, maxLength: 64 })),
  },
  { additionalProperties: false },
);

export const MovePlanDocument = Type.Object(
  {
    ticket: Type.String(),
    from: Type.String(),
    to: Type.String(),
    obstacles: Type.Array(Type.Object({ code: Type.String(), message: Type.String() }), {
      description: 'reasons why the move would not start; empty: it would start',
    }),
    waits: Type.Optional(
      Type.Array(Type.String(), {
        description: 'what the move would wait for before it stops anything',
      }),
    ),
    stops: Type.Array(Type.String(), { description: 'resources that run now and would stop' }),
    starts: Type.Array(Type.String(), {
      description: 'resources that would start at the new site',
    }),
    lacking: Type.Array(Type.String(), {
      description:
        'resources that depend on the ticket at its present site, but not at the new site',
    }),
    isIncomplete: Type.Optional(
      Type.Boolean({
        description: 'the new site lacks resources, and has no others in their place',
      }),
    ),
    unknown: Type.Array(Type.String(), { description: 'what is unknown, and about which site' }),
    warnings: Type.Optional(
      Type.Array(Type.String(), { description: 'what may go wrong at the new site later' }),
    ),
    gapMs: Type.Number({
      description:
        'minimum downtime in ms: 0, or acquire-after of the ticket if the sites cannot confirm the stop to each other',
    }),
    command: Type.Optional(Type.String({ description: 'the equivalent command' })),
  },
  { title: 'MovePlan' },
);
export type MovePlanDocument = Static<typeof MovePlanDocument>;

export const ChangePlanQuery = Type.Object(
  {
    change: Type.Enum(['grant', 'revoke']),
    site: Type.String({ minLength: 1, maxLength: 64 }),
  },
  { additionalProperties: false },
);

export const ChangePlanDocument = Type.Object(
  {
    ticket: Type.String(),
    change: Type.Enum(['grant', 'revoke']),
    site: Type.String(),
    command: Type.String({ description: 'the equivalent command' }),
    obstacles: Type.Array(Type.Object({ code: Type.String(), message: Type.String() }), {
      description: 'why the site would not take the ticket, or not run its resources',
    }),
    stops: Type.Array(Type.String(), { description: 'resources that run now and would stop' }),
    starts: Type.Array(Type.String(), { description: 'resources that would start' }),
    unknown: Type.Array(Type.String(), { description: 'what is unknown, and about which site' }),
  },
  { title: 'ChangePlan' },
);
export type ChangePlanDocument = Static<typeof ChangePlanDocument>;
