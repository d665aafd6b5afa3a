/** Changes settings of PostgreSQL at all sites, and restarts the servers for them. */
import { hostSettings, isManagedSetting, SENDERS_MIN } from '../server/configuration.ts';
import { limitNames } from '../server/control-file.ts';
import type { SettingChanges } from '../server/replication-settings.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import { databaseOperation } from './database.ts';
import { UnknownOutcome, type Keepers, type OpenKeepers } from './keepers.ts';
import {
  planRestart,
  planSettings,
  type RestartOrder,
  type RestartSurvey,
  type SettingsOrder,
  type SettingsSurvey,
} from './plan-keeper-orders.ts';

type WithKeepers<Survey> = Survey & Omit<Keepers, 'sites'>;

export function changeSettings(
  open: OpenKeepers,
  changes: SettingChanges,
): Operation<WithKeepers<SettingsSurvey>, SettingsOrder> {
  // A silent keeper that never got its order must not stop the rollback at the other sites.
  const untouched = new Set<string>();
  return databaseOperation({
    name: 'config',
    survey: async (): Promise<WithKeepers<SettingsSurvey>> => {
      const keepers = await open();
      const sites = keepers.sites.map(async (one) => ({
        ...one,
        written: (await keepers.order(one.site, { kind: 'check', changes })).written,
      }));
      return { ...keepers, sites: await Promise.all(sites) };
    },
    plan: (survey) => planSettings(survey, changes),
    perform: async ({ site, task, isUndo }, { order }) => {
      if (isUndo && untouched.has(site)) return [];
      // Ctrl-C waits for the reply, because the undo must come after this order.
      await order(site, task).catch((thrown: unknown) => {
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
): Operation<WithKeepers<RestartSurvey>, RestartOrder> =>
  databaseOperation({
    name: 'restart',
    survey: async (): Promise<WithKeepers<RestartSurvey>> => {
      const keepers = await open();
      const sites = keepers.sites.map(async (one) => {
        const { role, pendingRestart } = await keepers.note(one.site);
        await keepers.order(one.site, { kind: 'check', changes: {} });
        return {
          ...one,
          role,
          pendingLimits: pendingRestart.filter((name) => limitNames.includes(name)),
        };
      });
      return { ...keepers, sites: await Promise.all(sites) };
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
    (name === 'max_wal_senders' && Number(value) < SENDERS_MIN);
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
