/** Forgets failures of resources (`geo resource cleanup|refresh`) and shows how many there are (`failcount`). */
import { problem, warning } from '../../../base/problem.ts';
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { forgetFailures, primitiveIds } from '../../../cluster/cib/edit/forget-failures.ts';
import { unknownResource, unknownResources } from '../../../cluster/cib/edit/meta.ts';
import { failCount } from '../../../cluster/cib/fail-count.ts';
import { scoreText } from '../../../cluster/cib/value.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { cleanUp } from '../../../client/cluster/clean-up.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { indented, textOfLines } from '../output/indented.ts';
import { showCib } from '../cib-access/show-cib.ts';
import { tell, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { leftAtHolders } from '../cib-access/other-holders.ts';

/** Forgets failures of the named resources, or of all, and makes the cluster check these resources again. */
export async function resourceCleanup(call: Call, terminal: Terminal): Promise<ExitCode> {
  const filter = call.words.find((word) => /^(?:node|operation|interval)=/.test(word));
  if (filter !== undefined) {
    const message = `"${filter}" is not supported: geo clears the failures of all operations on all nodes; repeat the command without it`;
    return misusedBecause(call, terminal, message);
  }
  if (call.flags.has('-f') || call.flags.has('--dry-run')) {
    return cleanupFile(call, terminal);
  }
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const { root, isPacemaker } = source.value;
  const unconfigured = call.words.filter((id) => primitivesOf(root, id).length === 0);
  // A deleted resource whose stop has failed keeps its history, and blocks its ticket.
  const deleted = unconfigured.filter((id) => hasHistory(root, id));
  const unknown = unconfigured.filter((id) => !deleted.includes(id));
  if (unknown.length > 0) {
    return tellErrors(
      terminal,
      unknown.map((id) => problem('edit-unknown', unknownResource(root, id))),
    );
  }
  const resources = [...primitiveIds(root, call.words), ...deleted];
  const isRefresh = call.verb.at(-1) === 'refresh';
  const cleaned = await cleanUp(source.value, { names: call.words, resources, isRefresh });
  const code = tellErrors(terminal, cleaned.ok ? cleaned.value : cleaned.error);
  if (!cleaned.ok) return code;
  const names = (isPacemaker === true ? call.words : resources).join(', ');
  tell(terminal, 'info', `cleaned up: ${names === '' ? 'all resources' : names}`);
  tellErrors(terminal, await leftAtHolders(call.here, readCib(root).cib, 'cleanup', resources));
  noteCleaned(terminal, resources);
  return exitCode.success;
}

async function cleanupFile(call: Call, terminal: Terminal): Promise<ExitCode> {
  let resources: readonly string[] = [];
  const exit = await changeCib(call, terminal, (root) => {
    resources = primitiveIds(root, call.words);
    return forgetFailures(root, call.words);
  });
  if (exit === exitCode.success && !call.flags.has('--dry-run')) noteCleaned(terminal, resources);
  return exit;
}

function noteCleaned(terminal: Terminal, resources: readonly string[]): void {
  for (const name of resources)
    terminal.account?.changes.push({ kind: 'resource', name, state: 'cleaned' });
}

interface Count {
  readonly resource: string;
  readonly node: string;
  readonly count: string;
}

/** Shows how often operations have failed, by resource and node. */
export async function failcountShow(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [resource = 'RESOURCE', verb = ''] = call.words;
  if (['delete', 'set'].includes(verb)) {
    const message = `to clear failures, use "geo resource cleanup ${resource}"`;
    return misusedBecause(call, terminal, message);
  }
  return showCib(call, terminal, {
    text: ({ root }) => textOfLines(countLines(countsIn(root, call.words), call.words)),
    json: ({ root }) => ({ failcounts: countsIn(root, call.words) }),
    warnings: ({ root }) =>
      unknownResources(root, call.words).map((text) => warning('edit-unknown', text)),
  });
}

const hasHistory = (root: XmlElement, id: string): boolean =>
  readCib(root).cib.nodeStates.some(({ history }) => history.some((one) => one.resource === id));

function countsIn(root: XmlElement, words: readonly string[]): readonly Count[] {
  const { nodeStates } = readCib(root).cib;
  return primitiveIds(root, words).flatMap((resource) =>
    nodeStates.flatMap((state): readonly Count[] => {
      const count = failCount(state, resource);
      return count === 0 ? [] : [{ resource, node: state.name, count: scoreText(count) }];
    }),
  );
}

function countLines(counts: readonly Count[], words: readonly string[]): readonly string[] {
  const [only] = words;
  if (counts.length === 0) {
    return [only === undefined ? 'No failcounts' : `No failcounts for resource '${only}'`];
  }
  return [...new Set(counts.map(({ resource }) => resource))].flatMap((resource) => [
    `Failcounts for resource '${resource}'`,
    ...indented(
      counts
        .filter((one) => one.resource === resource)
        .map(({ node, count }) => `${node}: ${count}`),
    ),
  ]);
}
