/** Makes a running cluster forget the failures of resources, and probe them again. */
import { dirname } from 'node:path';
import { err, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { askTool } from '../../host/system-tool.ts';
import { askCib } from '../here/cib-requests.ts';
import type { CibSource } from './cib-source.ts';
import { changeAnswer } from './write-cib.ts';

const TOOL_MS = 120_000;

export interface CleanUp {
  /** The resources as the operator has named them; none: all. */
  readonly names: readonly string[];
  /** The primitives that these names stand for. */
  readonly resources: readonly string[];
  /** Pacemaker then forgets successful operations too. */
  readonly isRefresh?: boolean;
}

/** Returns warnings. */
export async function cleanUp(
  { path, isPacemaker }: CibSource,
  { names, resources, isRefresh = false }: CleanUp,
): Promise<Result<readonly Problem[], readonly Problem[]>> {
  if (isPacemaker === true) {
    const job = isRefresh ? '--refresh' : '--cleanup';
    for (const args of names.length === 0 ? [[job]] : names.map((id) => [job, '--resource', id])) {
      const { code, said } = askTool('crm_resource', args, { timeoutMs: TOOL_MS });
      if (code !== 0)
        return err([problem('cib-pacemaker', `crm_resource ${args.join(' ')}: ${said}`)]);
    }
    return ok([]);
  }
  const answer = await askCib(dirname(path), { kind: 'cleanup', resources });
  if (!answer.ok) return err([answer.error]);
  if (answer.value !== null) return changeAnswer(answer.value);
  const message =
    'no daemon runs here, so there are no failures to clear; the daemon checks all resources when it starts';
  return err([problem('cluster-not-running', message, { file: path })]);
}
