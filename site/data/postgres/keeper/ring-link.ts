/** Keeps one request open at the daemon of this site, which answers it as soon as there is news. */
import { configPath } from '../../../../core/base/config-path.ts';
import {
  askKeeperDesk,
  changeCopy,
  readCopies,
  reportReplica,
  type CopyAsker,
} from '../../../../core/client/ask-copies.ts';
import { resolveHere } from '../../../../core/client/here/here.ts';
import { type Resource } from '../agent/resource.ts';
import { PostgresFailure, reasonOf } from '../server/failure.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import { stableReportText } from '../../../../core/ring/member/keeper-report.ts';
import type { KeeperRequest, KeeperView } from '../../../../core/ring/member/keeper-requests.ts';
import { KEEPER_WAIT_MS } from '../../../../core/ring/member/keeper-requests.ts';
import type { AuthKey } from '../../../../core/ring/wire/authentication.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import { isReplicaState } from '../../../../core/ring/wire/replica-states.ts';

export interface RingLink {
  /** null: the daemon does not answer. */
  readonly view: () => KeeperView | null;
  readonly key: () => AuthKey | null;
  /** Resolves when `view` is at least as new as this call. */
  readonly refresh: () => Promise<void>;
  readonly publish: (report: KeeperReport) => void;
  /** Throws unless the change is stored. Either way, `view` shows its effect afterwards. */
  readonly change: (wanted: WantedCopy, token: number) => Promise<void>;
}

const ASK_MS = 5000;
/** For a daemon that does not answer, or is too old to announce news. */
const POLL_MS = 500;

export function linkToRing(
  resource: Resource,
  onNews: () => void,
  say: (text: string) => void,
): RingLink {
  let asker: CopyAsker | null = null;
  let view: KeeperView | null = null;
  /** Each report is sent once, so a keeper that has stopped deciding falls silent. */
  let unsent: KeeperReport | undefined;
  let [sent, accepted, essence] = [0, 0, ''];
  let timer: NodeJS.Timeout | undefined;
  const exchange = async (isWaiting: boolean): Promise<void> => {
    clearTimeout(timer);
    const [number, report] = [(sent += 1), unsent];
    const content = {
      ...(report && { report }),
      ...(isWaiting ? { known: view?.version ?? '' } : {}),
    };
    unsent = undefined;
    let next: KeeperView | null = null;
    try {
      next = await viewFrom((asker ??= await askerOf(resource)), content);
    } catch (thrown) {
      // The key or the members may have changed, so the files are read again.
      [asker, essence] = [null, ''];
      say(reasonOf(thrown));
    }
    if (number < accepted) return;
    const isNews = newsIn(next) !== newsIn(view);
    [accepted, view] = [number, next];
    if (number === sent)
      timer = setTimeout(
        () => void exchange(true),
        next?.copies.servesKeepers === true ? 0 : POLL_MS,
      );
    if (isNews) onNews();
  };
  return {
    view: () => view,
    key: () => asker?.ring.key ?? null,
    refresh: () => exchange(false),
    publish: (report) => {
      const before = essence;
      [unsent, essence] = [report, stableReportText(report)];
      if (essence !== before && view !== null) void exchange(true);
    },
    change: async (wanted, token) => {
      const stored = await changeCopy(
        { ...(asker ?? (await askerOf(resource))), timeoutMs: ASK_MS },
        wanted,
        token,
      );
      await exchange(false);
      if (!stored.ok) throw new PostgresFailure(stored.error.message);
    },
  };
}

/** The daemon returns each note of this keeper, which needs no further step. */
const newsIn = (view: KeeperView | null): string =>
  JSON.stringify(
    view && {
      ...view,
      version: undefined,
      stopsInMs: undefined,
      sites: view.sites.map((site, index) =>
        view.copies.sites[index]?.isSelf === true ? { ...site, note: undefined } : site,
      ),
    },
  );

async function askerOf({ ring: name, ticket }: Resource): Promise<CopyAsker> {
  const ring = await resolveHere({
    configPath: configPath(name),
    self: null,
    stateDir: process.env['GEOBOOTH_STATE_DIR'] ?? null,
  }).ring();
  if (!ring.ok) throw new PostgresFailure(ring.error.map(({ message }) => message).join('; '));
  return { ring: ring.value, ticket, timeoutMs: KEEPER_WAIT_MS + ASK_MS };
}

async function viewFrom(
  asker: CopyAsker,
  content: Omit<KeeperRequest, 'ticket'>,
): Promise<KeeperView> {
  const view = await askKeeperDesk(asker, content);
  if (view.ok) return view.value;
  // During an upgrade, the daemon of the earlier release keeps running for a while.
  const copies = await readCopies({ ...asker, timeoutMs: ASK_MS });
  if (!copies.ok || copies.value.servesKeepers === true)
    throw new PostgresFailure(view.error.message);
  for (const { site, state, lagBytes } of content.report?.replicas ?? [])
    if (isReplicaState(state)) await reportReplica(asker, { site, state, lagBytes });
  return {
    version: JSON.stringify(copies.value),
    copies: copies.value,
    isFloorWaived: false,
    takesFloor: false,
    sites: [],
  };
}
