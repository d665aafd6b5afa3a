/** Changes `min-copies` and `slots` while the database runs. */
import { problem, warning, type Problem } from '../../../../core/base/problem.ts';
import { refusedPlan } from '../../../../core/operations/plan.ts';
import type { Operation } from '../../../../core/operations/runner.ts';
import type { DatabasePlan } from '../../any-kind/outcome.ts';
import { asSettings, optionsIn, readOptions, refusalOfCopies } from '../decide/options.ts';
import type { DatabaseOptions, KeeperNote } from '../documents/notes.ts';
import { PostgresFailure } from '../server/failure.ts';
import { databaseOperation } from './database.ts';
import type { Keepers, OpenKeepers } from './keepers.ts';
import type { Order } from './plan-keeper-orders.ts';
import { nextVersion, noteIfAny, refusalOfSlots } from './settings.ts';

export interface OptionsSurvey extends Omit<Keepers, 'sites'> {
  /** The standbys first. */
  readonly sites: readonly (Keepers['sites'][number] & { readonly last: KeeperNote | null })[];
  readonly version: number;
}

/** null: the words are settings of PostgreSQL. */
export function optionsInWords(words: readonly string[]): DatabaseOptions | null {
  const given = new Map<string, string>();
  for (const word of words) {
    const [, name, value = ''] = /^\s*(min[-_]copies|slots)\s*=\s*(.*?)\s*$/is.exec(word) ?? [];
    if (name !== undefined) given.set(name.toLowerCase().replace('_', '-'), value);
  }
  if (given.size === 0) return null;
  if (given.size < words.length)
    throw new PostgresFailure(
      'give min-copies and slots once each, and the settings of PostgreSQL in another command',
      'postgres-settings',
    );
  const names = given.get('slots')?.replace(/^default$/i, '');
  const options = readOptions(given.get('min-copies'), names?.split(/[\s,]+/).filter(Boolean));
  if (!options.ok) throw new PostgresFailure(options.error, 'postgres-settings');
  return options.value;
}

/** For a standby that the change does not need. Commits may be waiting meanwhile. */
const BRIEF_MS = 1000;

export const changeOptions = (
  open: OpenKeepers,
  options: DatabaseOptions,
  isForced: boolean,
): Operation<OptionsSurvey, Order<'set'>, DatabasePlan<Order<'set'>>> => ({
  // The command that holds the lock may wait for the same standby as the commits.
  needsNoLock: options.minCopies === 1 && options.slots === undefined,
  ...databaseOperation({
    name: 'config',
    survey: () => open().then((keepers) => surveyOptions(keepers, options)),
    plan: (survey) => planOptions(survey, options, isForced),
    perform: async ({ site, task }, keepers) => {
      await keepers.order(site, task);
      if (site === keepers.holder) await awaitMinCopies(keepers, site, options);
      return [];
    },
  }),
});

const ENFORCE_MS = 30_000;

/** The operator may rely on the rule as soon as the command has succeeded. */
async function awaitMinCopies(
  keepers: Keepers,
  site: string,
  { minCopies = 1 }: DatabaseOptions,
): Promise<void> {
  const isInForce = async (): Promise<boolean> => {
    const note = await noteIfAny(keepers, site);
    return note?.minCopies === minCopies && note.isMinCopiesPending !== true;
  };
  if (minCopies > 1 && !(await keepers.until(isInForce, ENFORCE_MS)))
    throw new PostgresFailure(
      `min-copies is stored, but the primary at ${site} does not enforce it yet; see "geo status ${keepers.ticket}"`,
      'postgres-order-failed',
    );
}

async function surveyOptions(keepers: Keepers, options: DatabaseOptions): Promise<OptionsSurvey> {
  const { holder } = keepers;
  const atHolder = holder === null ? null : await noteIfAny(keepers, holder);
  const isEnough = (options.minCopies ?? 1) <= (atHolder?.minCopies ?? 0);
  const sites = await Promise.all(
    keepers.sites.map(async (one) => ({
      ...one,
      last:
        one.site === holder
          ? atHolder
          : await noteIfAny(keepers, one.site, isEnough ? BRIEF_MS : undefined),
    })),
  );
  const survey = { ...keepers, sites };
  const check = { kind: 'check', changes: asSettings(options) } as const;
  if (isRaise(survey, options))
    for (const { site } of ableSites(survey).filter(({ isBehind }) => !isBehind))
      await keepers.order(site, check);
  return { ...survey, version: nextVersion(sites.map(({ last }) => last?.settings)) };
}

