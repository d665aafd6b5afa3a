/**
 * The report that a geobooth member gives of itself. Members request it from each other over port 9929, with
 * the authentication of every request there. A booth daemon has no report and is never asked for one. A report
 * holds no secrets.
 */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { KeeperSummary } from '../member/keeper-report.ts';
import { appliedFields } from './applied-file.ts';
import { copiesField } from './copy-report.ts';
import type { Definition } from './definitions.ts';
import { leaseFields, flushField } from './lease-report.ts';
import { withoutQuorumField } from './leaseless-report.ts';
import { MembersChange } from './members-change.ts';
import type { Problem } from '../../base/problem.ts';
import type { Trouble } from './named-state.ts';
import { orNull } from './or-null.ts';
import { LongerRun, PastOutage } from './outage.ts';
import { UnderTicket, untiedField, type UntiedRun } from './resource-report.ts';
import { RingSettings } from './ring-settings.ts';
import { StartWait } from './start-wait.ts';
import { WitnessReport } from './witness-report.ts';
import { Contact } from './contact.ts';

const text = Type.String({ maxLength: 1000 });

export const buildCommit = Type.Optional(
  Type.String({
    maxLength: 64,
    description: 'commit of the build, with -dirty if it had uncommitted changes; absent: unknown',
  }),
);

/** A longer booth.conf is not part of the report. */
export const CONFIG_TEXT_MAX = 8000;

/** A reason why a site cannot take a ticket or run its resources. */
const ReportedObstacle = Type.Object({
  code: Type.String({ maxLength: 64, description: 'stable, for programs' }),
  message: text,
  next: Type.Optional(
    Type.String({ maxLength: 1000, description: 'the command to run at that site' }),
  ),
  member: Type.Optional(
    Type.String({
      maxLength: 64,
      description: 'the member that it concerns; absent: the member that reports',
    }),
  ),
});
export type ReportedObstacle = Static<typeof ReportedObstacle>;

/** A problem that this member reports. It has no severity, because the receiver derives that from the code. */
export type Obstacle = Pick<
  Problem<Problem['code'] | Trouble>,
  'code' | 'message' | 'next' | 'member'
>;

/** Standby of a ticket, from sites where the ring can switch it on and off; absent: it cannot. */
const Standby = Type.Object({
  isOn: Type.Boolean(),
  running: Type.Array(Type.Object({ resource: text, reason: text }), {
    maxItems: 1000,
    description: 'resources that standby stops and that may still run, the last started first',
  }),
  harsh: Type.Array(text, {
    maxItems: 1000,
    description:
      'resources whose loss-policy fences the host or leaves them running when the ticket is lost',
  }),
});

export const SiteTicketReport = Type.Object({
  ticket: Type.String({ maxLength: 63 }),
  isHeldHere: Type.Boolean(),
  manualTerm: Type.Optional(
    Type.Integer({ description: 'of a manual ticket that this site holds: the term of its grant' }),
  ),
  handsOver: Type.Optional(
    Type.Boolean({
      description: 'true: a move from this site becomes a failover if its grant does not follow',
    }),
  ),
  passesOn: Type.Optional(
    Type.Boolean({
      description: 'true: the site can pass the ticket on, or take it, in one step of a move',
    }),
  ),
  declaresStops: Type.Optional(
    Type.Boolean({
      description:
        'true: this site notifies the ring when its resources have stopped, and acts on such notifications from other sites',
    }),
  ),
  resources: Type.Array(UnderTicket, {
    maxItems: 1000,
    description: 'resources tied to the ticket at this site, in the order of the configuration',
  }),
  waitingFor: Type.Array(Type.Object({ resource: text, reason: text }), {
    maxItems: 1000,
    description: 'resources that may still run although this site does not hold the ticket',
  }),
  longestStopMs: Type.Optional(
    Type.Number({ description: 'how long the stops may take, while `waitingFor` is not empty' }),
  ),
  obstacles: Type.Array(ReportedObstacle, {
    maxItems: 100,
    description: 'why this site cannot take the ticket or run its resources; empty: it is ready',
  }),
  warnings: Type.Optional(
    Type.Array(ReportedObstacle, {
      maxItems: 100,
      description: 'what may go wrong at this site although it can take the ticket',
    }),
  ),
  unaskedHandler: Type.Optional(
    Type.String({
      maxLength: 1000,
      description: 'a before-acquire-handler that runs only when the ticket is needed',
    }),
  ),
  standby: Type.Optional(Standby),
  alsoStops: Type.Optional(
    Type.Array(Type.String({ maxLength: 1000 }), {
      description: 'other tickets of this site whose resources would stop with those of this one',
    }),
  ),
  copies: copiesField,
  ...leaseFields,
  ...appliedFields,
  keeper: Type.Optional(KeeperSummary),
  withoutQuorum: withoutQuorumField,
  cannotStop: Type.Optional(
    Type.String({
      maxLength: 1000,
      description: 'why the loss of the ticket would leave its resources running',
    }),
  ),
  startWait: Type.Optional(StartWait),
  release: Type.Optional(
    Type.Object(
      {
        why: text,
        epochMs: Type.Number(),
        renewedEpochMs: Type.Optional(
          Type.Number({ description: 'if its lease ran out: when it had last been renewed' }),
        ),
      },
      { description: 'why this site last stopped the service without a request' },
    ),
  ),
  standsWithinMs: Type.Optional(
    Type.Number({
      description: 'if the holder died now: how long until this site asks for votes at the latest',
    }),
  ),
});
export type SiteTicketReport = Static<typeof SiteTicketReport>;

