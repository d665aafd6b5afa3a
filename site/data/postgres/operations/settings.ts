/** Changes settings of PostgreSQL at all sites, and restarts the servers for them. */
import type { ActionResult } from '../decide/actions.ts';
import type { KeeperNote, SharedSettings } from '../documents/notes.ts';
import type { SettingsTask } from '../server/change-settings.ts';
import { sendersNeeded } from '../decide/host-needs.ts';
import { optionsIn } from '../decide/options.ts';
import { hostSettings, isManagedSetting } from '../server/configuration.ts';
import { limitNames } from '../server/control-file.ts';
import type { SettingChanges } from '../server/replication-settings.ts';
import { PostgresFailure, problemsIn } from '../server/failure.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import { databaseOperation } from './database.ts';
import type { DatabasePlan } from '../../any-kind/outcome.ts';
import { accepted, UnknownOutcome, type Keepers, type OpenKeepers } from './keepers.ts';
import {
  planRestart,
  planSettings,
  type RestartOrder,
  type RestartSurvey,
  type SettingsOrder,
  type SettingsSurvey,
} from './plan-keeper-orders.ts';

type WithKeepers<Survey> = Survey & Omit<Keepers, 'sites'>;

/** null: its keeper does not answer. */
export const noteIfAny = (
  { note }: Pick<Keepers, 'note'>,
  site: string,
  timeoutMs?: number,
): Promise<KeeperNote | null> => note(site, false, timeoutMs).catch(() => null);

/** PostgreSQL's `max_replication_slots`. */
const DEFAULT_SLOTS = 10;

interface Reached {
  readonly site: string;
  readonly written: SettingChanges | undefined;
  readonly settings: SharedSettings | undefined;
  readonly order: (task: SettingsTask) => Promise<unknown>;
}

/** Throws if the change would not work there; null: the site cannot take it now. */
async function checkAt(
  keepers: Keepers,
  site: string,
  changes: SettingChanges,
): Promise<Reached | null> {
  const check = { kind: 'check', changes } as const;
  const stopped = site === keepers.self ? await keepers.stoppedServer?.() : null;
  if (stopped) {
    const order = async (task: SettingsTask): Promise<ActionResult> =>
      accepted(site, task, await stopped.obey(task));
    return { site, order, settings: stopped.settings, written: (await order(check)).written };
  }
  const note = await noteIfAny(keepers, site);
  // A keeper whose data is missing or unusable refuses all orders.
  if (note === null || (note.role === 'stopped' && note.isLeaving && note.settings === undefined))
    return null;
  const reply = await keepers.order(site, check).catch(nullIfUnanswered);
  const order = (task: SettingsTask): Promise<unknown> => keepers.order(site, task);
  return reply && { site, order, settings: note.settings, written: reply.written };
}

function nullIfUnanswered(thrown: unknown): null {
  const isSilent = problemsIn(thrown).some(({ code }) => code === 'keeper-silent');
  if (isSilent || thrown instanceof UnknownOutcome) return null;
  throw thrown;
}

/** Only the clock can order two changes whose sites have not heard of each other. */
export const nextVersion = (all: readonly (SharedSettings | undefined)[]): number =>
  Math.max(
    Date.now(),
    ...all.flatMap((one) => Object.values(one ?? {}).map(({ version }) => version + 1)),
  );

/** Why that many declared slots do not fit; null: they do. Each standby needs a further slot for a new copy. */
export function refusalOfSlots(
  declared: number,
  sites: number,
  maxSlots: string | null = null,
): string | null {
  const [needed, limit] = [declared + sites - 1, Number(maxSlots ?? DEFAULT_SLOTS)];
  return declared > 0 && needed > limit
    ? `the declared slots and the standbys need max_replication_slots=${String(needed)} or more, and not ${String(limit)}`
    : null;
}

