/** What the agent asks of the daemon of its site. Each function throws if the daemon does not do it. */
import { configPath } from '../../core/base/config-path.ts';
import type { Problem, Result } from '../../core/base/problem.ts';
import {
  type CopyAsker,
  type ReplicaNews,
  changeCopy,
  readCopies,
  reportReplica,
} from '../../core/client/ask-copies.ts';
import { resolveHere } from '../../core/client/here/here.ts';
import { PostgresFailure } from '../../core/host/postgres/server.ts';
import type { CopiesDocument } from '../../core/ring/member/copies-document.ts';
import { REPLICA_KEPT_MS } from '../../core/ring/member/replica.ts';
import type { WantedCopy } from '../../core/ring/wire/extended-requests.ts';
import type { Resource } from './resource.ts';

export interface RingLink {
  readonly read: () => Promise<CopiesDocument>;
  /** Call `read` first. The change is refused if the ticket has been granted again since. */
  readonly change: (wanted: WantedCopy, seen: CopiesDocument) => Promise<void>;
  readonly report: (news: ReplicaNews) => Promise<void>;
}

const ASK_MS = 5000;
/** A changed lag is reported at most this often. */
const LAG_EVERY_MS = 1000;

export function linkToRing({ ring: name, ticket }: Resource): RingLink {
  let known: CopyAsker | null = null;
  const reported = new Map<string, ReplicaNews & { readonly atMs: number }>();
  const asker = async (): Promise<CopyAsker> => {
    if (known !== null) return known;
    const ring = await resolveHere({
      configPath: configPath(name),
      self: null,
      stateDir: null,
    }).ring();
    if (!ring.ok) throw new PostgresFailure(ring.error.map(({ message }) => message).join('; '));
    return (known = { ring: ring.value, ticket, timeoutMs: ASK_MS });
  };
  const must = <T>(result: Result<T, Problem>): T => {
    if (result.ok) return result.value;
    // The key or the members may have changed, so the files are read again.
    known = null;
    throw new PostgresFailure(result.error.message);
  };
  return {
    read: async () => must(await readCopies(await asker())),
    change: async (wanted, { token }) =>
      void must(await changeCopy(await asker(), wanted, token ?? 0)),
    report: async (news) => {
      const [last, atMs] = [reported.get(news.site), performance.now()];
      const everyMs = last?.lagBytes === news.lagBytes ? REPLICA_KEPT_MS / 4 : LAG_EVERY_MS;
      if (last?.state === news.state && atMs - last.atMs < everyMs) return;
      reported.set(news.site, { ...news, atMs });
      await reportReplica(await asker(), news);
    },
  };
}