/** Whether the site's cluster did not answer, so that resources may run although none are reported. */
export const isUnseen = ({ resources, obstacles }: SiteTicketReport): boolean =>
  resources.length === 0 && obstacles.some(isAboutUnseen);

export const isAboutUnseen = ({ code }: ReportedObstacle): boolean =>
  code === 'cluster-unseen' || code === 'cluster-slow';

const MoveUnderWay = Type.Object({
  ticket: Type.String({ maxLength: 63 }),
  from: text,
  to: text,
  user: text,
  doing: Type.String({ maxLength: 1000, description: 'the current step, for people' }),
});
export type MoveUnderWay = Static<typeof MoveUnderWay>;

/** Each entry names one resource on one node of a Pacemaker cluster. */
export interface ResourcePlaces {
  /** It does there what the loss of the ticket has to end. */
  readonly active: readonly string[];
  /** It has no valid record there, or is deleted and still runs there. */
  readonly uncertain: readonly string[];
}

/** The part of the report that comes from the site's cluster. */
export type ClusterTicketReport = Pick<
  SiteTicketReport,
  | 'resources'
  | 'waitingFor'
  | 'obstacles'
  | 'standby'
  | 'warnings'
  | 'alsoStops'
  | 'keeper'
  | keyof typeof appliedFields
> & {
  /** By resource. */
  readonly definitions?: Readonly<Record<string, Definition>>;
  /** What the cluster's configuration allows the stops of all resources; absent: unknown. */
  readonly longestStopMs?: number;
  /** Why the loss of the ticket would leave resources running; absent: it would stop them. */
  readonly cannotStop?: string;
  readonly hasFencing?: boolean;
  /** All nodes are in standby. */
  readonly isIdle?: boolean;
  /** An operator has put the whole site into standby. */
  readonly isSiteInStandby?: boolean;
  /** Why the data does not reach this site while another one holds the ticket. */
  readonly unreplicated?: string;
  /** `cluster-name`; null: it is not set; absent: unknown. */
  readonly clusterName?: string | null;
  readonly places?: ResourcePlaces;
  /** Of the whole site, so only the report on the first ticket has it. */
  readonly untied?: readonly UntiedRun[];
};

/** What a report says about the contact with another member. */
export const contactIn = (
  report: MemberReport | null,
  address: string,
): MemberReport['heard'][number] | undefined =>
  report?.heard.find((one) => one.address === address);

export const Capacity = orNull(
  Type.Integer({
    description: 'how many tickets this site can hold; null: not measured',
  }),
);

const PartInTakeover = Type.Object({
  wouldVote: Type.Boolean(),
  staysOut: Type.Optional(
    Type.Boolean({ description: 'true: this site would not stand for election after a loss' }),
  ),
  holder: Type.Optional(
    Type.Object(
      { address: text, term: Type.Integer(), leftMs: Type.Number() },
      { description: 'the site whose lease this member supports' },
    ),
  ),
  waitMs: orNull(
    Type.Number({
      description:
        'how long its promise, and what it knows of stops, would delay the start; null: for ever',
    }),
  ),
  stopping: Type.Optional(
    Type.Array(Type.String(), { description: 'other sites that still stop the service' }),
  ),
});
export type PartInTakeover = Static<typeof PartInTakeover>;

export const memberName = Type.Optional(Type.String({ maxLength: 63, description: 'for people' }));
export const clusterKind = orNull(Type.Enum(['embedded', 'pacemaker', 'none']));

