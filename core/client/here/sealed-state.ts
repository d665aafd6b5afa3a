/** Encrypts the state of a site, because copies of the CIB end up in logs and support cases. */
import { createHmac } from 'node:crypto';
import { Check } from 'typebox/schema';
import { derivedKey } from '../../api/site-access.ts';
import { SiteState } from '../../api/site-state.ts';
import { openJson, sealJson } from '../../host/sealed-json.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';

export interface SealingKeys {
  /** Without a key, anybody can open the text: the state must then hold no certificate and no secret. */
  readonly ring: AuthKey | null;
  readonly corosync: Buffer | null;
}

const PURPOSE = 'geobooth site state';

/** The key of corosync comes first, if there is one. */
const keysOf = ({ ring, corosync }: SealingKeys): readonly [Buffer, Buffer] => {
  const ofRing = derivedKey(ring, PURPOSE);
  return [corosync ? createHmac('sha256', corosync).update(PURPOSE).digest() : ofRing, ofRing];
};

/** A site without a key of its own may have nodes of releases before 0.9.0, which know only the ring's key. */
const keyFor = ({ siteKey }: SiteState, keys: SealingKeys): Buffer =>
  keysOf(keys)[siteKey === undefined ? 1 : 0];

export const sealSiteState = (state: SiteState, keys: SealingKeys): string =>
  sealJson(state, keyFor(state, keys));

export interface OpenedState {
  readonly state: SiteState;
  /** It would be sealed with another key now. */
  readonly isOutdated: boolean;
}

/** null: the text was sealed with another key, is damaged, or has a format of a later release. */
export function openSiteState(text: string, keys: SealingKeys): OpenedState | null {
  for (const key of keysOf(keys)) {
    const state = openJson(text, key);
    if (Check(SiteState, state)) return { state, isOutdated: !key.equals(keyFor(state, keys)) };
  }
  return null;
}
