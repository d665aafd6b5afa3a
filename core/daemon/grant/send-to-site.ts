/** Sends a grant, revoke or standby to a site, over the client protocol that `booth grant` uses. */
import type { OperationDocument } from '../../api/documents.ts';
import { parseAddress } from '../../base/address.ts';
import { requestChange, type ChangeQuestion } from '../../client/change-request.ts';
import type { Dial } from '../../client/dial.ts';
import { requestText } from '../../client/text-request.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { Log } from '../../ring/member/ports.ts';
import type { ClientOptions } from '../../ring/wire/message.ts';
import type { WantedChange } from '../http/world.ts';
import type { DaemonSettings } from '../settings.ts';

export interface ChangeSettings extends Pick<DaemonSettings, 'config' | 'self' | 'listenAddress'> {
  readonly dial: Dial;
  /** False: the site runs booth, which would store the user's name as an attribute of the ticket. */
  readonly isGeobooth: (site: RingMember) => boolean;
}

type AskedChange = Pick<WantedChange, 'change' | 'ticket' | 'isForced' | 'user'> & {
  readonly ofMove?: Pick<ClientOptions, 'isHandedOver' | 'isUnlessRevoked' | 'successor'>;
} & Pick<ChangeQuestion, 'isOnlyThere'>;

/**
 * Sends a grant or revoke to the site, and waits until it is done and stored in the cluster. The
 * history of both members names the user.
 */
export async function requestChangeAt(
  { config, self, dial, listenAddress, isGeobooth }: ChangeSettings,
  wanted: AskedChange,
  site: RingMember,
  log: Log,
) {
  const { ticket, isForced, user } = wanted;
  const to = site.address.text;
  record(log, { ...wanted, to }, `sent to ${to}`);
  const server = reachable({ self, listenAddress }, site);
  if (site.id !== self.id && isGeobooth(site)) {
    const naming = { command: 'name-user', ticket, user } as const;
    // A failure only costs the user's name in the site's history.
    await requestText({ ...naming, from: self.id }, server, { dial, requestTimeoutMs: NAME_MS });
  }
  const options = {
    isImmediate: isForced ?? false,
    isWaiting: true,
    isWaitingForCommit: true,
    ...wanted.ofMove,
  };
  const question = { ...wanted, options, server, from: self.id, requestTimeoutMs: null };
  const report = await requestChange(question, { config, dial }, () => undefined);
  record(log, { ...wanted, to }, report.comment, report.outcome);
  return report;
}

const NAME_MS = 2000;

/** Tells a site of a move where the ticket goes, and who has asked for that. */
export async function expectMoveAt(
  settings: ChangeSettings,
  move: { readonly ticket: string; readonly successor: string; readonly user: string },
  site: RingMember,
): Promise<void> {
  const request = { command: 'expect-move', from: settings.self.id, ...move } as const;
  const ways = { dial: settings.dial, requestTimeoutMs: NAME_MS };
  await requestText(request, reachable(settings, site), ways);
}

/** For a move: makes the site stop all resources of a ticket that it holds, or start them again. */
export function requestStandbyAt(
  settings: ChangeSettings,
  { ticket, isOn }: { readonly ticket: string; readonly isOn: boolean },
  site: RingMember,
) {
  const request = { command: 'move-standby', ticket, isOn } as const;
  const server = reachable(settings, site);
  const ways = { dial: settings.dial, requestTimeoutMs: STANDBY_MS };
  return requestText({ ...request, from: settings.self.id }, server, ways);
}

/** Time for a busy cluster to store the attribute. */
const STANDBY_MS = 30_000;

/** Behind address translation this host may be unable to reach its own address in booth.conf. */
export function reachable(
  { self, listenAddress }: Pick<ChangeSettings, 'self' | 'listenAddress'>,
  site: RingMember,
): RingMember {
  const own = parseAddress(listenAddress);
  return site.id === self.id && own !== null ? { ...site, address: own } : site;
}

/** Logs a change at its start (`outcome` null) and at its end. */
function record(
  log: Log,
  { change, ticket, user, to }: AskedChange & { readonly to: string },
  what: string,
  outcome: OperationDocument['outcome'] = null,
): void {
  const message = `${ticket}: ${change} by ${user} over HTTP: ${what}`;
  const fields = { ticket, change, user, to, outcome };
  log.write({ level: 'info', event: 'change-asked', message, fields });
}
