/** Schemas of the documents about drills: rehearsed failovers. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { DRILL_STAY_MS, DRILL_STAY_MS_MAX } from '../ring/config/drill-date.ts';
import { OperationDocument } from './documents.ts';

export const DrillRequest = Type.Object(
  {
    site: Type.Optional(
      Type.String({
        minLength: 1,
        maxLength: 64,
        description:
          'address of a site, or "other"; default: the first site that can take the ticket',
      }),
    ),
    stayMs: Type.Optional(
      Type.Integer({
        minimum: 1000,
        maximum: DRILL_STAY_MS_MAX,
        description: `how long the ticket stays there, in ms; default ${String(DRILL_STAY_MS)}`,
      }),
    ),
    targetMs: Type.Optional(
      Type.Integer({
        minimum: 1000,
        maximum: DRILL_STAY_MS_MAX,
        description: 'maximum acceptable downtime per move, in ms',
      }),
    ),
    startEpochMs: Type.Optional(
      Type.Integer({ minimum: 0, description: 'when the drill begins; default: at once' }),
    ),
  },
  { additionalProperties: false, title: 'DrillRequest' },
);
export type DrillRequest = Static<typeof DrillRequest>;

export const DrillsDocument = Type.Object(
  {
    drills: Type.Array(OperationDocument, {
      description: 'planned, in progress, and ended since this daemon started',
    }),
    dates: Type.Array(Type.Object({ ticket: Type.String(), nextEpochMs: Type.Number() }), {
      description: 'the next date of each drill line in NAME.local.conf',
    }),
  },
  { title: 'Drills' },
);
export type DrillsDocument = Static<typeof DrillsDocument>;
