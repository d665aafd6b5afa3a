/** Begins or ends the standby of several sites. Each site stores its own, in its cluster. */
import { ok, type Problem } from '../base/problem.ts';
import { sendTask } from './apply/send-task.ts';
import { memberAt, type OperationContext } from './context.ts';
import { concurrently } from './plan.ts';
import type { Operation } from './runner.ts';

/** Nothing is undone if a site fails, because maintenance often begins or ends while one of the hosts is down. */
export const standbyOfSites = (
  context: OperationContext,
  sites: readonly string[],
  isOn: boolean,
): Operation<null, string> => ({
  name: isOn ? 'standby' : 'unstandby',
  needsNoLock: true,
  survey: () => Promise.resolve(ok(null)),
  plan: () => ({
    problems: [],
    steps: concurrently(
      sites.map((site) => ({
        what: `${isOn ? 'begin' : 'end'} the standby of ${site}`,
        member: site,
        action: site,
      })),
    ),
  }),
  perform: async (site, signal) => {
    const task = { kind: 'standby', isOn } as const;
    const { problems } = await sendTask(memberAt(context, site), { node: null, task }, signal);
    const remedy = `repeat the command, or run on ${site}: geo ${isOn ? '' : 'un'}standby${context.ringOptions}`;
    return problems.map((one): Problem => ({
      ...one,
      message: `${site} has not confirmed the change: ${one.message}; ${remedy}`,
    }));
  },
});
