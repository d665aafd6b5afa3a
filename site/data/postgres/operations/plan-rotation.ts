/** Decides whether the password of a database can be changed, and what the notes of the keepers say about the result. */
import { problem, warning, type Problem } from '../../../../core/base/problem.ts';
import type { Plan } from '../../../../core/operations/plan.ts';
import type { KeeperNote } from '../documents/notes.ts';
import { poolerName } from '../documents/poolers.ts';

export interface RotationSite {
  readonly site: string;
  /** null: its keeper does not answer. */
  readonly note: Pick<KeeperNote, 'role' | 'secrets' | 'poolers'> | null;
}

export interface RotationSurvey {
  readonly ticket: string;
  /** `isOld`: its daemon runs a release before 0.9.0. */
  readonly sites: readonly (RotationSite & { readonly isOld: boolean })[];
}

const isPrimary = ({ note }: RotationSite): boolean => note?.role === 'primary';

/** The action is the site that makes the new secret. */
export function planRotation({
  ticket,
  sites,
}: RotationSurvey): Plan<string> & { readonly results?: readonly string[] } {
  const old = sites.filter(({ isOld, note }) => isOld || (note && note.secrets === undefined));
  const refused = (code: Problem['code'], why: string): Plan<string> => ({
    steps: [],
    problems: [problem(code, `the replication password of "${ticket}" is not changed: ${why}`)],
  });
  if (old.length > 0)
    return refused(
      'release-differs',
      `${old.map(({ site }) => site).join(', ')} could not fetch the new one; upgrade geobooth there to 0.9.0 or later and restart its daemon, or restore the file postgres/${ticket}.json of its state directory`,
    );
  const primary = sites.find(isPrimary);
  if (primary === undefined)
    return refused(
      'keeper-silent',
      `no keeper of a primary answers; see "geo status ${ticket}", and then run: geo postgres rotate-password ${ticket}`,
    );
  const poolers = (primary.note?.poolers?.poolers ?? []).map(poolerName).join(', ');
  const caution = `the console password of PgBouncer ${poolers} is not changed, and every former site knows it; set a new one in PgBouncer, and then run: geo postgres pooler add ${ticket} HOST:PORT --password-file FILE, with the options that it was added with`;
  return {
    steps: [
      {
        what: 'change the replication password and the key of the keepers at all sites',
        member: primary.site,
        action: primary.site,
      },
    ],
    problems: poolers === '' ? [] : [warning('postgres-caution', caution)],
    tickets: [ticket],
    results: [`ticket "${ticket}" has a new replication password, and a new key for its keepers`],
  };
}

/** Empty: the rotation is complete. An error: the primary still admits a former password. */
export function unfinishedRotation(
  ticket: string,
  serial: number,
  sites: readonly RotationSite[],
): readonly Problem[] {
  const hasFinished = ({ note }: RotationSite): boolean =>
    note?.secrets?.isSettled === true && note.secrets.current >= serial;
  const stateOf = ({ site, note }: RotationSite): string => {
    if (note?.secrets === undefined) return `the keeper at ${site} does not answer`;
    const { failure, isRewinding, newest } = note.secrets;
    if (failure !== undefined) return `the keeper at ${site} ${failure}`;
    if (isRewinding === true) return `the server at ${site} is being rewound`;
    return `${site} has not ${newest < serial ? 'fetched' : 'applied'} the new password yet`;
  };
  const open = sites.filter((one) => !hasFinished(one));
  if (sites.some((one) => isPrimary(one) && hasFinished(one)))
    return open.map((one) =>
      warning(
        'postgres-caution',
        `${stateOf(one)}; with geobooth 0.9.0 or later, that site catches up automatically, and its server accepts the former password until then`,
      ),
    );
  const causes = [...(sites.some(isPrimary) ? [] : ['no primary runs']), ...open.map(stateOf)];
  return [
    problem(
      'postgres-order-failed',
      `the change is unfinished, so the former password may still work: ${causes.join('; ')}; the keepers keep trying, and "geo doctor" shows when they have finished; or run again: geo postgres rotate-password ${ticket}`,
    ),
  ];
}
