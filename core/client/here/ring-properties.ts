/** Reads and writes the cluster properties in which the daemon of a Pacemaker site leaves data for its other nodes. */
import { type Problem, ok, type Result } from '../../base/problem.ts';
import { ringPropertyText } from '../../cluster/cib/edit/ring-property.ts';
import { cibadmin, NOT_IN_CIB } from '../../host/cibadmin.ts';

/** null: there is no such property. */
export async function readProperty(id: string): Promise<Result<string | null, Problem>> {
  const answer = await cibadmin(['--query', '--xpath', `//nvpair[@id='${id}']`]);
  if (!answer.ok) return answer.error.cause === NOT_IN_CIB ? ok(null) : answer;
  return ok(/\bvalue="([^"]*)"/.exec(answer.value)?.[1] ?? null);
}

export const writeProperties = (
  ring: string,
  values: Readonly<Record<string, string>>,
): Promise<Result<unknown, Problem>> =>
  cibadmin(['--modify', '--xml-pipe'], ringPropertyText(ring, values));
