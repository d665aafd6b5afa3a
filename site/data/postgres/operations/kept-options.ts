/**
 * Carries the options of a released server to the next setup on this host, which has another data directory after a major upgrade.
 * The primary takes all of them. A standby takes only those of its site, and gets the others from the keeper of the primary.
 */
import { existsSync } from 'node:fs';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import type { PostgresOffer } from '../../../../core/api/postgres-offer.ts';
import { removeAsOwner } from '../../../../core/host/owned-files.ts';
import { statePath } from '../../../../core/host/state-files.ts';
import { isOption, optionsIn, refusalOfCopies } from '../decide/options.ts';
import { noPoolers } from '../decide/poolers.ts';
import { wishOf } from '../decide/access-policy.ts';
import { AccessPolicy, type AccessWish } from '../documents/access.ts';
import { SharedSettings } from '../documents/notes.ts';
import { Pooler, poolerName } from '../documents/poolers.ts';
import { readPoolers, writePoolers } from '../server/poolers-file.ts';
import { readAccess } from '../server/access-file.ts';
import { errorInConfiguration } from '../server/configuration.ts';
import { PostgresFailure } from '../server/failure.ts';
import { acceptedFile, readAccepted, writeAccepted } from '../server/host-files.ts';
import { readOwnJson, writeOwnJson } from '../server/record.ts';
import { storeSettings, writtenSettings } from '../server/replication-settings.ts';
import { poolersFile, type Server } from '../server/server.ts';
import {
  minCopiesFile,
  readSharedSettings,
  sharedSettingsFile,
  storeSharedSettings,
} from '../server/shared-settings.ts';
import { chosenHostValues } from './copy-configuration.ts';
import type { FoundServer } from './find-server.ts';
import type { HostStep, LocalDatabase } from './host-steps.ts';
import { KeptResource, keptResource, keptTexts, type Lag, lagOf } from './resource.ts';

const KeptOptions = Type.Object({
  resource: KeptResource,
  accepted: Type.Record(Type.String(), Type.String()),
  hostValues: Type.Record(Type.String(), Type.String()),
  policy: Type.Optional(AccessPolicy),
  /** They have passwords, so only root can read the file. */
  poolers: Type.Array(Pooler),
  settings: SharedSettings,
  /** The settings that nothing had replaced since. */
  inForce: Type.Array(Type.String()),
});
export type KeptOptions = Static<typeof KeptOptions>;

/** The files beside the data directory that hold options. */
export const OPTION_FILES = [sharedSettingsFile, minCopiesFile, poolersFile, acceptedFile];

const keptPath = ({ context, ticket }: LocalDatabase): string =>
  statePath(context.here().stateDir, 'postgres/*.released', encodeURIComponent(ticket));

export const forgetCommand = ({ context, ticket }: LocalDatabase): string =>
  `geo postgres release ${ticket} --forget${context.ringOptions}`;

/** null: there are none. */
export function readKept(database: LocalDatabase): KeptOptions | null {
  const kept = readOwnJson(keptPath(database));
  if (kept === undefined) return null;
  if (Check(KeptOptions, kept)) return kept;
  throw new PostgresFailure(
    `${keptPath(database)}, which has the options of the released server, is damaged; restore it, or continue without them: ${forgetCommand(database)}`,
  );
}

/** A release deletes the resource before the files, so a repeated release leaves the record of the first one. */
export const keepStep = (database: LocalDatabase, server: FoundServer): HostStep => ({
  what: `keep the options for the next setup in ${keptPath(database)}`,
  run: async () => {
    const resource = await keptResource(database, server);
    if (resource.xml === undefined && readKept(database) !== null) return;
    const [{ policy }, { known, offered }] = [readAccess(server), readSharedSettings(server)];
    const kept: KeptOptions = {
      resource,
      accepted: Object.fromEntries(readAccepted(server)),
      hostValues: await chosenHostValues(server),
      ...(policy && { policy }),
      poolers: readPoolers({ ...server, isPresent: true }).poolers,
      settings: known,
      inForce: Object.keys(offered),
    };
    await writeOwnJson(keptPath(database), kept);
  },
});

export function forgetSteps(database: LocalDatabase): readonly HostStep[] {
  const path = keptPath(database);
  const step = { what: `delete the kept options in ${path}`, run: () => writeOwnJson(path, null) };
  return existsSync(path) ? [step] : [];
}

