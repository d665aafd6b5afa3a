/** The requests of a keeper to the daemon of its site. */
import { configPath } from '../../../../core/base/config-path.ts';
import { askKeeperDesk, changeCopy, type CopyAsker } from '../../../../core/client/ask-copies.ts';
import { resolveHere, type Here } from '../../../../core/client/here/here.ts';
import type { KeeperReport } from '../../../../core/ring/member/keeper-report.ts';
import type { WantedCopy } from '../../../../core/ring/wire/extended-requests.ts';
import { ringRecordOf, type RingRecord } from '../decide/ring-record.ts';
import type { Setup } from '../host/notes.ts';

const ASK_MS = 5000;

export const hereOf = ({ ring, stateDir }: Setup): Here =>
  resolveHere({ configPath: configPath(ring), self: null, stateDir });

/** Both throw the reason of a failure. */
export interface RingLink {
  readonly exchange: (report: KeeperReport | null) => Promise<RingRecord | null>;
  readonly change: (wanted: WantedCopy, token: number | null) => Promise<void>;
}

export function linkToRing(setup: Setup): RingLink {
  let known: CopyAsker | null = null;
  const asker = async (): Promise<CopyAsker> => {
    if (known !== null) return known;
    const ring = await hereOf(setup).ring();
    if (!ring.ok) throw new Error(ring.error.map(({ message }) => message).join('; '));
    return (known = { ring: ring.value, ticket: setup.ticket, timeoutMs: ASK_MS });
  };
  return {
    exchange: async (report) => {
      const view = await askKeeperDesk(await asker(), report === null ? {} : { report });
      if (view.ok) return ringRecordOf(view.value);
      // The key or the members may have changed, so the files are read again.
      known = null;
      throw new Error(view.error.message);
    },
    change: async (wanted, token) => {
      const stored = await changeCopy(await asker(), wanted, token);
      if (!stored.ok) throw new Error(stored.error.message);
    },
  };
}
