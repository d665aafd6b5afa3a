// `npm run demo -- --postgres`: a client writes to a real database through a move and a power cut.
import {
  addresses,
  makeDatabaseHosts,
  sites,
  type DatabaseHosts,
} from '../interop/postgres/database-hosts.ts';
import { addPooler, startPgBouncer } from '../interop/postgres/pgbouncer.ts';
import {
  TUNE,
  setUpForPoolers,
  startLoad,
  untilProtected,
  type Noticed,
} from '../interop/postgres/under-load.ts';
import { unmetRequirements } from '../support/machine.ts';
import { seconds } from './narrator.ts';

type Say = (line: string) => void;

const resultText = ({ pauseMs, lost, commits, errors }: Noticed): string =>
  `  pause: ${seconds(pauseMs)}, lost commits: ${String(lost)} of ${String(commits)}, client errors: ${String(errors.length)}`;

async function story(hosts: DatabaseHosts, say: Say): Promise<Record<string, Noticed>> {
  const [one, two] = sites;
  const hasPooler = unmetRequirements(['pgbouncer']).length === 0;
  say(
    'Setting up two sites with PostgreSQL, an arbitrator and a client, each in a private network.',
  );
  await setUpForPoolers(hosts);
  say(`\n$ ${TUNE}`);
  say(await hosts.say(one, `${TUNE} 2>/run/errors || ! cat /run/errors`));
  if (hasPooler) {
    await startPgBouncer(hosts, one);
    await addPooler(hosts, one);
  }
  await untilProtected(hosts, one, 5);
  const load = await startLoad(hosts, hasPooler ? addresses[one] : undefined);
  say(
    `\nThe client commits 200 rows a second${hasPooler ? ' through PgBouncer' : '. With pgbouncer installed, a move would not disconnect it'}.`,
  );
  say(`\n$ geo move db ${two}`);
  const move = await load.watch(() => hosts.say(one, `geo move db ${two}`).then(() => two));
  say(resultText(move));
  await untilProtected(hosts, two, 5);
  say(`\nThe power of ${two} is cut.`);
  const powerCut = await load.watch(() => hosts.cutPower(two).then(() => one));
  say(resultText(powerCut));
  if (move.lost + powerCut.lost > 0) throw new Error('acknowledged commits were lost');
  return { move, powerCut };
}

/** null: it was interrupted. Nothing is left behind either way. */
export async function showPostgres(
  say: Say,
  stopped: Promise<unknown>,
): Promise<Record<string, Noticed> | null> {
  const unmet = unmetRequirements(['linux', 'root', 'namespaces', 'postgresql']);
  if (unmet.length > 0) throw new Error(`--postgres cannot run here: ${unmet.join('; ')}`);
  const hosts = await makeDatabaseHosts();
  return Promise.race([story(hosts, say), stopped.then(() => null)]).finally(() => hosts.dispose());
}
