/** Makes the steps with which `geo postgres standby` copies the data of the primary. */
import { askKeeperDesk } from '../../../../core/client/ask-copies.ts';
import { installCopy, removeStages, stageCopy, type Undo } from '../copy/make-copy.ts';
import { foldersOf, type CopyPlan, type CopyWish } from '../copy/plan-copy.ts';
import type { Data, DataFault } from '../decide/facts.ts';
import { doubtAboutData, neighbourToCopy } from '../decide/repair.ts';
import { ringRecordOf, type RingRecord } from '../decide/ring-record.ts';
import { dataReader, faultOfData } from '../server/read-data.ts';
import { upstreamAsker } from '../server/upstream.ts';
import { controlDetails, readControl } from '../server/control-file.ts';
import { reasonOf } from '../server/failure.ts';
import { asOwner } from '../../../../core/host/owned-files.ts';
import { openNote } from '../server/sealed-notes.ts';
import type { Server } from '../server/server.ts';
import { writePassword } from './access.ts';
import { must } from './database.ts';
import type { HostStep, LocalDatabase } from './host-steps.ts';
import type { KeeperAt } from './keepers.ts';

async function dataAt(server: Server): Promise<Data | DataFault> {
  const fault = faultOfData(server);
  // Damaged data still has its WAL, which shows whether it has commits of its own.
  if (fault !== null && fault.fault !== 'damaged') return fault;
  const question = { control: readControl(server), details: await controlDetails(server) };
  return asOwner(server.owner, () =>
    dataReader(server)({ ...question, pid: null, end: null, replayLsn: 0 }),
  );
}

const ringAt = async (
  database: LocalDatabase,
  { keyring }: KeeperAt['secrets'],
): Promise<RingRecord | null> =>
  ringRecordOf(must(await askKeeperDesk(database, {})), (note) => openNote(note, keyring));

export async function neighbourAt(
  database: LocalDatabase,
  { secrets }: KeeperAt,
): Promise<string | undefined> {
  const isLocated = database.copies.sites.some(({ location }) => location !== undefined);
  const ring = isLocated ? await ringAt(database, secrets) : null;
  return ring === null ? undefined : neighbourToCopy(ring);
}

/** Judges the data by the rule of the keeper. The command marks the site as behind before it changes anything. */
export async function doubtAt(
  database: LocalDatabase,
  { at, secrets }: KeeperAt,
  { server, host, isSetUp }: Pick<CopyWish, 'server' | 'host' | 'isSetUp'>,
): Promise<string | null> {
  if (!isSetUp) return 'geobooth has not managed this data';
  try {
    const data = await dataAt(server);
    const ring = await ringAt(database, secrets);
    const { upstream } = await upstreamAsker(server)({
      kind: 'ask-primary',
      site: at,
      hosts: [host],
      slot: null,
    });
    return ring === null || upstream === undefined
      ? 'no primary runs'
      : doubtAboutData(ring, data, upstream.wal);
  } catch (thrown) {
    return `it cannot be compared with the primary: ${reasonOf(thrown)}`;
  }
}

export function copySteps(
  plan: CopyPlan,
  { at, secrets }: KeeperAt,
  { hasData, onOutput }: { readonly hasData: boolean; readonly onOutput: (text: string) => void },
): readonly [stage: HostStep, install: HostStep] {
  const { server, suffix, deletesFirst } = plan;
  const { pgdata } = server;
  const undos: Undo[] = [];
  const first = deletesFirst
    ? 'delete the present data, which the primary has too and whose space is needed, and '
    : '';
  const before =
    suffix === null
      ? 'delete the present data, which there is no room to keep'
      : `keep the present data as ${pgdata}${suffix}`;
  return [
    {
      what: `${first}copy the data from ${plan.neighbour === undefined ? '' : `${plan.neighbour}, or if that fails from `}${at}`,
      run: (signal) => {
        writePassword(server, secrets.keyring.current.password);
        return stageCopy(plan, { signal, onOutput });
      },
      undo: () => removeStages(server, foldersOf(plan)),
    },
    {
      what:
        hasData && !deletesFirst
          ? `${before}, and put the copy in its place`
          : `put the copy in ${pgdata}`,
      run: () => installCopy(plan, undos),
      undo: async () => {
        for (const undo of undos.toReversed()) await undo();
      },
    },
  ];
}