/** The kept options for TLS that the operator has not replaced, as the command takes them. */
export function accessTexts({ policy }: KeptOptions, given: AccessWish): readonly string[] {
  const isReplaced = (name: string): boolean =>
    name in given || (name === 'key' && given.cert === 'none');
  return Object.entries(policy ? wishOf(policy) : {}).flatMap(([name, value]) =>
    isReplaced(name) ? [] : `${name === 'networks' ? '--allow-from' : `--tls-${name}`} ${value}`,
  );
}

/** Throws if no commit could ever succeed. The setup itself needs no commit once geobooth runs the server. */
export function checkCopies(
  database: LocalDatabase,
  { settings }: KeptOptions,
  { maxLag }: Lag,
): void {
  const { minCopies } = optionsIn(settings);
  const sites = database.copies.sites.length;
  const refusal = refusalOfCopies(minCopies, { sites, isAsynchronous: maxLag !== undefined });
  if (refusal !== null)
    throw new PostgresFailure(
      `in the options of the released server, ${refusal.replace(/;.*/, '')}; set the server up with them and change them afterwards, or drop them all: ${forgetCommand(database)}`,
      'postgres-settings',
    );
  if (minCopies > 1)
    database.warn(
      `min-copies is ${String(minCopies)}, so commits wait until that many sites are set up and current; to allow them sooner: geo postgres config ${database.ticket} min-copies=1`,
    );
}

/** pg_upgrade does not copy postgresql.auto.conf, and a newer version may no longer know a setting. */
async function missingSettings(
  { warn }: LocalDatabase,
  server: Server,
  { settings, inForce }: KeptOptions,
): Promise<Record<string, string>> {
  const [missing, written] = [new Map<string, string>(), writtenSettings(server)];
  for (const name of inForce.filter((one) => !isOption(one) && !written.has(one))) {
    const value = settings[name]?.value ?? null;
    if (value === null) continue;
    const error = await errorInConfiguration(server, { [name]: value });
    if (error === null) missing.set(name, value);
    else warn(`the setting ${name} is not taken over, because this server refuses it: ${error}`);
  }
  return Object.fromEntries(missing);
}

/** It must run before the keeper starts. `chosen`: what the caller has taken from the record for the policy and the resource. */
export async function takeOverStep(
  database: LocalDatabase,
  server: Server,
  kept: KeptOptions,
  chosen: readonly string[],
): Promise<HostStep> {
  const { accepted, poolers, settings, inForce } = kept;
  const missing = await missingSettings(database, server, kept);
  const { minCopies, slots } = optionsIn(settings);
  const isTaken = (name: string): boolean => name in missing || writtenSettings(server).has(name);
  const list = (title: string, names: readonly string[]): readonly string[] =>
    names.length === 0 ? [] : [`${title} ${names.join(', ')}`];
  const texts = [
    ...chosen,
    ...(minCopies > 1 ? [`min-copies ${String(minCopies)}`] : []),
    ...list('the slots', slots),
    ...list('the settings', inForce.filter(isTaken)),
    ...list('the poolers', poolers.map(poolerName)),
    ...list('the accepted differences', Object.keys(accepted)),
  ];
  return {
    what: `take over the options of the released server: ${texts.join('; ') || 'none is left'}`,
    run: () => {
      if (Object.keys(missing).length > 0) storeSettings(server, missing);
      if (Object.keys(settings).length > 0) storeSharedSettings(server, settings);
      if (poolers.length > 0) writePoolers(server, { ...noPoolers, version: Date.now(), poolers });
      writeAccepted(server, new Map(Object.entries(accepted)));
    },
    undo: () => {
      const names = Object.keys(missing);
      if (names.length > 0)
        storeSettings(server, Object.fromEntries(names.map((one) => [one, null])));
      for (const file of OPTION_FILES) removeAsOwner(server.owner, file(server));
    },
  };
}

/** Sites may differ in the amount of their lag, but not in the kind of replication. */
export async function keptAtStandby(
  database: LocalDatabase,
  server: Server,
  offer: PostgresOffer,
  isSetUp: boolean,
): Promise<{
  readonly steps: readonly HostStep[];
  readonly offer: PostgresOffer;
  readonly resource?: KeptResource;
}> {
  const kept = isSetUp ? null : readKept(database);
  if (kept === null) return { steps: [], offer };
  const { resource } = kept;
  const lag = lagOf(resource);
  const hasLag =
    offer.keepsLag === true &&
    ['maxLag', 'distantLag'].every((name) => name in lag === name in offer);
  const own = { ...kept, poolers: [], settings: {}, inForce: [] };
  const step = await takeOverStep(database, server, own, keptTexts(resource, hasLag));
  return { steps: [step], offer: hasLag ? { ...offer, ...lag } : offer, resource };
}
