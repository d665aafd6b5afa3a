/** Makes the settings of a witness from the options of a command. */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import type { Profile } from '../../../client/witness/profiles.ts';
import {
  readCredentials,
  settingsHere,
  witnessFilePath,
} from '../../../client/witness/settings-file.ts';
import type { WitnessSettings } from '../../../client/witness/settings.ts';
import type { Call } from '../../terminal/command.ts';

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

/** `before`: what the options do not replace. */
export function givenSettings(
  { flags, here }: Call,
  before: Profile,
): Result<GivenSettings, Problem> {
  const [path, region] = [flags.get('--credentials'), flags.get('--region')];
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
