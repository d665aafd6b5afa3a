/** Encrypts the state of a site with the ring's key, because copies of the CIB end up in logs and support cases. */
import { Check } from 'typebox/schema';
import { derivedKey } from '../../api/site-access.ts';
import { SiteState } from '../../api/site-state.ts';
import { openJson, sealJson } from '../../host/sealed-json.ts';
import type { AuthKey } from '../../ring/wire/authentication.ts';

const sealingKey = (key: AuthKey | null): Buffer => derivedKey(key, 'geobooth site state');

/** Without a key, anybody can open the text: the state must then hold no certificate and no secret. */
export const sealSiteState = (state: SiteState, key: AuthKey | null): string =>
  sealJson(state, sealingKey(key));

/** null: the text was sealed with another key, is damaged, or has a format of a later release. */
export function openSiteState(text: string, key: AuthKey | null): SiteState | null {
  const state = openJson(text, sealingKey(key));
  return Check(SiteState, state) ? state : null;
}
