/**
 * Plans how booth.conf and the key reach other hosts. Members with different files cannot agree, so an activation takes
 * effect on all members or on none:
 *
 * 1. In the survey, every member checks the files without using them.
 * 2. Every member activates them. If one fails, all others revert.
 * 3. Every member gets a confirmation. A member without one reverts automatically, which covers a command that is killed.
 * 4. The other nodes of this site's cluster get a copy.
 */
import type { ApiFailure } from '../../client/ask-api.ts';
import type { ConfigReloaded, ExpectedConfig } from '../../api/documents.ts';
import { problem, unlessForced, warning, type Problem, type Result } from '../../base/problem.ts';
import { concurrently, type Plan, type Step } from '../plan.ts';
import { lostChange, type ConfigState, type Replacement } from './plan-versions.ts';

export type ConfigAction =
  | {
      /** `copy` only replaces the files. `activate` reverts unless it is confirmed, and `reload` does not. */
      readonly kind: 'copy' | 'activate' | 'reload';
      readonly host: string;
      /** Absent for a host that cannot check it. */
      readonly expected?: ExpectedConfig;
    }
  | { readonly kind: 'confirm' | 'revert'; readonly host: string }
  | { readonly kind: 'copy-by-pcs'; readonly nodes: readonly string[] };

export interface SurveyedHost {
  /** The address of a member, or the name of a cluster node. */
  readonly host: string;
  /** The value null: the host cannot be compared. After a failed trial, this is its error. */
  readonly state: Result<ConfigState | null, ApiFailure>;
  /** null: it has refused the trial. */
  readonly trial?: ConfigReloaded | null;
}

export interface ConfigSurvey {
  readonly next: Replacement;
  readonly members: readonly SurveyedHost[];
  readonly nodes: readonly SurveyedHost[];
  /** geo trusts none of the nodes, but pcs may. */
  readonly asksPcs: boolean;
}

export interface ConfigChoices {
  /** False: the hosts only store the files. */
  readonly activates: boolean;
  readonly skipOffline: boolean;
  /** Newer files are replaced too. */
  readonly isForced: boolean;
}

export function planConfig(survey: ConfigSurvey, choices: ConfigChoices): Plan<ConfigAction> {
  const { members, nodes, next, asksPcs } = survey;
  const problems = choices.isForced ? [] : lostChanges([...members, ...nodes], next);
  const toNodes: readonly Step<ConfigAction>[] = asksPcs
    ? [
        {
          what: 'let pcs copy booth.conf to the other nodes',
          member: null,
          action: { kind: 'copy-by-pcs', nodes: nodes.map(({ host }) => host) },
        },
      ]
    : sendSteps('copy', nodes);
  if (!choices.activates)
    return { steps: concurrently([...sendSteps('copy', members), ...toNodes]), problems };
  const able = members.filter(({ state }) => state.ok);
  const activations = able.flatMap((member) =>
    sendSteps('activate', [member]).map((step): Step<ConfigAction> =>
      // A revert names the files, so it would undo the earlier change that has brought them.
      hasAlready(member, next) ? step : { ...step, undo: { kind: 'revert', host: member.host } },
    ),
  );
  const confirmations = able.map(({ host }): Step<ConfigAction> => ({
    what: `confirm booth.conf to ${host}`,
    member: host,
    action: { kind: 'confirm', host },
    commits: true,
  }));
  return {
    steps: [activations, confirmations, toNodes].flatMap((steps) => concurrently(steps)),
    problems: [
      ...problems,
      ...members.flatMap(({ host, state }) =>
        state.ok ? [] : problemsAt(host, state.error, choices.skipOffline && able.length > 0),
      ),
    ],
    summary: [`activate booth.conf at ${able.map(({ host }) => host).join(', ')}`],
  };
}

export const hasAlready = ({ state, trial }: SurveyedHost, next: Replacement): boolean =>
  state.ok && state.value?.running === next.fingerprint && trial?.isKeyNew !== true;

/** Leaves out the hosts whose survey has failed. */
export const sendSteps = (
  kind: 'copy' | 'activate' | 'reload',
  hosts: readonly SurveyedHost[],
): readonly Step<ConfigAction>[] =>
  hosts.flatMap(({ host, state }) => {
    if (!state.ok) return [];
    const { file = null, running = null, checksExpected = false } = state.value ?? {};
    return {
      what: `${kind === 'copy' ? 'copy booth.conf to' : 'activate booth.conf at'} ${host}`,
      member: host,
      action: { kind, host, ...(checksExpected ? { expected: { file, running } } : {}) },
    };
  });

/** An error for each host whose newer files would be replaced. */
export function lostChanges(hosts: readonly SurveyedHost[], next: Replacement): readonly Problem[] {
  const states = hosts.flatMap(({ state }) => (state.ok ? (state.value ?? []) : []));
  return hosts.flatMap(({ host, state }) => {
    if (!state.ok || state.value === null) return [];
    const lost = lostChange(state.value, next, states);
    if (lost === null) return droppedEdit(host, state.value, next);
    const message = `${host} has a newer booth.conf or key than this host, and would lose: ${lost}. To use the newer files everywhere, run on ${host}: geo booth sync --activate`;
    return unlessForced(problem('config-newer', message), false);
  });
}

/** Only a warning, because the file there may be an earlier copy from this host that was never loaded. */
function droppedEdit(
  host: string,
  { file, running, text }: ConfigState,
  next: Replacement,
): readonly Problem[] {
  const known = [running, next.base.file, ...next.base.versions.map((one) => one.fingerprint)];
  const kept = new Set(next.text.split('\n'));
  const dropped = text.split('\n').find((line) => !kept.has(line));
  if (running === null || known.includes(file) || dropped === undefined) return [];
  const message = `${host} has a booth.conf that was never activated, with the line "${dropped.trim()}"; it is kept there as a .old-N file`;
  return [warning('config-newer', message)];
}

/** Names the host in each problem. `isSkipped`: an unreachable host is only a warning. */
export const problemsAt = (
  host: string,
  { kind, problems }: ApiFailure,
  isSkipped: boolean,
): readonly Problem[] =>
  problems.map((found) => {
    const message = found.message.includes(host) ? found.message : `${host}: ${found.message}`;
    if (kind !== 'offline') return { ...found, message };
    return isSkipped
      ? warning(found.code, message)
      : { ...found, message, override: '--skip-offline' };
  });
