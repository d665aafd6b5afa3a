/** Says why a member does not answer or gives no report, and what helps. */
import { isIpv6 } from '../../base/address.ts';
import { spanText } from '../../base/span.ts';
import { isFromRingFile } from '../report/applied-file.ts';
import { contactIn } from '../report/member-report.ts';
import { finding, type Finding } from './explanation.ts';
import {
  CLOCK_REFUSED,
  contactAgoMs,
  hasNeverJoined,
  hasNoDaemon,
  KEY_REFUSED,
  type SeenMember,
} from '../readiness/reachability.ts';
import { isTcpBlocked } from '../readiness/paths.ts';
import { closedPortFinding } from './path-findings.ts';

export const JOIN = 'geo join';

/** null: the member answers and reports. */
export const unreachedFinding = (one: SeenMember, seen: readonly SeenMember[]): Finding | null =>
  one.isThere
    ? (brokenPathFinding(one, seen) ?? missingReportFinding(one, seen))
    : (otherPortFinding(one, seen) ?? notJoinedFinding(one, seen) ?? silenceFinding(one, seen));

const portOf = ({ latest }: SeenMember): number | undefined => latest?.problem?.otherPort;

/** Both ends see the same difference. So that they do not send the operator to each other, only a minority is to change. */
function otherPortFinding(one: SeenMember, seen: readonly SeenMember[]): Finding | null {
  const theirs = portOf(one);
  const self = seen.find(({ isSelf }) => isSelf);
  if (theirs === undefined || self === undefined) return null;
  const text = `booth.conf differs: ${one.address} uses port ${String(theirs)}, ${self.address} uses port ${String(one.member.port)}`;
  const withThem = seen.filter((other) => portOf(other) === theirs).length;
  const withUs = seen.filter(({ isThere }) => isThere).length;
  if (withThem === withUs)
    return finding('port-differs', null, `${text}; set the same port on all members`);
  const [odd, port] = withThem < withUs ? [one, one.member.port] : [self, theirs];
  const message = `${text}; set port = ${String(port)} in booth.conf of ${odd.address}, and restart its daemon`;
  return finding('port-differs', odd.address, message, 'geo booth restart');
}

/** The first `geo apply` lists all members before they have joined. The resources come with the second run. */
function notJoinedFinding(one: SeenMember, seen: readonly SeenMember[]): Finding | null {
  const own = seen.find(({ isSelf }) => isSelf)?.report;
  const isNewRing = own?.tickets.some(
    ({ ticket, resources }) => resources.length === 0 && isFromRingFile(own.config.text, ticket),
  );
  if (isNewRing !== true || !hasNeverJoined(one)) return null;
  const message = `${one.address} has never answered; if it has not joined yet, use the invitation that geo apply prints`;
  return finding('member-silent', one.address, message, JOIN);
}

/** After a member has died, the others may take this much longer than this one to notice. */
const NOTICED_MS = 30_000;

const stillReaches = (other: SeenMember, silent: SeenMember): boolean =>
  !other.isSelf &&
  other.latest?.problem === null &&
  contactIn(other.report, silent.address)?.isAnswering === true &&
  (contactAgoMs(silent) ?? 0) - (other.latest.agoMs ?? Infinity) > NOTICED_MS;

function silenceFinding(one: SeenMember, seen: readonly SeenMember[]): Finding {
  const { address, latest, member } = one;
  const heardAgoMs = contactAgoMs(one);
  const ago = heardAgoMs === null ? 'never heard' : `last heard ${spanText(heardAgoMs)} ago`;
  const reaching = seen.find((other) => stillReaches(other, one));
  if (reaching !== undefined) {
    const rule = `allow UDP and TCP port ${String(member.port)} between both hosts`;
    const message = `${address} does not answer this host (${ago}), but ${reaching.address} reaches it: ${rule}`;
    return finding('member-silent', address, message);
  }
  if (hasNoDaemon(one)) {
    const hint = heardAgoMs === null ? '; if one runs there, compare the port in booth.conf' : '';
    const message = `no daemon answers at ${address} (port ${String(member.port)}: connection refused; ${ago})${hint}`;
    // Only that site knows whether Pacemaker runs its daemon, and on which node.
    const next = latest?.remembered?.cluster === 'pacemaker' ? 'geo status' : 'geo booth start';
    return finding('member-silent', address, message, next);
  }
  const why = latest?.problem ?? null;
  const more = why === null || why.code.startsWith('report-') ? '' : `: ${why.message}`;
  // A timeout says nothing of a firewall there: the whole host may be down.
  return finding('member-silent', address, `${address} does not answer (${ago})${more}`);
}

/** A packet of 1500 bytes with its headers. The quotation marks keep the address, because DNS need not know the member's name. */
const fullSizePing = (address: string): string =>
  `"ping -c 3 -M do -s ${isIpv6(address) ? '1452' : '1472'} ${address}"`;

/** Its datagrams arrive, but its report does not. Whether it answers the renewals of this host tells the causes apart. */
function brokenPathFinding(
  { address, latest, member }: SeenMember,
  seen: readonly SeenMember[],
): Finding | null {
  const self = seen.find(({ isSelf }) => isSelf);
  const { code, cause } = latest?.problem ?? {};
  if (code === 'no-answer-in-time')
    return finding(
      'report-missing',
      address,
      `${address} runs, but its report does not arrive; if that lasts, its daemon hangs or the network drops large packets, so read its log, and check the MTU with ${fullSizePing(address)}`,
    );
  const isOneWay =
    code === 'no-connection' &&
    cause !== 'ECONNREFUSED' &&
    contactIn(self?.report ?? null, address)?.missesRenewals === true;
  return isOneWay && self !== undefined
    ? finding(
        'one-way',
        address,
        `the link is one-way: packets from ${address} arrive, but those of ${self.address} do not reach it; check routes and firewalls, for UDP and TCP port ${String(member.port)}`,
      )
    : null;
}

/** Why a reachable member has no up-to-date report; null: it has one. */
function missingReportFinding(one: SeenMember, seen: readonly SeenMember[]): Finding | null {
  const { address, latest, isGeobooth, report } = one;
  const { code = '', message = `${address} has not reported its state yet` } =
    latest?.problem ?? {};
  if (code === KEY_REFUSED) return null;
  if (code === CLOCK_REFUSED) {
    // Where its clock could be read, `clockFindings` says how far it is off.
    return (latest?.clock ?? null) === null
      ? finding('clock-skew', address, message, 'chronyc makestep')
      : null;
  }
  if (code === 'no-connection') {
    const isNamed = seen.some((from) => isTcpBlocked(from, one));
    return isNamed
      ? null
      : closedPortFinding(
          one,
          seen.filter(({ isSelf }) => isSelf),
        );
  }
  if (!isGeobooth) {
    const unknown = 'its configuration, key, clock and resources are unknown';
    return finding('booth-member', address, `${address} runs booth, not geobooth: ${unknown}`);
  }
  return report === null || code !== '' ? finding('report-missing', address, message) : null;
}
