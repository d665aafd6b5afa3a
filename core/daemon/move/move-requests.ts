/** Sends the requests of a move to a site: grant, revoke, and stopping or starting its resources. */
import type { RingMember } from '../../ring/config/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import {
  expectMoveAt,
  requestChangeAt,
  requestStandbyAt,
  type ChangeSettings,
} from '../grant/send-to-site.ts';
import type { MovePorts } from './move-run.ts';

export const moveRequests =
  (settings: ChangeSettings, log: Log): MovePorts['ask'] =>
  async (change, { ticket, user, successor, isUnlessRevoked, passesOn }, site) => {
    if (change === 'standby' || change === 'unstandby') {
      const isOn = change === 'standby';
      const expectAt = (at: RingMember): Promise<void> =>
        expectMoveAt(settings, { ticket, user, successor: successor.address.text }, at);
      const told = await requestStandbyAt(settings, { ticket, isOn }, site);
      // Each standby ends the last plan. If these requests fail, the move asks for the revoke itself.
      if (told.isDone && isOn && passesOn) await Promise.all([successor, site].map(expectAt));
      return { isDone: told.isDone, wasIdle: false, comment: told.comment ?? '' };
    }
    const ofMove =
      change === 'grant' ? { isHandedOver: true, isUnlessRevoked } : { successor: successor.id };
    const wanted = { change, ticket, user, ofMove, isOnlyThere: true };
    const { outcome, comment } = await requestChangeAt(settings, wanted, site, log);
    const isDone = outcome === 'succeeded' || outcome === 'commit-pending';
    return { isDone, wasIdle: outcome === 'not-owned', comment };
  };
