/**
 * Settings that one member makes for the whole ring. Every member stores them and passes them on, so they survive the loss
 * of the host on which they were made.
 */
import * as Type from 'typebox';
import type { Static } from 'typebox';

export const RingSettings = Type.Object(
  { serial: Type.Integer({ minimum: 0, maximum: 2 ** 48 }), movesOnFailure: Type.Boolean() },
  {
    description:
      'the settings with the highest serial number apply to sites that have none of their own',
  },
);
export type RingSettings = Static<typeof RingSettings>;

/** `isOwn`: the files of this member had `move-on-failure = on` when it stored this. */
export const StoredSettings = Type.Object({ ring: RingSettings, isOwn: Type.Boolean() });
export type StoredSettings = Static<typeof StoredSettings>;

export const noSettings: StoredSettings = {
  ring: { serial: 0, movesOnFailure: false },
  isOwn: false,
};

/** The setting is on while any member has it on. Only a member that had it on can turn it off, which a rebuilt host never does. */
export function agreedSettings(
  stored: StoredSettings,
  isOwn: boolean,
  others: readonly RingSettings[],
): StoredSettings {
  const newest = others.reduce(
    (best, one) => (rankOf(one) > rankOf(best) ? one : best),
    stored.ring,
  );
  const movesOnFailure = isOwn || (newest.movesOnFailure && !stored.isOwn);
  const serial = Math.min(
    2 ** 48,
    newest.serial + Number(movesOnFailure !== newest.movesOnFailure),
  );
  return { ring: { serial, movesOnFailure }, isOwn };
}

const rankOf = ({ serial, movesOnFailure }: RingSettings): number =>
  2 * serial + Number(movesOnFailure);