type Sites = Pick<OptionsSurvey, 'sites'>;

const ableSites = ({ sites }: Sites): OptionsSurvey['sites'] =>
  sites.filter(({ last }) => last?.minCopies !== undefined);

/** The holder's value counts, because it is the one in force. */
const isRaise = (survey: Sites, { minCopies = 1 }: DatabaseOptions): boolean =>
  minCopies > (ableSites(survey).at(-1)?.last?.minCopies ?? 1);

/**
 * A higher minimum must be at every site that may be promoted before the primary relies on it. Any other change goes to one keeper,
 * which passes it on, so that no standby can keep the operator from lifting the rule.
 */
function planOptions(
  survey: OptionsSurvey,
  options: DatabaseOptions,
  isForced: boolean,
): DatabasePlan<Order<'set'>> {
  const { ticket, sites, version } = survey;
  const [able, current] = [ableSites(survey), sites.filter(({ isBehind }) => !isBehind)];
  const refusal = refusalOfOptions(survey, options, isForced);
  if (refusal !== null) return refusedPlan([refusal]);
  const task = { kind: 'set', changes: asSettings(options), version } as const;
  const { minCopies, slots } = options;
  const text = [
    ...(minCopies === undefined ? [] : [`min-copies=${String(minCopies)}`]),
    ...(slots === undefined ? [] : [`slots=${slots.join()}`]),
  ].join(' ');
  return {
    steps: (isRaise(survey, options) ? current : able.slice(-1)).map(({ site }) => ({
      what: `set ${text} at ${site}`,
      member: site,
      action: { site, task },
    })),
    problems: sites
      .filter((one) => !able.includes(one))
      .map(({ site }) =>
        warning(
          'postgres-caution',
          `the keeper at ${site} does not answer, or is older than 0.14.0; it takes the change when it runs with that release`,
        ),
      ),
    results: [`the database of ticket "${ticket}" has ${text}`],
    tickets: [ticket],
  };
}

/** A list that does not grow is always accepted. */
function refusalOfMoreSlots(
  { ticket, sites }: OptionsSurvey,
  { slots = [] }: DatabaseOptions,
): string | null {
  for (const { site, last } of sites) {
    if (!last?.configuration || slots.length <= optionsIn(last.settings).slots.length) continue;
    const maxSlots = last.configuration.settings['max_replication_slots'];
    const refusal = refusalOfSlots(slots.length, sites.length, maxSlots);
    if (refusal !== null)
      return `${site}: ${refusal}; first raise it with "geo postgres config ${ticket}", and restart the servers`;
  }
  return null;
}

function refusalOfOptions(
  survey: OptionsSurvey,
  options: DatabaseOptions,
  isForced: boolean,
): Problem | null {
  const [{ ticket, sites }, { minCopies = 1 }] = [survey, options];
  const [able, current] = [ableSites(survey), sites.filter(({ isBehind }) => !isBehind)];
  const refusal =
    refusalOfCopies(minCopies, { sites: sites.length }) ?? refusalOfMoreSlots(survey, options);
  if (refusal !== null) return problem('postgres-settings', refusal);
  const isHigher = isRaise(survey, options);
  const needed = able.length === 0 ? sites : isHigher ? current : [];
  const lacking = needed.filter((one) => !able.includes(one)).map(({ site }) => site);
  if (lacking.length > 0)
    return problem(
      'keeper-silent',
      `the keeper at ${lacking.join(', ')} does not answer, or is older than 0.14.0, and could take over without the change; start or upgrade it, see "geo status ${ticket}"`,
    );
  return isHigher && minCopies > current.length && !isForced
    ? problem(
        'postgres-settings',
        `only ${String(current.length)} of the sites are current, so min-copies=${String(minCopies)} would stop all commits; wait until the standbys have caught up, or add --force`,
      )
    : null;
}
