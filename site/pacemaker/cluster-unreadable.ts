/**
 * Explains why the state of a Pacemaker cluster cannot be read. `geo booth health` must distinguish a slow cluster from one
 * that does not answer: a slow one is no reason to restart the daemon.
 */
import { problem, type Problem } from '../../core/base/problem.ts';
import { wordsOf, type ToolExit } from './crm-ticket-arguments.ts';

/** `what`: the command or action that failed. */
export const clusterUnreadable = (what: string, exit: ToolExit): Problem => {
  const message = `the state of the cluster is unknown: ${what}: ${wordsOf(exit)}`;
  return problem(exit.isTimedOut === true ? 'cluster-slow' : 'cluster-unseen', message);
};
