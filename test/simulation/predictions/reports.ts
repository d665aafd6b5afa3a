/** Lets the simulated members request reports from each other, and makes of them what `geo status` works with. */
import { assert } from '../../../core/base/assert.ts';
import { witnessReport } from '../../../core/daemon/reports/witness-reports.ts';
import type { RingMember } from '../../../core/ring/config/model.ts';
import { isWitness } from '../../../core/ring/config/witness-address.ts';
import type { Member } from '../../../core/ring/member/model.ts';
import type { HeardReport } from '../../../core/ring/report/heard-reports.ts';
import type { ClusterTicketReport, MemberReport } from '../../../core/ring/report/member-report.ts';
import type { RingKnowledge } from '../../../core/ring/readiness/reachability.ts';
import { ringState } from '../../../core/ring/view/ring-findings.ts';
import { ticketsToYield } from '../../../core/ring/readiness/yielded-tickets.ts';
import { ringDocument } from '../../../core/ring/report/ring-snapshot.ts';
import { hand } from '../../../site/simulation/engine/daemon.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import { momentAt, simulatedReport, witnessView } from '../control/own-report.ts';

/** What keeps a site from running the whole service. Only its reports show it: the ring itself would elect the site. */
export const handicaps = ['nothing-tied', 'lacks-one', 'cannot-run-one', 'cannot-run-any'] as const;
export type Handicap = (typeof handicaps)[number];

export interface Reporting {
  /** Requests all reports now, and returns what the member then knows; null: its daemon does not answer. */
  readonly knowledgeOf: (host: Host) => RingKnowledge | null;
}

interface Answer {
  readonly report: MemberReport;
  readonly atMs: number;
}

const answering = ({ running, paused, isSuspended }: Host): Member | null =>
  running === null || paused !== null || isSuspended ? null : running.member;

/**
 * Each member requests the reports once a renewal, and then decides whether others come first in its elections. A real
 * daemon does so at least as often.
 */
export function startReporting(ring: Ring, handicapOf: ReadonlyMap<string, Handicap>): Reporting {
  const hosts = [...ring.hosts.values()];
  const answers = new WeakMap<Member, Map<string, Answer>>();
  const isCut = (one: Host, other: Host): boolean =>
    [...ring.links.cuts].some(
      ({ from, to }) =>
        (from.includes(one.name) && to.includes(other.name)) ||
        (from.includes(other.name) && to.includes(one.name)),
    );
  const reaches = (one: Host, address: string): boolean => {
    const other = hosts.find(({ member }) => member.address.text === address);
    // A member makes its own report without the network.
    const isLinked = other !== undefined && (other === one || !isCut(one, other));
    return isLinked && answering(other) !== null;
  };
  const ofWitness = (host: Host, witness: RingMember) => {
    assert(host.running !== null, 'its daemon answers');
    return witnessReport(witnessView(host.running), witness, momentAt(ring, host));
  };
  const answersTo = (host: Host, address: string): boolean => {
    const witness = hosts.find(
      ({ member, store }) => store !== null && member.address.text === address,
    );
    return witness === undefined
      ? reaches(host, address)
      : ofWitness(host, witness.member).problem === null;
  };
  const reportOf = (host: Host, member: Member): MemberReport => {
    const made = ownReport(ring, host, member, handicapOf.get(host.name));
    const heard = made.heard.map((one) => ({ ...one, isAnswering: answersTo(host, one.address) }));
    return { ...made, heard };
  };
  const knowledgeOf: Reporting['knowledgeOf'] = (host) => {
    const own = answering(host);
    if (own === null) return null;
    const nowMs = ring.time.nowMs();
    const known = answers.get(own) ?? new Map<string, Answer>();
    answers.set(own, known);
    const members = own.setup.config.members.map((one) => {
      const {
        address: { text: address },
        role,
      } = one;
      if (isWitness(one)) return { address, role, ...ofWitness(host, one) };
      const other = hosts.find(({ member }) => member.address.text === address);
      const theirs = other !== undefined && reaches(host, address) ? answering(other) : null;
      if (other !== undefined && theirs !== null)
        known.set(address, { report: reportOf(other, theirs), atMs: nowMs });
      if (theirs !== null && other !== host)
        other?.running?.witnesses.forEach((used, id) =>
          host.running?.witnesses.get(id)?.hear(used.state()),
        );
      const last = known.get(address);
      return {
        address,
        role,
        report: last?.report ?? null,
        agoMs: last === undefined ? null : nowMs - last.atMs,
        problem: theirs === null ? { code: 'no-connection', message: 'no connection' } : null,
        clock: null,
      } satisfies HeardReport;
    });
    const document = ringDocument(own, momentAt(ring, host));
    const { server, takenEpochMs } = document;
    return { config: own.setup.config, ring: document, reports: { server, takenEpochMs, members } };
  };
  const everyMs = Math.min(...ring.options.config.tickets.map(({ renewalMs }) => renewalMs));
  const look = (host: Host): void => {
    const knowledge = knowledgeOf(host);
    if (knowledge !== null)
      hand(ring, host, (running) =>
        running.yieldTickets(ticketsToYield(knowledge, ringState(knowledge))),
      );
    ring.time.after(everyMs, () => look(host));
  };
  for (const host of hosts) look(host);
  return { knowledgeOf };
}

function ownReport(ring: Ring, host: Host, member: Member, handicap?: Handicap): MemberReport {
  const names = host.cluster === null ? [] : [...member.tickets.keys()];
  return simulatedReport(ring, host, member, {
    tickets: new Map(names.map((name) => [name, clusterReport(host, name, handicap)])),
    moves: [],
  });
}

/** The service of a ticket is reported as two resources, so that a site can lack a part of it. */
function clusterReport(host: Host, ticket: string, handicap?: Handicap): ClusterTicketReport {
  const now = host.cluster?.resources.state(ticket) ?? 'stopped';
  const isGranted = host.cluster?.stored.get(ticket)?.granted === true;
  const ids = ['data', 'server'].slice(
    handicap === 'nothing-tied' ? 2 : Number(handicap === 'lacks-one'),
  );
  const isLeftAlone = host.service.maintenances > 0 && now === 'stopped';
  const heldBack = ids.slice(
    isLeftAlone || handicap === 'cannot-run-any' ? 0 : handicap === 'cannot-run-one' ? 1 : 2,
  );
  return {
    resources: ids.map((id) =>
      heldBack.includes(id)
        ? { id, state: 'stopped', reason: '', wrong: 'does not run' }
        : { id, state: now === 'running' ? 'started' : now, reason: '' },
    ),
    waitingFor: isGranted || now === 'stopped' ? [] : [{ resource: 'data', reason: '' }],
    obstacles: [
      ...(ids.length === 0 ? [{ code: 'nothing-tied', message: 'nothing is tied' } as const] : []),
      ...heldBack.map(
        (id) => ({ code: 'resource-held-back', message: `${id} cannot run` }) as const,
      ),
    ],
  };
}
