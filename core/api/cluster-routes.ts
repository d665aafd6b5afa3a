/** The requests with which `geo` reads and changes the cluster that the daemon of an embedded site runs. */
import * as Type from 'typebox';
import { FindingDocument, TicketName } from './documents.ts';
import { orNull } from '../ring/report/or-null.ts';

const closed = { additionalProperties: false };
const ids = Type.Array(Type.String());

const Drain = Type.Object({
  ticket: Type.String(),
  lostEpochMs: Type.Number(),
  tookMs: orNull(
    Type.Number({ description: 'until its last resource had stopped; null: not yet' }),
  ),
  waitingFor: Type.Array(
    Type.Object({ resource: Type.String(), reason: Type.String(), isBlocked: Type.Boolean() }),
  ),
});

const Fencing = Type.Object({
  reason: Type.String(),
  sinceEpochMs: Type.Number(),
  phase: Type.Enum(['stopping', 'fencing', 'fenced', 'failed']),
  detail: Type.String(),
});

const Report = Type.Object({
  drains: Type.Array(Drain, { description: 'the latest loss of each ticket' }),
  fencing: orNull(Fencing),
});

const ClusterDocument = Type.Object(
  {
    document: Type.String({ description: 'the active CIB, as XML, with running operations' }),
    report: Report,
  },
  { title: 'Cluster' },
);

const ClusterResources = Type.Object(
  {
    resources: Type.Array(
      Type.Object({
        id: Type.String(),
        agent: Type.String(),
        group: orNull(Type.String()),
        tickets: ids,
        state: Type.Enum(['started', 'promoted', 'stopped', 'failed', 'pending', 'unknown']),
        node: orNull(Type.String()),
        nodes: ids,
        reason: Type.String(),
        instances: Type.Array(
          Type.Object({
            id: Type.String(),
            state: Type.String(),
            node: orNull(Type.String()),
            flags: ids,
          }),
        ),
      }),
    ),
    longestStops: Type.Record(Type.String(), Type.Number(), {
      description: 'by ticket: how long its resources may need at most to stop, in ms',
    }),
    report: Report,
  },
  { title: 'ClusterResources' },
);

const ClusterActions = Type.Object(
  { steps: Type.Array(Type.String(), { description: 'such as `start web`; empty: it is idle' }) },
  { title: 'ClusterActions' },
);

const ClusterEdit = Type.Object(
  {
    base: Type.String({ description: '`admin_epoch.epoch` of the CIB that was edited' }),
    document: Type.String({ description: 'the whole CIB; its status section is ignored' }),
    stopped: Type.Optional(
      Type.Array(Type.String(), { description: 'refuse the change if one of these may run' }),
    ),
  },
  { ...closed, title: 'ClusterEdit' },
);

const ClusterCleanup = Type.Object({ resources: ids }, { ...closed, title: 'ClusterCleanup' });

const ClusterTicketChange = Type.Object(
  { action: Type.Enum(['standby', 'unstandby', 'forget']) },
  { ...closed, title: 'ClusterTicketChange' },
);

const ClusterChanged = Type.Object(
  { problems: Type.Array(FindingDocument, { description: 'warnings' }) },
  { title: 'ClusterChanged' },
);

/** Enough for a CIB of the largest size, written as JSON. */
const CIB_BODY_BYTES_MAX = 64 << 20;

/** Rows of the table in `routes.ts`. */
export const clusterRoutes = {
  cluster: {
    method: 'GET',
    url: '/cluster',
    need: 'local',
    summary: 'The cluster that this daemon runs: its CIB, and how resources of lost tickets stop',
    answers: { 200: ClusterDocument },
  },
  clusterResources: {
    method: 'GET',
    url: '/cluster/resources',
    need: 'local',
    summary: 'The state of the resources of this cluster, and of the stops after a ticket loss',
    answers: { 200: ClusterResources },
  },
  clusterActions: {
    method: 'GET',
    url: '/cluster/actions',
    need: 'local',
    summary: 'What the cluster still has to do; an idle cluster has written its CIB',
    answers: { 200: ClusterActions },
  },
  configureCluster: {
    method: 'PUT',
    url: '/cluster',
    need: 'local',
    summary: 'Activate a configuration, unless the CIB has changed since it was read',
    body: ClusterEdit,
    bodyBytesMax: CIB_BODY_BYTES_MAX,
    answers: { 200: ClusterChanged },
  },
  cleanUpCluster: {
    method: 'POST',
    url: '/cluster/cleanup',
    need: 'local',
    summary: 'Clear the failures of resources, and check their state again',
    body: ClusterCleanup,
    bodyBytesMax: CIB_BODY_BYTES_MAX,
    answers: { 200: ClusterChanged },
  },
  clusterTicket: {
    method: 'POST',
    url: '/cluster/tickets/:ticket',
    need: 'local',
    summary: 'Begin or end the standby of a ticket at this site, or delete the state of the ticket',
    params: TicketName,
    body: ClusterTicketChange,
    answers: { 200: ClusterChanged },
  },
} as const;
