/** A healthy ring of two sites and an arbitrator as site 1 sees it, and what may be wrong with it. */
import type { RingDocument, TicketDocument } from '../../../../core/ring/report/ring-documents.ts';
import type { HeardReport } from '../../../../core/ring/report/heard-reports.ts';
import type { MemberReport, SiteTicketReport } from '../../../../core/ring/report/member-report.ts';
import type { RingKnowledge } from '../../../../core/ring/readiness/reachability.ts';
import { configOfRoles, ringConfig } from '../../../../site/simulation/ring-config.ts';
import type { WitnessReport } from '../../../../core/ring/report/witness-report.ts';

export const TICKET = 'db';
const NOW = 1_795_178_304_693;

export interface KnowledgePlan {
  readonly sites?: number;
  readonly arbitrators?: number;
  /** Of the first members. */
  readonly locations?: readonly string[];
  /** Two sites and a witness. */
  readonly hasWitness?: boolean;
  readonly ticket?: Partial<TicketDocument>;
  /** By number, from 1. */
  readonly members?: Readonly<Record<number, MemberPlan>>;
}

interface MemberPlan {
  readonly report?: Partial<MemberReport> | null;
  readonly latest?: Partial<Omit<HeardReport, 'report'>>;
  readonly ticket?: Partial<SiteTicketReport>;
  /** Datagrams as site 1 hears them. */
  readonly agoMs?: number | null;
  readonly isGeobooth?: boolean;
}

export const unreachable = {
  problem: { code: 'no-connection', message: 'cannot connect to it' },
} as const;

export function knowledgeOf(plan: KnowledgePlan = {}): RingKnowledge {
  const lines = ['expire = 30', 'renewal-freq = 15', 'timeout = 1', 'retries = 3'];
  const plain =
    plan.hasWitness === true
      ? configOfRoles(['site', 'site', 'witness'], [`ticket = "${TICKET}"`, ...lines])
      : ringConfig(plan.sites ?? 2, plan.arbitrators ?? 1, lines);
  const config = {
    ...plain,
    members: plain.members.map((one, index) => ({ ...one, location: plan.locations?.[index] })),
  };
  const addresses = config.members.map(({ address }) => address.text);
  const [holder = ''] = addresses;
  const planOf = (index: number): MemberPlan => plan.members?.[index + 1] ?? {};
  const ticket: TicketDocument = {
    ticket: TICKET,
    mode: 'automatic',
    state: 'granted',
    leader: holder,
    isHeldHere: true,
    role: 'leader',
    term: 3,
    leaseLeftMs: 20_000,
    commitPendingMs: null,
    abstainsMs: null,
    claims: [],
    ...plan.ticket,
  };
  const reportOf = (index: number): MemberReport => ({
    address: addresses[index] ?? '',
    role: config.members[index]?.role ?? 'site',
    version: '1.0.0',
    protocol: '1.3',
    takenEpochMs: NOW,
    isJournalUsable: true,
    cluster: 'embedded',
    config: { running: 'sha256:a', file: 'sha256:a' },
    keyFingerprint: 'k',
    heard: addresses
      .filter((_, other) => other !== index)
      .map((address) => ({ address, agoMs: 1000, isGeobooth: true })),
    tickets:
      config.members[index]?.role === 'site'
        ? [
            {
              ticket: TICKET,
              isHeldHere: index === 0,
              resources: [],
              waitingFor: [],
              obstacles: [],
              ...planOf(index).ticket,
            },
          ]
        : [],
    ...planOf(index).report,
  });
  const ring: RingDocument = {
    name: 'booth',
    server: holder,
    takenEpochMs: NOW,
    isJournalUsable: true,
    tickets: [ticket],
    members: config.members.map(({ address, role, port }, index) => {
      const { agoMs = 1000, isGeobooth = true } = planOf(index);
      const sent = { packets: 1, errors: 0, resends: 0 };
      const received = { packets: 1, errors: 0, authenticationFailures: 0, invalid: 0 };
      const heard = index === 0 ? null : { agoMs, isGeobooth, sent, received };
      return { address: address.text, role, port, isServer: index === 0, heard };
    }),
  };
  const members = config.members.map(({ address, role }, index): HeardReport => {
    const { report, latest } = planOf(index);
    const clock = index === 0 ? null : { aheadMs: 1, withinMs: 2, driftPpm: 0 };
    return {
      address: address.text,
      role,
      problem: null,
      clock,
      ...(report === null ? { report: null, agoMs: null } : { report: reportOf(index), agoMs: 0 }),
      ...latest,
    };
  });
  return { config, ring, reports: { server: holder, takenEpochMs: NOW, members } };
}

/** A ring whose second site reports this about its use of the witness. */
export const witnessUse = (use: Partial<WitnessReport>): KnowledgePlan => {
  const times = { readEpochMs: 1, writtenEpochMs: 1, probedEpochMs: 1, expiresEpochMs: null };
  const sound = { address: '100::13', serial: 1, ...times, trouble: null };
  const members = {
    1: { report: { witnesses: [sound] } },
    2: { report: { witnesses: [{ ...sound, ...use }] } },
  };
  return { hasWitness: true, members };
};
