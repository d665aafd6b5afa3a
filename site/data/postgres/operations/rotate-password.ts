/** Replaces the replication password and the key of the keepers. The command only begins that (`decide/secrets.ts`), and waits for the result. */
import { readCopies } from '../../../../core/client/ask-copies.ts';
import type { OperationContext } from '../../../../core/operations/context.ts';
import type { DataOperations } from '../../../../core/operations/data-kind.ts';
import { nestedPorts, runOperation, type Operation } from '../../../../core/operations/runner.ts';
import { databaseOperation, openDatabase, type Database } from './database.ts';
import { explainOutcome, type DatabasePlan } from '../../any-kind/outcome.ts';
import { keepersOf, type Keepers } from './keepers.ts';
import {
  planRotation,
  unfinishedRotation,
  type RotationSite,
  type RotationSurvey,
} from './plan-rotation.ts';

/** Long enough for the primary to mark a site that has just failed. */
const ROTATION_MS = 30_000;
const ANSWER_MS = 3000;

/** Whether the daemon of that site runs 0.9.0 or later; null: it does not answer. */
export async function passesSecrets(database: Database, at: string): Promise<boolean | null> {
  const copies = await readCopies({ ...database, at, timeoutMs: ANSWER_MS });
  return copies.ok ? copies.value.passesSecrets === true : null;
}

const noteOf = async ({ note }: Keepers, site: string): Promise<RotationSite> => ({
  site,
  note: await note(site, true).catch(() => null),
});

type Survey = RotationSurvey & { readonly keepers: Keepers; readonly silent: readonly string[] };

export const rotatePassword = (
  context: OperationContext,
  ticket: string,
): Operation<Survey, string, DatabasePlan<string>> =>
  databaseOperation({
    name: 'rotate-password',
    survey: async (): Promise<Survey> => {
      const [keepers, database] = [
        await keepersOf(context, ticket)(),
        await openDatabase(context, ticket),
      ];
      const silent: string[] = [];
      const sites = keepers.sites.map(async ({ site }) => {
        const isNew = await passesSecrets(database, site);
        if (isNew !== null) return { ...(await noteOf(keepers, site)), isOld: !isNew };
        silent.push(site);
        return { site, note: null, isOld: false };
      });
      return { ticket, keepers, silent, sites: await Promise.all(sites) };
    },
    plan: planRotation,
    perform: async (primary, { keepers, sites, silent }, signal) => {
      const { serial = Infinity } = await keepers.order(
        primary,
        { kind: 'rotate-password' },
        signal,
      );
      const awaited = sites.filter(({ note }) => note !== null).map(({ site }) => site);
      let found: readonly RotationSite[] = [];
      const isDone = async (): Promise<boolean> => {
        found = await Promise.all(
          sites.map(async ({ site }) =>
            silent.includes(site) ? { site, note: null } : noteOf(keepers, site),
          ),
        );
        const answering = found.filter(({ site }) => awaited.includes(site));
        return unfinishedRotation(ticket, serial, answering).length === 0;
      };
      context.waitFor('the sites to change the password', ROTATION_MS);
      await keepers.until(isDone, ROTATION_MS, signal);
      return unfinishedRotation(ticket, serial, found);
    },
  });

export const renewSecrets: DataOperations['renewSecrets'] = async (context, ticket, signal) =>
  explainOutcome(await runOperation(rotatePassword(context, ticket), nestedPorts(signal)));
