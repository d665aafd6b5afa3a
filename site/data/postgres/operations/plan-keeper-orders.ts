/** Plans the changes that keepers carry out: settings, restarts and the list of poolers. */
import type { KeeperNote, KeeperTask } from '../documents/notes.ts';
import { poolerName, type Pooler } from '../documents/poolers.ts';
import { problem, warning } from '../../../../core/base/problem.ts';
import { refusedPlan, type Plan, type Step } from '../../../../core/operations/plan.ts';

export interface Order<Kind extends KeeperTask['kind']> {
  readonly site: string;
  readonly task: KeeperTask & { readonly kind: Kind };
}

type WithResults<Action> = Plan<Action> & { readonly results?: readonly string[] };

/** null: the setting is not in postgresql.auto.conf. */
type Values = Readonly<Record<string, string | null>>;

export interface SettingsSurvey {
  readonly ticket: string;
  /** The standbys first. `written` is undefined if the keeper is from a release before 0.7.0. */
  readonly sites: readonly { readonly site: string; readonly written: Values | undefined }[];
  /** The sites that cannot take the change now, and whether the last of `sites` can pass it on to them. */
  readonly absent: readonly string[];
  readonly canPassOn: boolean;
  /** Higher than that of any earlier change. */
  readonly version: number;
}

export interface SettingsOrder extends Order<'set'> {
  readonly isUndo?: true;
}

/**
 * The last step makes the change known to all keepers, so one that is rolled back before it reaches no absent site. If one site
 * cannot be rolled back, none is, so that a second run has less to do.
 */
export function planSettings(
  { ticket, sites, absent, canPassOn, version }: SettingsSurvey,
  changes: Values,
): WithResults<SettingsOrder> {
  if (absent.length > 0 && !canPassOn)
    return refusedPlan([
      problem(
        'keeper-silent',
        `no keeper answers at ${absent.join(', ')}, and no other one can pass the change on; run the command on a host whose keeper has the data and runs geobooth 0.8.0 or later`,
      ),
    ]);
  const canUndo = sites.every(({ written }) => written !== undefined);
  const steps = sites.map(({ site, written }, index): Step<SettingsOrder> => {
    const passedOn = (later: number): { version?: number } =>
      index === sites.length - 1 ? { version: version + later } : {};
    return {
      what: `set ${Object.keys(changes).join(', ')} at ${site}`,
      member: site,
      action: {
        site,
        task: { kind: 'set', changes, ...(written && { expected: written }), ...passedOn(0) },
      },
      ...(canUndo &&
        written && {
          undo: {
            site,
            task: { kind: 'set', changes: written, expected: changes, ...passedOn(1) },
            isUndo: true,
          },
        }),
    };
  });
  const problems = absent.map((site) =>
    warning(
      'postgres-caution',
      `the server at ${site} is down or unreachable; its keeper checks and applies the change when it runs again`,
    ),
  );
  const results = [`all sites ${absent.length > 0 ? 'that answer ' : ''}have the new values`];
  return { steps, problems, results, tickets: [ticket] };
}

export interface RestartSurvey {
  readonly ticket: string;
  readonly holder: string | null;
  /** The sites that are behind, and whose keepers do not answer. */
  readonly absent: readonly string[];
  readonly sites: readonly {
    readonly site: string;
    readonly role: KeeperNote['role'];
    readonly isBehind: boolean;
    /** The limits, such as max_connections, that wait for a restart. */
    readonly pendingLimits: readonly string[];
  }[];
}

export interface RestartOrder extends Order<'restart'> {
  /** The step ends when these standbys are current again at `primary`. */
  readonly awaited: readonly string[];
  readonly primary: string;
}

/**
 * Standbys come first, because they need new programs and higher limits before their primary has them. They can take a lower limit
 * only after the primary, and are then restarted again.
 */
export function planRestart({
  ticket,
  holder,
  sites,
  absent,
}: RestartSurvey): WithResults<RestartOrder> {
  const primary = sites.find(({ site, role }) => site === holder && role === 'primary');
  if (primary === undefined)
    return refusedPlan([
      problem('postgres-order-failed', `no site runs the primary; see "geo status ${ticket}"`),
    ]);
  const standbys = sites.filter((one) => one !== primary);
  const awaited = standbys.filter(({ isBehind }) => !isBehind).map(({ site }) => site);
  const restart = (site: string, what: string): Step<RestartOrder> => ({
    what,
    member: site,
    action: {
      site,
      task: { kind: 'restart', expectsPrimary: site === holder },
      awaited,
      primary: primary.site,
    },
  });
  // A standby that does not need the first restart for a limit already has a higher one.
  const again = standbys.filter(({ pendingLimits }) =>
    primary.pendingLimits.some((name) => !pendingLimits.includes(name)),
  );
  const steps = [
    ...standbys.map(({ site }) => restart(site, `restart the standby at ${site}`)),
    restart(primary.site, `restart the primary at ${primary.site}, which ends its connections`),
    ...again.map(({ site }) =>
      restart(site, `restart the standby at ${site} again, for the new limits of the primary`),
    ),
  ];
  const problems = absent.map((site) =>
    warning(
      'postgres-caution',
      `the server at ${site} is down or unreachable, and is not restarted`,
    ),
  );
  const results = [
    `all servers of ticket "${ticket}" ${absent.length > 0 ? 'that answer ' : ''}have restarted`,
  ];
  return { steps, problems, results, tickets: [ticket] };
}

export interface PoolerSurvey {
  readonly ticket: string;
  readonly self: string;
  readonly pooler: Pooler;
  /** Of the list at each keeper that answers. */
  readonly versions: readonly number[];
}

export type PoolerOrder = Order<'add-pooler' | 'remove-pooler'>;

/**
 * The keepers take over the newest list from each other, so one write changes all sites, and nothing needs an undo. A write to an
 * outdated list would revert the changes since.
 */
export const planPoolers = (
  { ticket, self, pooler, versions }: PoolerSurvey,
  change: 'add' | 'remove',
): Plan<PoolerOrder> => ({
  steps: [
    {
      what: `${change} PgBouncer ${poolerName(pooler)}`,
      member: self,
      action: {
        site: self,
        task: { kind: `${change}-pooler`, pooler, expectedVersion: Math.max(...versions) },
      },
    },
  ],
  problems: [],
  tickets: [ticket],
});
