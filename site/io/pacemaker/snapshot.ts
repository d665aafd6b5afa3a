/** Reads the current state of a Pacemaker cluster for reports, from its CIB, with `cibadmin`. */
import { problem, type Problem, err, ok, type Result } from '../../../core/base/problem.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { readXml, XML_MAX_CHARACTERS } from '../../../core/cluster/xml/read.ts';
import type { ClusterSnapshot } from '../../cluster/ticket-report.ts';
import { snapshotOfCib } from '../../pacemaker/snapshot.ts';
import { clusterUnreadable } from '../../pacemaker/cluster-unreadable.ts';
import { runTool } from './tool.ts';
import { momentHere } from '../../../core/host/named-time.ts';

/** Other members wait this long for a report. */
const ANSWER_MS = 5000;

/** Code of the problem that the CIB is longer than `charactersMax`. */
export const TOO_LONG = 'cib-too-long';

/** The state, or why it is unknown. */
export async function readPacemakerSnapshot(
  charactersMax = XML_MAX_CHARACTERS,
  timeoutMs = ANSWER_MS,
): Promise<Result<ClusterSnapshot, Problem>> {
  const exit = await runTool({
    program: 'cibadmin',
    args: ['--query'],
    timeoutMs,
    outputCharactersMax: charactersMax,
  });
  if (exit.code !== 0) return err(clusterUnreadable('cibadmin --query', exit));
  if (exit.stdout.length >= charactersMax) {
    return err(problem(TOO_LONG, `the CIB has more than ${String(charactersMax)} characters`));
  }
  const read = readXml(exit.stdout, 'the answer of cibadmin');
  if (!read.ok) {
    const detail = read.error.message;
    return err(clusterUnreadable('cibadmin --query', { ...exit, detail }));
  }
  const nowEpochS = Date.now() / 1000;
  const { cib } = readCib(read.value, momentHere(nowEpochS));
  return ok(snapshotOfCib(cib, exit.stdout, nowEpochS));
}