export const MemberReport = Type.Object(
  {
    address: text,
    name: memberName,
    ring: Type.Optional(
      Type.String({ maxLength: 64, description: 'id of the ring, as this member remembers it' }),
    ),
    role: Type.Enum(['site', 'arbitrator']),
    version: text,
    commit: buildCommit,
    protocol: Type.String({
      maxLength: 16,
      description: "version of booth's protocol, for instance 1.3",
    }),
    takenEpochMs: Type.Number(),
    upMs: Type.Optional(
      Type.Number({
        description: 'reading of the clock that leases are measured with, which never steps',
      }),
    ),
    acceptsFromEpochMs: Type.Optional(
      Type.Number({
        description:
          'it takes a request for a change with an earlier time for a replay; absent: the ring has no key',
      }),
    ),
    isJournalUsable: Type.Boolean(),
    flushMs: flushField,
    journalFailure: Type.Optional(
      Type.String({
        maxLength: 1000,
        description: 'why the journal is not usable, and what to do',
      }),
    ),
    config: Type.Object({
      running: Type.String({
        maxLength: 80,
        description: 'SHA-256 of the booth.conf that the daemon uses',
      }),
      file: orNull(
        Type.String({
          maxLength: 80,
          description: 'SHA-256 of the file on disk; null: unreadable',
        }),
      ),
      revision: Type.Optional(
        Type.Number({ description: 'number of this version: a newer booth.conf has a higher one' }),
      ),
      isCopiedByHand: Type.Optional(
        Type.Boolean({ description: 'true: root trusts no host, so it cannot sync or pull' }),
      ),
      text: Type.Optional(
        Type.String({
          maxLength: CONFIG_TEXT_MAX,
          description: 'the booth.conf that the daemon uses, if it is not too long',
        }),
      ),
    }),
    keyFingerprint: orNull(
      Type.String({
        maxLength: 64,
        description: 'distinguishes keys without revealing them; null: no key',
      }),
    ),
    heard: Type.Array(Contact, {
      maxItems: 16,
      description: 'the other members, and when this one last received a packet from them',
    }),
    cluster: clusterKind,
    takeovers: Type.Optional(
      Type.Record(Type.String(), PartInTakeover, {
        description: 'by automatic ticket: what this member would do if the holder died now',
      }),
    ),
    movesOnFailure: Type.Optional(
      Type.Boolean({
        description: 'true: move-on-failure is on, also for sites that do not set it',
      }),
    ),
    ringSettings: Type.Optional(RingSettings),
    lastResort: Type.Optional(
      Type.Enum(['watchdog', 'fencing', 'none'], {
        description: 'what ends a resource of this site that does not stop',
      }),
    ),
    outages: Type.Optional(
      Type.Record(Type.String(), PastOutage, {
        description:
          'by ticket: the last time that its service was down, for members that have missed it',
      }),
    ),
    longerRuns: Type.Optional(Type.Record(Type.String(), LongerRun, { description: 'by ticket' })),
    announcesChanges: Type.Optional(
      Type.Boolean({
        description: 'true: it notifies the other members of every change of its resources',
      }),
    ),
    answersProbes: Type.Optional(
      Type.Boolean({
        description: 'true: it answers probes over UDP, as releases since 0.10.0 do',
      }),
    ),
    renewsFromMemory: Type.Optional(
      Type.Boolean({
        description: 'true: its renewals of short leases wait for no disk, as since release 0.12.0',
      }),
    ),
    knowsSkippedSites: Type.Optional(
      Type.Boolean({ description: 'true: after missing a run, it lets other sites go first' }),
    ),
    capacity: Type.Optional(Capacity),
    shortcomings: Type.Optional(
      Type.Array(ReportedObstacle, {
        maxItems: 100,
        description: 'protection or tools that the site lacks; it can take tickets nevertheless',
      }),
    ),
    tickets: Type.Array(SiteTicketReport, {
      description:
        'one report for each ticket of a site; an arbitrator reports only tickets for which it does not vote',
    }),
    untied: untiedField,
    membersChange: Type.Optional(MembersChange),
    witnesses: Type.Optional(Type.Array(WitnessReport, { maxItems: 16 })),
    moves: Type.Optional(
      Type.Array(MoveUnderWay, { maxItems: 64, description: 'moves that this member is running' }),
    ),
  },
  { title: 'MemberReport' },
);
export type MemberReport = Static<typeof MemberReport>;

const reportsByTicket = new WeakMap<MemberReport, ReadonlyMap<string, SiteTicketReport>>();

/** What a member reports of a ticket. It is asked for each of hundreds of tickets, so the list is not searched each time. */
export function ticketIn(
  report: MemberReport | null | undefined,
  ticket: string,
): SiteTicketReport | undefined {
  if (report === null || report === undefined) return undefined;
  const known =
    reportsByTicket.get(report) ?? new Map(report.tickets.map((one) => [one.ticket, one]));
  reportsByTicket.set(report, known);
  return known.get(ticket);
}
