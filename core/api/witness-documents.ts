/** Schemas of the request that gives a host the settings of a witness. */
import * as Type from 'typebox';
import { orNull } from '../ring/report/or-null.ts';

const address = Type.String({ maxLength: 64, description: 'of the witness in booth.conf' });

export const WitnessSetting = Type.Object(
  {
    address,
    settings: orNull(
      Type.Record(
        Type.String({ pattern: '^[a-z_]{1,64}$' }),
        Type.String({ maxLength: 8192, pattern: '^[^\\r\\n\\u2028\\u2029]*$' }),
        {
          maxProperties: 16,
          additionalProperties: false,
          description: 'the keys of its profile in NAME.witness; null: remove the profile',
        },
      ),
    ),
  },
  { title: 'WitnessSetting' },
);

export const WitnessSet = Type.Object({ address, isSet: Type.Boolean() }, { title: 'WitnessSet' });

export const WitnessSettingList = Type.Object(
  { witnesses: Type.Array(Type.Object(WitnessSetting.properties)) },
  { title: 'WitnessSettings' },
);
