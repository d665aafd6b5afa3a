/** Sends the requests of a move to a site: grant, revoke, and stopping or starting its resources. */
import type { Log } from '../../ring/member/ports.ts';
import { requestChangeAt, requestStandbyAt, type ChangeSettings } from '../grant/send-to-site.ts';
import type { MovePorts } from './move-run.ts';

export const moveRequests =
  (settings: ChangeSettings, log: Log): MovePorts['ask'] =>
  async (change, { ticket, user, successor, isUnlessRevoked }, site) => {
    if (change === 'standby' || change === 'unstandby') {
      const told = await requestStandbyAt(settings, { ticket, isOn: change === 'standby' }, site);
      return { isDone: told.isDone, wasIdle: false, comment: told.comment ?? '' };
    }
    const ofMove = change === 'grant' ? { isHandedOver: true, isUnlessRevoked } : { successor };
    const wanted = { change, ticket, user, ofMove, isOnlyThere: true };
    const { outcome, comment } = await requestChangeAt(settings, wanted, site, log);
    const isDone = outcome === 'succeeded' || outcome === 'commit-pending';
    return { isDone, wasIdle: outcome === 'not-owned', comment };
  };
