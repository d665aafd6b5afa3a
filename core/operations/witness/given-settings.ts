/** Makes the settings of a witness from what an operator has given. */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { Profile } from '../../client/witness/profiles.ts';
import {
  readCredentials,
  settingsHere,
  witnessFilePath,
} from '../../client/witness/settings-file.ts';
import type { WitnessSettings } from '../../client/witness/settings.ts';
import type { Here } from '../../client/here/here.ts';

export interface SettingsInput {
  readonly credentialsFile?: string | undefined;
  readonly region?: string | undefined;
}

export interface GivenSettings {
  /** As the sites store them. */
  readonly profile: Profile;
  readonly settings: WitnessSettings;
}

/** These say where the object is and how to get there, so they outlast the credentials. */
const PLACE_KEYS: ReadonlySet<string> = new Set([
  'url',
  'region',
  'ca_bundle',
  'proxy',
  'etag_quotes',
]);

/** `before`: what the input does not replace. */
export function givenSettings(
  here: Here,
  { credentialsFile: path, region }: SettingsInput,
  before: Profile,
): Result<GivenSettings, Problem> {
  const credentials = path === undefined ? ok(before) : readCredentials(path);
  if (!credentials.ok) return err(problem('witness-unset', credentials.error));
  const place = Object.entries(before).filter(([key]) => PLACE_KEYS.has(key));
  const profile = {
    ...Object.fromEntries(place),
    ...credentials.value,
    ...(region === undefined ? {} : { region }),
  };
  const settings = settingsHere(witnessFilePath(here.configPath), profile);
  if (settings.ok) return ok({ profile, settings: settings.value });
  return err(problem('witness-unset', `${path === undefined ? '' : `${path}: `}${settings.error}`));
}
