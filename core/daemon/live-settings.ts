/** What changes and moves need of the settings; the configuration is always the one in force. */
import type { RingMember } from '../ring/config/model.ts';
import type { Member } from '../ring/member/model.ts';
import { isGeobooth } from '../ring/member/peer.ts';
import type { Clock } from '../ring/member/ports.ts';
import type { ChangeSettings } from './grant/send-to-site.ts';
import { memberDial } from './network/member-dial.ts';
import type { DaemonSettings } from './settings.ts';

export const liveSettings = (
  { listenAddress, stateDir, self }: DaemonSettings,
  member: Member,
  clock: Clock,
): ChangeSettings & Pick<DaemonSettings, 'stateDir'> => ({
  listenAddress,
  stateDir,
  self,
  dial: memberDial(member, clock),
  isGeobooth: ({ id }: RingMember): boolean => {
    const peer = member.peers.get(id);
    return peer === undefined || isGeobooth(peer);
  },
  get config() {
    return member.setup.config;
  },
});
