/** Runs `geo postgres config`, which compares the sites or changes settings at all of them, and `geo postgres restart`. */
import { differingSettings, haveSameRules } from '../documents/notes.ts';
import { warning } from '../../../../core/base/problem.ts';
import { PostgresFailure } from '../server/failure.ts';
import { keepersOf, type Keepers } from '../operations/keepers.ts';
import { optionsIn } from '../decide/options.ts';
import { changeOptions, optionsInWords } from '../operations/options.ts';
import { changeSettings, changesIn, noteIfAny, restartServers } from '../operations/settings.ts';
import { printable, printJson, tellErrors } from '../../../../core/cli/terminal/terminal.ts';
import { tableOf } from '../../../../core/cli/geo/status/status-table.ts';
import { postgresCommand, runAndReport, type PostgresCall } from './postgres-command.ts';
import { secureDatabase } from '../operations/secure.ts';
import { accessWishIn } from './access-options.ts';

export const postgresConfig = postgresCommand(
  async (command) => {
    const { call, terminal, context, ticket } = command;
    const [words, open] = [call.words.slice(1), keepersOf(context, ticket)];
    const options = optionsInWords(words);
    if (options !== null)
      return void (await runAndReport(command, () =>
        changeOptions(open, options, call.flags.has('--force')),
      ));
    const changes = changesIn(words);
    if (Object.keys(changes).length === 0) return showDifferences(command, await open());
    if (!(await runAndReport(command, () => changeSettings(open, changes)))) return;
    const keepers = await open();
    const notes = await Promise.all(keepers.sites.map(({ site }) => noteIfAny(keepers, site)));
    const pending = [...new Set(notes.flatMap((note) => note?.pendingRestart ?? []))].join(', ');
    const message = `a restart is needed for ${pending}: sudo geo postgres restart ${ticket}${context.ringOptions}`;
    if (pending !== '') tellErrors(terminal, [warning('restart-pending', message)]);
  },
  { takesMore: true },
);

export const postgresRestart = postgresCommand(async (command) => {
  await runAndReport(command, () => restartServers(keepersOf(command.context, command.ticket)));
});

export const postgresSecure = postgresCommand(async (command) => {
  const { call, context, ticket } = command;
  await runAndReport(command, () =>
    secureDatabase(keepersOf(context, ticket), accessWishIn(call.flags)),
  );
});

async function showDifferences(
  { call, terminal, ticket }: PostgresCall,
  keepers: Keepers,
): Promise<void> {
  // They come first, because the comparison fails while a site is down.
  const { minCopies, slots } = optionsIn(
    (await keepers.note(keepers.holder ?? keepers.self)).settings,
  );
  if (call.format !== 'json')
    terminal.out(`min-copies: ${String(minCopies)}\nslots: ${slots.join(', ') || 'none'}\n\n`);
  const all = await Promise.all(
    keepers.sites.toReversed().map(async ({ site }) => {
      const { configuration } = await keepers.note(site);
      if (configuration === undefined)
        throw new PostgresFailure(
          `the configuration at ${site} is unknown, because its keeper has no connection to the server; see "geo status ${ticket}"`,
          'keeper-silent',
        );
      return { site, ...configuration };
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
  if (call.format === 'json')
    return printJson(terminal, { ticket, sites, settings, clientRules, minCopies, slots });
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
  const differences = parts.join('\n') || 'All sites have the same settings and client rules.\n';
  terminal.out(printable(differences));
}