export function changeSettings(
  open: OpenKeepers,
  changes: SettingChanges,
): Operation<SettingsSurvey, SettingsOrder, DatabasePlan<SettingsOrder>> {
  // A silent keeper that never got its order must not stop the rollback at the other sites.
  const untouched = new Set<string>();
  let reached: readonly Reached[] = [];
  return databaseOperation({
    name: 'config',
    survey: async (): Promise<SettingsSurvey> => {
      const keepers = await open();
      const all = keepers.sites.map(({ site }) => site);
      if (Number(changes['max_wal_senders'] ?? Infinity) < sendersNeeded(all.length))
        throw new PostgresFailure(
          `cannot set max_wal_senders: ${String(all.length)} sites need at least ${String(sendersNeeded(all.length))}`,
          'postgres-settings',
        );
      reached = (await Promise.all(all.map((site) => checkAt(keepers, site, changes)))).filter(
        (one) => one !== null,
      );
      const maxSlots = changes['max_replication_slots'];
      const { slots } = optionsIn(reached.at(-1)?.settings);
      const refusal =
        maxSlots === undefined ? null : refusalOfSlots(slots.length, all.length, maxSlots);
      if (refusal !== null)
        throw new PostgresFailure(`${refusal}; remove slots first`, 'postgres-settings');
      return {
        ticket: keepers.ticket,
        sites: reached,
        absent: all.filter((site) => !reached.some((one) => one.site === site)),
        canPassOn: reached.at(-1)?.settings !== undefined,
        version: nextVersion(reached.map(({ settings }) => settings)),
      };
    },
    plan: (survey) => planSettings(survey, changes),
    perform: async ({ site, task, isUndo }) => {
      if (isUndo && untouched.has(site)) return [];
      // Ctrl-C waits for the reply, because the undo must come after this order.
      await reached
        .find((one) => one.site === site)
        ?.order(task)
        .catch((thrown: unknown) => {
          if (!(thrown instanceof UnknownOutcome)) untouched.add(site);
          throw thrown;
        });
      return [];
    },
  });
}

const CATCH_UP_MS = 600_000;

export const restartServers = (
  open: OpenKeepers,
): Operation<WithKeepers<RestartSurvey>, RestartOrder, DatabasePlan<RestartOrder>> =>
  databaseOperation({
    name: 'restart',
    survey: async (): Promise<WithKeepers<RestartSurvey>> => {
      const keepers = await open();
      const found = keepers.sites.map(async (one) => {
        const note = await (one.isBehind ? noteIfAny(keepers, one.site) : keepers.note(one.site));
        if (note === null) return null;
        const { role, pendingRestart } = note;
        // Each retry of a failed start replaces the keeper, which then forgets the order.
        const reply = await keepers
          .order(one.site, { kind: 'check', changes: {} })
          .catch(one.isBehind ? nullIfUnanswered : undefined);
        if (reply === null) return null;
        return {
          ...one,
          role,
          pendingLimits: pendingRestart.filter((name) => limitNames.includes(name)),
        };
      });
      const sites = (await Promise.all(found)).filter((one) => one !== null);
      const absent = keepers.sites
        .map(({ site }) => site)
        .filter((site) => !sites.some((one) => one.site === site));
      return { ...keepers, sites, absent };
    },
    plan: planRestart,
    perform: async (
      { site, task, awaited, primary },
      { ticket, order, note, isCurrent, until },
      signal,
    ) => {
      await order(site, task, signal);
      for (const standby of awaited) {
        const isBack = async (): Promise<boolean> => {
          if ((await note(primary)).role === 'standby')
            throw new PostgresFailure(
              `${primary} is no longer the primary; see "geo status ${ticket}"`,
              'postgres-order-failed',
            );
          return (await note(standby)).isStreaming && isCurrent(primary, standby);
        };
        if (!(await until(isBack, CATCH_UP_MS, signal)))
          throw new PostgresFailure(
            `${standby} has not caught up; see "geo status ${ticket}"`,
            'postgres-not-caught-up',
          );
      }
      return [];
    },
  });

/** Why geobooth does not make that change; null: it does. */
function refusalOf(name: string, value: string): string | null {
  if (name === 'wal_keep_size') return 'it follows the parameter keep_wal of the resource';
  if (isManagedSetting(name)) return 'geobooth manages it';
  if (/^(?:include(?:_dir|_if_exists)?|config_file)$/.test(name) || hostSettings.includes(name))
    return 'it belongs to one host, so set it in postgresql.conf there';
  const isFatal =
    (name === 'wal_level' && /^minimal$/i.test(value)) ||
    (name === 'max_wal_senders' && Number(value) < sendersNeeded(2));
  return isFatal ? 'replication would not work with that value' : null;
}

/** Quotes around a value are those of postgresql.conf, which people copy along with it. */
export function changesIn(words: readonly string[]): SettingChanges {
  const changes = new Map<string, string | null>();
  for (const word of words) {
    const [, typed, value = ''] =
      /^\s*([a-z_]\w*(?:\.[a-z_]\w*)?)\s*=\s*(.*?)\s*$/is.exec(word) ?? [];
    if (typed === undefined)
      throw new PostgresFailure(`"${word}" is not of the form NAME=VALUE`, 'postgres-settings');
    const name = typed.toLowerCase();
    const plain = /^'((?:[^']|'')*)'$/.exec(value)?.[1]?.replaceAll("''", "'") ?? value;
    const refusal = changes.has(name) ? 'it is given twice' : refusalOf(name, plain);
    if (refusal !== null)
      throw new PostgresFailure(`cannot set ${name}: ${refusal}`, 'postgres-settings');
    changes.set(name, /^default$/i.test(value) ? null : plain);
  }
  return Object.fromEntries(changes);
}
