/** Sends new credentials for the witness, or the settings of this host, to all sites. */
import { err, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import type { Here } from '../../client/here/here.ts';
import { problemOf, troubleWithObject } from '../../client/witness/install.ts';
import { withStore } from '../../client/witness/open-store.ts';
import { FEW_RACES, probeStore } from '../../client/witness/probe.ts';
import type { Profile } from '../../client/witness/profiles.ts';
import { witnessFilePath } from '../../client/witness/settings-file.ts';
import { objectUrl } from '../../client/witness/settings.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import type { OperationContext } from '../context.ts';
import type { Operation } from '../runner.ts';
import { givenSettings, type GivenSettings, type SettingsInput } from './given-settings.ts';
import { planUpdate, type Sites, type WitnessAction } from './plan-witness.ts';
import { ownSettings, performAtSite, sitesIn } from './send-settings.ts';

export const noWitness = problem(
  'witness-none',
  'the ring has no witness; to add one: geo booth witness add URL --credentials FILE',
);

export interface WitnessUpdate extends SettingsInput {
  /** Needed only if this host has no settings. */
  readonly url?: string | undefined;
}

export function updateWitness(
  context: OperationContext,
  update: WitnessUpdate,
): Operation<Sites & { readonly witness: string }, WitnessAction> {
  let profile: Profile = {};
  return {
    name: 'witness update',
    // The lock would delay new credentials while a change waits for the vote of the witness.
    needsNoLock: true,
    survey: async () => {
      const here = context.here();
      const ring = await here.ring();
      if (!ring.ok) return ring;
      const witness = ring.value.config.members.find(isWitness)?.address.text;
      if (witness === undefined) return err([noWitness]);
      const given = updatedSettings(here, witness, update);
      if (!given.ok) return err([given.error]);
      const { settings } = given.value;
      // Credentials that can only read would pass until the next renewal.
      const trouble =
        (await troubleWithObject(settings, witness)) ??
        (await withStore(settings, (store) => probeStore(store, FEW_RACES)));
      if (trouble !== null) return err([problemOf(trouble)]);
      ({ profile } = given.value);
      return ok({ ...(await sitesIn(here, ring.value.config)), witness });
    },
    plan: planUpdate,
    perform: (action) => performAtSite(context, action, profile),
  };
}

function updatedSettings(
  here: Here,
  address: string,
  update: WitnessUpdate,
): Result<GivenSettings, Problem> {
  const { url: typed, credentialsFile } = update;
  const own = ownSettings(here, address);
  if (own === null && (typed === undefined || credentialsFile === undefined)) {
    const message = `${witnessFilePath(here.configPath)} has no usable settings for the witness: run this command as root on a host that has them, or run: geo booth witness update URL --credentials FILE`;
    return err(problem('witness-unset', message));
  }
  const url = objectUrl(typed ?? own?.['url'] ?? '');
  return url.ok
    ? givenSettings(here, update, { ...own, url: url.value })
    : err(problem('usage', url.error));
}
