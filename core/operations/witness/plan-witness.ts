/** Plans the steps that add a witness, update its settings, or remove it. A step names the settings, but never contains them. */
import { err, ok, problem, warning, type Problem, type Result } from '../../base/problem.ts';
import type { MemberEdit } from '../../ring/config/edit/member.ts';
import type { RingConfig } from '../../ring/config/model.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import { shortestTimeoutMs, USUAL_TIMEOUT_MS } from '../../ring/witness/pace.ts';
import type { MemberPlan } from '../members/plan-members.ts';
import { concurrently, type Plan, type Step } from '../plan.ts';

export type WitnessAction =
  | { readonly kind: 'probe' | 'create' | 'change-members' }
  /** The site checks that the settings lead to the object of this witness. */
  | { readonly kind: 'store' | 'forget'; readonly site: string; readonly witness: string };

export interface Sites {
  readonly sites: readonly string[];
  /** The member on this host. */
  readonly self: string | null;
}

const storeAt = (site: string, witness: string): Step<WitnessAction> => ({
  what: `store the settings of the witness at ${site}`,
  member: site,
  action: { kind: 'store', site, witness },
});

/**
 * Old and new settings lead to the same object, so the sites may differ, and nothing is undone. A site whose credentials have
 * expired needs the new ones most when another site is down.
 */
export const planUpdate = (survey: Sites & { readonly witness: string }): Plan<WitnessAction> => ({
  steps: concurrently(survey.sites.map((site) => storeAt(site, survey.witness))),
  problems: [],
});

/** This host comes last, because a second run finds the former witnesses in its file. */
export const forgetSteps = (
  { sites, self }: Sites,
  former: readonly string[],
): readonly Step<WitnessAction>[] =>
  former.flatMap((witness) =>
    sites
      .toSorted((a, b) => Number(a === self) - Number(b === self))
      .map((site) => ({
        what: `remove the settings of the witness ${witness} at ${site}`,
        member: site,
        action: { kind: 'forget', site, witness },
      })),
  );

export interface AdditionSurvey extends Sites {
  readonly witness: string;
  readonly url: string;
  /** An earlier run has created the object. */
  readonly isCreated: boolean;
  /** Only checked here. Its step surveys the ring again, because the probe may take minutes. */
  readonly members: MemberPlan;
}

export type AdditionPlan = Omit<MemberPlan, 'steps'> & Plan<WitnessAction>;

/** The witness becomes a member only when each site can reach it, or the ring would need a vote that it cannot get. */
export function planAddition(survey: AdditionSurvey): AdditionPlan {
  const { witness, url, isCreated, sites, members } = survey;
  const create: Step<WitnessAction> = {
    what: `create ${url} as the witness ${witness}`,
    member: null,
    action: { kind: 'create' },
  };
  // A witness from an earlier run may be voting already, so the sites keep its settings.
  const stores = sites.map((site): Step<WitnessAction> => ({
    ...storeAt(site, witness),
    ...(isCreated ? {} : { undo: { kind: 'forget', site, witness } }),
  }));
  return {
    ...members,
    steps: [
      {
        what: 'probe the conditional writes of the store',
        member: null,
        action: { kind: 'probe' },
      },
      ...(isCreated ? [] : [create]),
      ...concurrently(stores),
      {
        what: `make ${witness} a member`,
        member: null,
        action: { kind: 'change-members' },
        commits: true,
      },
    ],
    problems: [...members.problems, ...cautions(url, members.after)],
  };
}

function cautions(url: string, config: RingConfig): readonly Problem[] {
  const plain =
    'http:// is not encrypted: anyone on the way to the store can forge its answers, and so let two sites hold a ticket; use it only on a private network';
  const short = `timeout is below ${String(USUAL_TIMEOUT_MS / 1000)} s: each site reads the object once in each timeout, and the store must answer within a quarter of it`;
  return [
    ...(url.startsWith('http:') ? [warning('witness-not-encrypted', plain)] : []),
    ...(shortestTimeoutMs(config) < USUAL_TIMEOUT_MS
      ? [warning('witness-short-timeout', short)]
      : []),
  ];
}

/** A witness hears only sites, so it could not follow a change of the members that needs the word of an arbitrator. */
export function editFor(
  address: string,
  { members }: RingConfig,
  named: string | undefined,
): Result<MemberEdit, Problem> {
  const arbitrators = members.filter(({ role }) => role === 'arbitrator');
  if (arbitrators.some((one) => one.address.text === address))
    return ok({ kind: 'add', role: 'arbitrator', address });
  const old = arbitrators.find(
    (one) => one.address.text === named || (named === 'witness' && isWitness(one)),
  );
  const [other] = arbitrators.filter((one) => one !== old);
  if (named !== undefined && old === undefined)
    return err(
      problem(
        'member-unknown',
        `--replace: ${named} is not the address of an arbitrator or a witness of this ring`,
      ),
    );
  if (other === undefined)
    return ok(
      old === undefined
        ? { kind: 'add', role: 'arbitrator', address }
        : { kind: 'replace', address: old.address.text, by: address },
    );
  const name = isWitness(other) ? 'witness' : other.address.text;
  const remedy =
    old === undefined ? `add --replace ${name}` : `first run: geo booth member remove ${name}`;
  const message = `a witness must be the only member that is not a site, but the ring has ${other.address.text}; ${remedy}`;
  return err(problem('witness-beside-arbitrator', message));
}
