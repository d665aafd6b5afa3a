/** Runs `geo booth secure`. */
import { problem } from '../../../base/problem.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { secureOperation } from '../../../operations/security/secure-operation.ts';
import { copyTokensOfNodes } from '../../../operations/trust/complete-trust.ts';
import { kindsOf, misusedBecause, type Call } from '../../terminal/command.ts';
import { contextOf, runChange } from '../../terminal/run-change.ts';
import { printJson, tell, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import type { SecuritySurvey } from '../../../operations/security/plan-security.ts';

/** Exits with 0 if nothing is left open, with 4 if something is, and with 1 if no step has succeeded. */
export async function secureRing(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length > 0) return misusedBecause(call, terminal, 'it takes no arguments');
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { likely, key } = ring.value;
  if (key === null) return tellErrors(terminal, [noKey]);
  await copyTokensOfNodes(contextOf(call, terminal));
  const kinds = await kindsOf(call);
  const isArbitrator = likely.ok && likely.value.role === 'arbitrator';
  const { state, plan, steps, problems } = await runChange(
    call,
    terminal,
    (context) => {
      const operation = secureOperation(context, { removed: null, kinds });
      return {
        ...operation,
        plan: (survey: SecuritySurvey) => {
          const planned = operation.plan(survey);
          const restrictsSelf = planned.steps.some(({ action }) => action.kind === 'restrict');
          return isArbitrator && restrictsSelf ? { steps: [], problems: [atSite] } : planned;
        },
      };
    },
    { onStep: ({ what }) => tell(terminal, 'info', what) },
  );
  const planned = (plan?.steps ?? []).map(({ what }) => what);
  const done = steps.filter((step) => step.problems.every(({ severity }) => severity !== 'error'));
  if (call.format === 'json')
    printJson(terminal, { planned, done: done.map(({ what }) => what), findings: problems });
  else if (state === 'previewed') terminal.out(planned.map((what) => `would ${what}\n`).join(''));
  tellErrors(terminal, problems);
  if (state === 'previewed') return exitCode.success;
  if (state !== 'done') return done.length === 0 ? exitCode.failure : exitCode.partly;
  if (problems.some(({ code }) => code === 'secret-known' || code === 'member-not-secured'))
    return exitCode.partly;
  tell(
    terminal,
    'info',
    planned.length === 0 ? 'there is nothing to close' : 'done; "geo doctor" checks the result',
  );
  return exitCode.success;
}

const noKey = problem(
  'authfile-missing',
  'the ring has no key, so any host can send it messages; run booth-keygen FILE, copy FILE to all members, write authfile = FILE into booth.conf, and restart them',
);

const atSite = problem(
  'usage',
  'this would leave the arbitrators only their votes, which an arbitrator cannot complete; run the command at a site',
);
