/** Runs `geo postgres config TICKET [NAME=VALUE...]`, which compares the sites, or changes settings at all of them. */
import { differingSettings, haveSameRules } from '../../../api/postgres-notes.ts';
import {
  hostSettings,
  isManagedSetting,
  SENDERS_MIN,
} from '../../../host/postgres/configuration.ts';
import type { SettingChanges } from '../../../host/postgres/replication-settings.ts';
import { PostgresFailure } from '../../../host/postgres/server.ts';
import { printable, printJson, ringWords, tell } from '../../terminal/terminal.ts';
import { tableOf } from '../status/status-table.ts';
import { allKeepers, noteAt, orderTask, type KeeperAt } from './keepers.ts';
import { postgresCommand, runSteps, warnOf, type Session, type Step } from './session.ts';

export const postgresConfig = postgresCommand(
  async (session) => {
    const { call, terminal, ticket } = session;
    const changes = changesIn(call.words.slice(1));
    const [keepers, names] = [allKeepers(session), Object.keys(changes).join(', ')];
    if (names === '') return showDifferences(session, keepers.toReversed());
    await Promise.all(keepers.map((keeper) => orderTask(keeper, { kind: 'check', changes })));
    const steps = keepers.map((keeper): Step => ({
      what: `set ${names} at ${keeper.at}`,
      run: async () => void (await orderTask(keeper, { kind: 'set', changes })),
    }));
    if (!(await runSteps(session, steps))) return;
    const pending = new Set(
      (await Promise.all(keepers.map(noteAt))).flatMap(({ pendingRestart }) => pendingRestart),
    );
    tell(terminal, 'info', 'all sites have the new values');
    if (pending.size > 0)
      warnOf(
        session,
        `a restart is needed for ${[...pending].join(', ')}: sudo geo postgres restart ${ticket}${ringWords(call.flags)}`,
        'restart-pending',
      );
  },
  { takesMore: true },
);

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

async function showDifferences(
  { call, terminal, ticket }: Session,
  keepers: readonly KeeperAt[],
): Promise<void> {
  const all = await Promise.all(
    keepers.map(async (keeper) => {
      const { configuration } = await noteAt(keeper);
      if (configuration === undefined)
        throw new PostgresFailure(
          `the configuration at ${keeper.at} is unknown, because its keeper has no connection to the server; see "geo status ${ticket}"`,
          'keeper-silent',
        );
      return { site: keeper.at, ...configuration };
    }),
  );
  const sites = all.map(({ site }) => site);
  const settings = differingSettings(all).map((name) => ({
    name,
    values: Object.fromEntries(all.map((one) => [one.site, one.settings[name] ?? null])),
  }));
  const clientRules = haveSameRules(all)
    ? []
    : all.map((one) => ({ site: one.site, rules: one.clientRules }));
  if (call.format === 'json') return printJson(terminal, { ticket, sites, settings, clientRules });
  const rows = settings.map(({ name, values }) => [
    name,
    ...sites.map((site) => values[site] ?? '(default)'),
  ]);
  const ownRules = clientRules.flatMap(({ site, rules }) =>
    rules
      .filter((rule) => !all.every((one) => one.clientRules.includes(rule)))
      .map((rule) => `  only at ${site}: ${rule}\n`),
  );
  const parts = [
    ...(rows.length === 0 ? [] : [tableOf(['Setting', ...sites], rows)]),
    ...(clientRules.length === 0
      ? []
      : [
          `pg_hba.conf differs${ownRules.length === 0 ? ' in the order or the number of its rules' : ':'}\n${ownRules.join('')}`,
        ]),
  ];
  terminal.out(
    printable(parts.join('\n') || 'All sites have the same settings and client rules.\n'),
  );
}
