/** Reads the descriptions of agents by running their action `meta-data`, once for each version of the file. */
import { stat } from 'node:fs/promises';
import { problem, type Problem, err, type Result } from '../../../core/base/problem.ts';
import { readAgentMetadata, type AgentMetadata } from '../../../core/cluster/cib/agent-metadata.ts';
import { errnoText } from '../../../core/host/errno.ts';
import { type AgentName, agentText } from '../../../core/cluster/transition/operation.ts';
import { agentSurroundings, fenceAgentFile, ocfAgentFile } from './agent-file.ts';
import type { AgentFolders } from '../../../core/host/agent-folders.ts';
import type { ProgramEnd } from '../../../core/host/bounded-program.ts';
import { systemErrorText } from '../../../core/host/errno.ts';
import type { ProgramSequence } from './program-sequence.ts';

/** Debian's largest agent prints 13 KB, its largest fence agent 40 KB. */
const METADATA_CHARACTERS_MAX = 512 * 1024;
/** Limit for `meta-data`, which has nothing to wait for. */
const METADATA_LIMIT_MS = 5000;
const CACHE_ENTRIES_MAX = 256;

interface Cached {
  /** Time of the last change and size of the agent's file. */
  readonly version: string;
  readonly metadata: Result<AgentMetadata, Problem>;
}

/** By path. Failures are cached too, so that a broken agent is not asked again at every start. */
const cache = new Map<string, Cached>();

/**
 * Runs the agent when its file has changed since it was asked last, for at most half of the row's
 * time. Only classes `ocf` and `stonith` describe themselves. Never rejects; a sequence that was
 * cancelled meanwhile answers with a problem.
 */
export async function metadataOf(
  agent: AgentName,
  folders: AgentFolders,
  sequence: ProgramSequence,
): Promise<Result<AgentMetadata, Problem>> {
  const file =
    agent.class === 'stonith' ? fenceAgentFile(agent, folders) : ocfAgentFile(agent, folders);
  if (file === null) return err(unreadable(agent, 'there is no such agent'));
  const version = await versionOf(file);
  if (!version.ok) return err(unreadable(agent, version.error));
  const known = cache.get(file);
  if (known?.version === version.value) return known.metadata;
  const end = await sequence.run(
    {
      file,
      ...(agent.class === 'stonith'
        ? { args: [], input: 'action=metadata\n' }
        : { args: ['meta-data'] }),
      environment: { ...agentSurroundings(folders), OCF_RESOURCE_TYPE: agent.type },
      outputCharactersMax: METADATA_CHARACTERS_MAX,
    },
    METADATA_LIMIT_MS,
  );
  const metadata = readEnd(agent, end);
  if (end.kind === 'ended' && end.cause === 'cancelled') return metadata;
  remember(file, { version: version.value, metadata });
  return metadata;
}

/** Ignores the exit code: some agents print valid metadata and return an error. */
function readEnd(agent: AgentName, end: ProgramEnd): Result<AgentMetadata, Problem> {
  if (end.kind === 'not-started')
    return err(unreadable(agent, `it cannot be run: ${systemErrorText(end.errno)}`));
  if (end.cause !== null) return err(unreadable(agent, 'it did not finish in time'));
  if (end.isCut)
    return err(unreadable(agent, `it printed more than ${METADATA_CHARACTERS_MAX} characters`));
  return readAgentMetadata(end.stdout, agentText(agent));
}

async function versionOf(file: string): Promise<Result<string, string>> {
  try {
    const { mtimeMs, size } = await stat(file);
    return { ok: true, value: `${mtimeMs} ${size}` };
  } catch (thrown) {
    return err(errnoText(thrown));
  }
}

function remember(file: string, read: Cached): void {
  cache.delete(file);
  cache.set(file, read);
  const [oldest] = cache.keys();
  if (cache.size > CACHE_ENTRIES_MAX && oldest !== undefined) cache.delete(oldest);
}

const unreadable = (agent: AgentName, reason: string): Problem =>
  problem(
    'agent-metadata-unreadable',
    `the meta-data of agent ${agentText(agent)} cannot be read: ${reason}`,
  );
