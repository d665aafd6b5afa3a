/** Names the firewall rules that are missing between members that run. */
import { type Link, holderLinks } from '../readiness/links.ts';
import {
  areCutApart,
  isTcpBlocked,
  udpBlocks,
  udpBlockText,
  udpWorks,
  type UdpBlock,
} from '../readiness/paths.ts';
import type { RingKnowledge, SeenMember } from '../readiness/reachability.ts';
import { finding, type Finding } from './explanation.ts';

export const pathFindings = (
  knowledge: RingKnowledge,
  seen: readonly SeenMember[],
): readonly Finding[] => [
  ...udpBlocks(seen).map(udpFinding),
  ...holderLinks(knowledge, seen)
    .filter(({ holder, other }) => udpWorks(holder, other) === null)
    .flatMap(renewalFindings),
  ...seen.flatMap((one) => tcpFindings(one, seen)),
  ...seen.flatMap((one, index) =>
    seen
      .slice(index + 1)
      .flatMap((other) => (areCutApart(one, other) ? cutFinding(one, other) : [])),
  ),
];

function cutFinding({ address, member }: SeenMember, other: SeenMember): Finding {
  const rule = `allow UDP and TCP port ${String(member.port)} between both hosts`;
  const message = `${address} and ${other.address} run, but do not reach each other: ${rule}`;
  return finding('one-way', address, message);
}

function udpFinding(block: UdpBlock): Finding {
  const { address, member } = block.member;
  const direction = block.direction === 'unknown' ? 'incoming and outgoing' : block.direction;
  const rule = `allow ${direction} UDP port ${String(member.port)} in the firewall of ${address}`;
  return finding('one-way', address, `${udpBlockText(block)}, so votes are lost: ${rule}`);
}

/** Members that do not answer probes show their paths only through the renewals. */
function renewalFindings({ holder, other, there, back, isBlocked }: Link): readonly Finding[] {
  if (there === null || back === null || (there === back && !isBlocked)) return [];
  const [from, to] = there ? [other, holder] : [holder, other];
  if (from.report?.isJournalUsable === false) return [];
  return [udpFinding({ member: to, others: [from], direction: 'incoming' })];
}

function tcpFindings(to: SeenMember, seen: readonly SeenMember[]): readonly Finding[] {
  const sources = seen.filter((from) => isTcpBlocked(from, to));
  return sources.length === 0 ? [] : [closedPortFinding(to, sources)];
}

export function closedPortFinding(
  { address, member }: SeenMember,
  sources: readonly SeenMember[],
): Finding {
  const names = sources.map((one) => one.address).join(' and ');
  const rule = `allow incoming TCP port ${String(member.port)} in the firewall of ${address}`;
  const message = `${address} runs, but is not reachable over TCP from ${names}, so its reports are missing there: ${rule}`;
  return finding('port-closed', address, message);
}
