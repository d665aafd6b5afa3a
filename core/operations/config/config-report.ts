/** Says what a copy or an activation of booth.conf has achieved on each host. */
import type { ConfigPushed, ConfigReloaded } from '../../api/documents.ts';
import {
  hasErrors,
  problem,
  receivedCode,
  warning,
  type Problem,
  type Result,
} from '../../base/problem.ts';
import type { ApiFailure } from '../../client/ask-api.ts';
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import type { Plan } from '../plan.ts';
import { isUndone, type Outcome } from '../runner.ts';
import { problemsAt, type ConfigAction, type ConfigChoices } from './plan-config.ts';
import type { ConfigAnswers, WantedConfig } from './send-config.ts';

export interface ConfigReport {
  readonly exit: ExitCode;
  /** One for each host that has the files now. */
  readonly lines: readonly string[];
  readonly problems: readonly Problem[];
  /** For JSON; null: the run was refused before the hosts could answer. */
  readonly document: object | null;
}

type Run = ConfigAnswers & { readonly wanted: WantedConfig };
type Ended = Outcome<ConfigAction, Plan<ConfigAction>>;

export function configReport(run: Run, outcome: Ended): ConfigReport {
  const { plan, problems, steps, state } = outcome;
  const isNewer = hasErrors(problems.filter(({ code }) => code === 'config-newer'));
  if (plan === null || isNewer || (!run.wanted.activates && state === 'refused'))
    return { exit: exitCode.failure, lines: [], problems, document: null };
  // The failures of copies are reported together, and the rollback has a problem of its own here.
  const ofCopies = steps.flatMap((step) => (step.action.kind === 'copy' ? step.problems : []));
  const general = problems.filter(
    (found) => !ofCopies.includes(found) && found.code !== 'rollback-failed',
  );
  const report = run.wanted.activates ? activationReport(run, outcome) : syncReport(run);
  const isStopped = report.exit === exitCode.success && hasErrors(general);
  return {
    ...report,
    exit: isStopped ? exitCode.partly : report.exit,
    problems: [...general, ...report.problems],
  };
}

type Answer<T> = readonly [host: string, answer: Result<T, ApiFailure>];

const answersOf = <T>(
  hosts: readonly string[],
  answers: ReadonlyMap<string, Result<T, ApiFailure>>,
): readonly Answer<T>[] =>
  hosts.flatMap((host) => {
    const answer = answers.get(host);
    return answer === undefined ? [] : [[host, answer] as const];
  });

const findingsAt = (host: string, { findings }: ConfigPushed | ConfigReloaded): Problem[] =>
  findings.map(({ code, message }) => warning(receivedCode(code), `${host}: ${message}`));

function activationReport(run: Run, { steps }: Ended): ConfigReport {
  const begun = steps.filter(({ action }) => action.kind === 'activate');
  const confirmations = steps.filter(({ action }) => action.kind === 'confirm');
  const isCommitted = confirmations.length > 0;
  const isActive = isCommitted && confirmations.every(({ problems }) => !hasErrors(problems));
  const changed = begun
    .filter((step) => isCommitted || (step.undo !== undefined && !isUndone(step)))
    .map(({ member }) => member);
  const hosts = begun.length > 0 ? begun.flatMap(({ member }) => member ?? []) : run.wanted.members;
  const members = answersOf(hosts, run.activated).map(([member, answer]) => {
    if (!answer.ok) return { member, problems: answer.error.problems };
    // The daemon of this site asks for what the copy to its nodes has just done.
    const findings = answer.value.findings.filter(
      ({ code }) => !isActive || member !== run.wanted.self || code !== 'config-of-other-nodes',
    );
    return { member, ...answer.value, findings, isActive: changed.includes(member) };
  });
  if (!isActive) {
    const problems = isCommitted ? [] : [changed.length > 0 ? stillNew(changed) : nothingDone];
    const exit = changed.length > 0 ? exitCode.partly : exitCode.failure;
    return { exit, lines: [], problems, document: { isActive, members } };
  }
  const nodes = answersOf(run.wanted.nodes, run.copied);
  const copies = copyReport(nodes, run.wanted);
  const active = members.filter((one) => 'findings' in one);
  return {
    exit: copies.exit === exitCode.success ? exitCode.success : exitCode.partly,
    lines: [...active.map((one) => `${one.member}: ${reloadedText(one)}`), ...copies.lines],
    problems: [...active.flatMap((one) => findingsAt(one.member, one)), ...copies.problems],
    document: { isActive, members, ...(nodes.length === 0 ? {} : { nodes: nodes.map(shownCopy) }) },
  };
}

