/** The request with which a command that changes the ring records its run in the history of a member. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { changeStates } from '../ring/history/change-run.ts';

const name = Type.String({ maxLength: 255 });

const fields = {
  operation: Type.String({ maxLength: 64, description: 'such as `apply` or `member remove`' }),
  state: Type.Enum(changeStates),
  user: Type.String({ maxLength: 255, description: 'who ran the command, as its host says' }),
  host: Type.String({ maxLength: 255, description: 'where the command ran' }),
  file: Type.Optional(
    Type.Object({
      name: Type.String({ maxLength: 4096 }),
      digest: Type.String({ maxLength: 80, description: 'SHA-256 of its content' }),
    }),
  ),
  changes: Type.Array(Type.String(), {
    description: 'for people, without secrets; the member shortens a long list',
  }),
  tickets: Type.Array(Type.String({ maxLength: 63 }), {
    maxItems: 2000,
    description: 'the tickets that the run changes',
  }),
};

export const ChangeRecord = Type.Object(fields, { title: 'ChangeRecord' });
export type ChangeRecord = Static<typeof ChangeRecord>;

export const ChangeRecorded = Type.Object({ server: name }, { title: 'ChangeRecorded' });

export const RecordedChange = Type.Object(
  {
    ...fields,
    address: Type.Optional(Type.String({ description: 'where the request came from' })),
    credential: Type.String({ description: 'what the member has authenticated' }),
  },
  { description: 'present: the event is the run of a command that changes the ring' },
);
