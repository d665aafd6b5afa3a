/** What the HTTP routes do in the name of this site. */
import { ok, warning } from '../../base/problem.ts';
import type { MemberAccess } from '../member-access.ts';
import type { OwnSite } from '../http/world.ts';
import { reachable } from '../grant/send-to-site.ts';
import { removeFormerKey } from '../reload/former-key.ts';
import type { DaemonSettings } from '../settings.ts';
import { createSiteKey } from './own-key.ts';
import type { Sharing } from './share-with-nodes.ts';

const notShared = warning(
  'site-key-missing',
  'the cluster has not stored the key of this site; see the log of the daemon, and run the command again',
);

export const ownSite = (
  settings: DaemonSettings,
  { member, note }: Pick<MemberAccess, 'member' | 'note'>,
  sharing: Sharing | null,
): OwnSite => ({
  isPacemaker: sharing !== null,
  createKey: async () => {
    if (sharing === null) return createSiteKey(settings.stateDir);
    return (await sharing.createSiteKey()) ? [] : [notShared];
  },
  endFormerKey: async () => {
    note({ kind: 'end-former-key' });
    if (member.formerKey !== null) return;
    await removeFormerKey(settings.stateDir);
    // Otherwise a daemon that starts on another node before the next poll would accept the key again.
    await sharing?.share();
  },
  changeCopy: async (ticket, wanted) => {
    const { changeCopy } = await import('../../client/ask-copies.ts');
    const { config, key, self } = member.setup;
    const { stateDir } = settings;
    const daemonAt = reachable(settings, self).address;
    const ring = { config, key, self: ok(self), daemonAt, stateDir, isPacemakerNode: false };
    return changeCopy({ ring, ticket }, wanted, null);
  },
});