const nothingDone = problem(
  'sync-not-activated',
  'nothing was activated: all members keep their old configuration',
);

const stillNew = (members: readonly (string | null)[]): Problem =>
  problem(
    'sync-partly-activated',
    `${members.join(', ')} may have kept the new configuration, all others use the old one: repeat the command when all members are reachable`,
  );

/** Describes what has changed, or would change. */
export function reloadedText(reloaded: ConfigReloaded): string {
  const { isActive, added, removed, changed, isKeyNew } = reloaded;
  const parts = [
    ...added.map((name) => `ticket ${name} added`),
    ...removed.map((name) => `ticket ${name} removed`),
    ...changed.map(({ ticket, settings }) => `ticket ${ticket}: ${settings.join(', ')}`),
    ...(isKeyNew
      ? ['new key (the old key is accepted too, until all members have the new one)']
      : []),
  ];
  const what = parts.length === 0 ? 'tickets and key are unchanged' : parts.join('; ');
  return `${isActive ? 'active' : 'valid, not active yet'}: ${what}`;
}

const allFailWith = (code: Problem['code'], copies: readonly Answer<unknown>[]): boolean =>
  copies.length > 0 &&
  copies.every(([, one]) => !one.ok && one.error.problems.every((found) => found.code === code));

function syncReport({ wanted, copied }: Run): ConfigReport {
  const [members, nodes] = [answersOf(wanted.members, copied), answersOf(wanted.nodes, copied)];
  const document = { members: [...members, ...nodes].map(shownCopy) };
  if (!allFailWith('host-unknown', members))
    return { ...copyReport([...members, ...nodes], wanted), document };
  // As with pcs, a new ring is first synchronised within its own cluster.
  const report = copyReport(nodes, wanted);
  const message = `nothing was sent to ${wanted.members.join(', ')}: this host does not trust them yet. For new members, run "geo invite ${wanted.members.join(' ')}" here. For running members, run "geo host auth NODE" here and sync again, or run "geo booth pull NODE" on each of them`;
  return { ...report, problems: [...report.problems, warning('host-unknown', message)], document };
}

const shownCopy = ([member, answer]: Answer<ConfigPushed>): object =>
  answer.ok
    ? { member, isDone: true, ...answer.value }
    : { member, isDone: false, problems: answer.error.problems };

function copyReport(
  copies: readonly Answer<ConfigPushed>[],
  { skipOffline }: ConfigChoices,
): Omit<ConfigReport, 'document'> {
  const isAlone = !skipOffline && allFailWith('host-offline', copies);
  const problems = copies.flatMap(([host, answer]) => {
    if (answer.ok) return findingsAt(host, answer.value);
    return isAlone ? answer.error.problems : problemsAt(host, answer.error, skipOffline);
  });
  const lines = copies.flatMap(([host, answer]) =>
    answer.ok ? `${host}: Succeeded${answer.value.isChanged ? '' : ', nothing to change'}` : [],
  );
  const failure = lines.length === 0 ? exitCode.failure : exitCode.partly;
  return {
    exit: hasErrors(problems) ? failure : exitCode.success,
    lines,
    problems: isAlone ? [nobodyAnswers(problems), ...problems] : problems,
  };
}

/** A host that refuses connections can be reached, so the network is not to blame. */
function nobodyAnswers(problems: readonly Problem[]): Problem {
  const why = problems.some(({ cause }) => cause === 'ECONNREFUSED')
    ? 'no daemon answers on another member; start it there'
    : 'this host is cut off from all other members; check its network';
  return problem('host-offline', `nothing was sent: ${why}, then run the command again`);
}
