/** Runs `geo check FILE`, which needs no ring, privileges, network or secrets, so that it can run in CI. */
import { checkOffline, type OfflineFacts } from '../../../apply/file/check-offline.ts';
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import { kindOf } from '../../../base/data-kind-name.ts';
import { hasErrors, type Problem, renderProblem } from '../../../base/problem.ts';
import { assumedFacts, findAgent } from '../../../client/cluster/agent-catalog.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { momentHere } from '../../../host/named-time.ts';
import { kindsOf, misusedBecause, type Call } from '../../terminal/command.ts';
import { printJson, type Terminal } from '../../terminal/terminal.ts';
import { loadFile } from '../../../operations/apply/load-file.ts';
import { tuningFacts } from '../../../operations/apply/new-ring.ts';
import { shownProblems } from './plan-text.ts';
import { countsText } from '../booth-conf/problem-counts.ts';

export async function checkRingFile(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [path = '', surplus] = call.words;
  if (surplus !== undefined) return misusedBecause(call, terminal, 'name at most one file');
  const kinds = await kindsOf(call);
  const file = await loadFile(path, kinds, { isOffline: true });
  const { problems, unchecked } = file.ok
    ? findingsOf(file.value, kinds)
    : { problems: file.error, unchecked: ['the rest of the file, until these errors are fixed'] };
  const isValid = !hasErrors(problems);
  if (call.format === 'json') printJson(terminal, { path, isValid, problems, unchecked });
  else
    for (const line of [
      ...problems.map(renderProblem),
      ...unchecked.map((what) => `not checked: ${what}`),
      `${path}: ${isValid ? 'valid' : 'not valid'} (${countsText(problems)})`,
    ])
      terminal.out(`${line}\n`);
  return isValid ? exitCode.success : exitCode.failure;
}

function findingsOf(
  file: WantedRing,
  kinds: OfflineFacts['kinds'],
): {
  readonly problems: readonly Problem[];
  readonly unchecked: readonly string[];
} {
  const missing: string[] = [];
  const found = checkOffline(file, {
    ...momentHere(),
    kinds,
    factsFor: tuningFacts(file, []),
    agentNamed: (text) => {
      const facts = factsOf(text);
      if (facts.isMissing) missing.push(text);
      return facts;
    },
  });
  const sites = file.members.map(({ site }) => site);
  const hasSecrets = sites
    .flatMap(({ settings, resources, databases }) => [
      settings,
      ...resources.map((one) => one.parameters),
      ...databases.map((one) => one.settings),
    ])
    .some(({ secrets, kept }) => secrets.length + kept.length > 0);
  const names = file.members.flatMap(({ written, address }) =>
    written === address ? [] : written,
  );
  const unchecked = [
    missing.length > 0 &&
      `the names, parameters and default timeouts of agents that this host lacks: ${missing.join(', ')}`,
    names.length > 0 && `the addresses of ${names.join(', ')}`,
    hasSecrets && 'the secrets and their files',
    file.witness !== null && 'the witness and its credentials',
    ...kinds.map(
      ({ name, title }) =>
        sites.some(({ databases }) => databases.some((data) => kindOf(data) === name)) &&
        `the servers and settings of ${title}`,
    ),
    'what depends on the sites, such as their programs, addresses, delays and Pacemaker; "geo diff FILE" checks that at a site',
  ];
  return {
    problems: shownProblems(found, file),
    unchecked: unchecked.filter((one) => one !== false),
  };
}

const factsOf: OfflineFacts['agentNamed'] = (text) => {
  const name = findAgent(text);
  return name.ok
    ? assumedFacts(name.value)
    : {
        name: { standard: 'ocf', provider: 'heartbeat', type: text },
        metadata: null,
        trouble: name.error.message,
        isMissing: /^[\w.-]+$/.test(text) && !name.error.message.startsWith('several'),
      };
};
