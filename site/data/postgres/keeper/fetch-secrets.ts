/** Fetches the secrets of the database from another site, over HTTPS and with the token of this member. That site logs the transfer. */
import { routes } from '../../../../core/api/routes.ts';
import { TASK_COMMAND } from '../../../../core/api/task-routes.ts';
import type { AddressedTask } from '../../../../core/apply/tasks.ts';
import type { Here } from '../../../../core/client/here/here.ts';
import { memberHandle } from '../../../../core/client/member-handle.ts';
import { runBounded } from '../../../../core/host/bounded-program.ts';
import { programBeside } from '../agent/keeper-process.ts';
import { keyringIn, type Keyring } from '../documents/secrets.ts';
import { PostgresFailure } from '../server/failure.ts';

const FETCH_MS = 5000;
const INTRODUCE_MS = 30_000;
/** A site that was removed and added again refuses its former tokens. */
const NO_TOKEN: ReadonlySet<string> = new Set(['host-unknown', 'api-not-authorized']);

/** Like `geo postgres standby`, this may need a token that only another node of this site has. */
const completeTrust = ({ configPath, stateDir, isStateDirTold }: Here): Promise<void> =>
  new Promise((resolve) => {
    const task: AddressedTask = { node: null, task: { kind: 'complete-trust' } };
    const told = isStateDirTold ? ['--state-dir', stateDir] : [];
    const args = [programBeside('geo'), TASK_COMMAND, '--config', configPath, ...told];
    const limits = { timeoutMs: INTRODUCE_MS, graceMs: 0, endsWithCaller: true };
    const input = JSON.stringify(task);
    runBounded({ file: process.execPath, args, environment: process.env, input, ...limits }, () =>
      resolve(),
    );
  });

export async function fetchSecrets(here: Here, ticket: string, site: string): Promise<Keyring> {
  const member = memberHandle(here, site);
  const ask = () =>
    member.request(routes.postgresOffer, { params: { ticket }, timeoutMs: FETCH_MS });
  const first = await ask();
  const lacksToken = !first.ok && first.error.problems.some(({ code }) => NO_TOKEN.has(code));
  const offer = lacksToken ? await completeTrust(here).then(ask) : first;
  if (!offer.ok) throw new PostgresFailure(offer.error.problems);
  return keyringIn(offer.value);
}
