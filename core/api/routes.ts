/**
 * The table of all HTTP requests that a daemon answers. The server registers its routes from it, checks
 * rights and bodies by it, and openapi.json is generated from it.
 */
import type { TSchema } from 'typebox';
import {
  ChangeRequest,
  ConfigDocument,
  ConfigPush,
  ConfigPushed,
  ConfigReload,
  ConfigReloaded,
  ConfigRevert,
  EventsQuery,
  FingerprintDocument,
  HistoryDocument,
  HistoryQuery,
  KeyDocument,
  LiveDocument,
  OperationDocument,
  OperationName,
  ProblemDocument,
  TicketName,
  TokenName,
} from './documents.ts';
import { ChangeRecord, ChangeRecorded } from './change-record.ts';
import { joinRoutes } from './join-routes.ts';
import { PostgresOffer } from './postgres-offer.ts';
import { clusterRoutes } from './cluster-routes.ts';
import {
  HeldDocument,
  StandbyDocument,
  UpDocument,
  ReadyDocument,
  RingDocument,
  TicketDocument,
  TicketListDocument,
} from '../ring/report/ring-documents.ts';
import { Explanation, Readiness } from '../ring/view/explanation.ts';
import { ReportsDocument } from '../ring/report/heard-reports.ts';
import { DrillRequest, DrillsDocument } from './drill-documents.ts';
import { MovePlanDocument, MoveQuery, MoveRequest } from './move-documents.ts';
import { pageRoutes } from './page-routes.ts';
import { taskRoutes } from './task-routes.ts';
import {
  CallerDocument,
  DeletionQuery,
  TokenRequest,
  TokenMade,
  TokenListDocument,
} from './token-documents.ts';
import { WitnessSet, WitnessSetting } from './witness-documents.ts';
import type { Need } from './caller-rights.ts';
import { securityRoutes } from './security-routes.ts';

export interface Route {
  readonly method: 'GET' | 'POST' | 'PUT' | 'DELETE';
  /** Words that begin with `:` are parameters; a `/` in a parameter is written `%2F`. */
  readonly url: string;
  readonly need: Need;
  readonly summary: string;
  readonly params?: TSchema;
  readonly query?: TSchema;
  readonly body?: TSchema;
  /** Largest body; default `BODY_BYTES_MAX`. */
  readonly bodyBytesMax?: number;
  /** By status; with any other status the answer is a problem. */
  readonly answers: Readonly<Record<number, TSchema>>;
}

/** Far more than a change of a ticket needs. */
export const BODY_BYTES_MAX = 4096;
/** More than `CONFIG_BYTES_MAX`, because text grows when it is written as JSON. */
const CONFIG_BODY_BYTES_MAX = 1 << 20;

export const routes = {
  live: {
    method: 'GET',
    url: '/livez',
    need: 'none',
    summary: 'Check that the daemon runs',
    answers: { 200: LiveDocument },
  },
  ready: {
    method: 'GET',
    url: '/readyz',
    need: 'none',
    summary: 'Check that this member votes: 503 while it abstains or cannot write its journal',
    answers: { 200: ReadyDocument, 503: ReadyDocument },
  },
  heldHere: {
    method: 'GET',
    url: '/tickets/:ticket/held-here',
    need: 'none',
    summary: 'For load balancers: 200 if this site holds the ticket, else 503',
    params: TicketName,
    answers: { 200: HeldDocument, 503: HeldDocument },
  },
  upHere: {
    method: 'GET',
    url: '/tickets/:ticket/up-here',
    need: 'none',
    summary:
      'For load balancers: 200 if this site holds the ticket and its resources run, else 503',
    params: TicketName,
    answers: { 200: UpDocument, 503: UpDocument },
  },
  standbyHere: {
    method: 'GET',
    url: '/tickets/:ticket/standby-here',
    need: 'none',
    summary:
      'For load balancers: 200 if this site has a current standby that serves reads, else 503',
    params: TicketName,
    answers: { 200: StandbyDocument, 503: StandbyDocument },
  },
  postgresOffer: {
    method: 'GET',
    url: '/tickets/:ticket/postgres',
    need: 'data',
    summary:
      'What a standby needs to follow the PostgreSQL server of the ticket, with the password',
    params: TicketName,
    answers: { 200: PostgresOffer },
  },
  openapi: {
    method: 'GET',
    url: '/openapi.json',
    need: 'none',
    summary: 'This document',
    answers: {},
  },
  ring: {
    method: 'GET',
    url: '/ring',
    need: 'read',
    summary: 'The whole ring as this member knows it',
    answers: { 200: RingDocument },
  },
  reports: {
    method: 'GET',
    url: '/reports',
    need: 'read',
    summary: 'The latest report of each member, with its age, or why there is none',
    answers: { 200: ReportsDocument },
  },
  readiness: {
    method: 'GET',
    url: '/readiness',
    need: 'read',
    summary:
      'How many members the ring can still lose, how members differ, and which site could take over which ticket',
    answers: { 200: Readiness },
  },
  metrics: {
    method: 'GET',
    url: '/metrics',
    need: 'read',
    summary: 'Metrics of this member, in the text format of Prometheus',
    answers: {},
  },
  tickets: {
    method: 'GET',
    url: '/tickets',
    need: 'read',
    summary: 'All tickets as this member knows them',
    answers: { 200: TicketListDocument },
  },
  ticket: {
    method: 'GET',
    url: '/tickets/:ticket',
    need: 'read',
    summary: 'One ticket as this member knows it',
    params: TicketName,
    answers: { 200: TicketDocument },
  },
  explain: {
    method: 'GET',
    url: '/tickets/:ticket/explain',
    need: 'read',
    summary:
      'Why a site holds the ticket or none does, what would prevent a failover, and what to do next',
    params: TicketName,
    answers: { 200: Explanation },
  },
  grant: {
    method: 'POST',
    url: '/tickets/:ticket/grant',
    need: 'operate',
    summary:
      'Grant the ticket to a site; requests with the same Idempotency-Key are carried out once',
    params: TicketName,
    body: ChangeRequest,
    answers: { 200: OperationDocument, 202: OperationDocument, 409: OperationDocument },
  },
  revoke: {
    method: 'POST',
    url: '/tickets/:ticket/revoke',
    need: 'operate',
    summary: 'Revoke the ticket; requests with the same Idempotency-Key are carried out once',
    params: TicketName,
    body: ChangeRequest,
    answers: { 200: OperationDocument, 202: OperationDocument, 409: OperationDocument },
  },
  move: {
    method: 'POST',
    url: '/tickets/:ticket/move',
    need: 'operate',
    summary: 'Move the ticket to another site; if that fails, it returns',
    params: TicketName,
    body: MoveRequest,
    answers: { 200: OperationDocument, 202: OperationDocument, 409: OperationDocument },
  },
  movePlan: {
    method: 'GET',
    url: '/tickets/:ticket/move',
    need: 'read',
    summary: 'What a move would do at both sites, without moving the ticket',
    params: TicketName,
    query: MoveQuery,
    answers: { 200: MovePlanDocument },
  },
  drill: {
    method: 'POST',
    url: '/tickets/:ticket/drill',
    need: 'operate',
    summary: 'Rehearse a failover: move the ticket to another site, and back after a while',
    params: TicketName,
    body: DrillRequest,
    answers: { 200: OperationDocument, 202: OperationDocument, 409: OperationDocument },
  },
  drills: {
    method: 'GET',
    url: '/drills',
    need: 'read',
    summary: 'The drills of this member, and when the next ones are due',
    answers: { 200: DrillsDocument },
  },
  operation: {
    method: 'GET',
    url: '/operations/:id',
    need: 'read',
    summary: 'State and outcome of a grant, revoke, move or drill',
    params: OperationName,
    answers: { 200: OperationDocument },
  },
  cancel: {
    method: 'DELETE',
    url: '/operations/:id',
    need: 'operate',
    summary: 'Cancel a move or a drill: the ticket returns to its former site',
    params: OperationName,
    answers: { 200: OperationDocument },
  },
  events: {
    method: 'GET',
    url: '/events',
    need: 'read',
    summary: 'Server-sent events; with Last-Event-ID, the kept events after that ID come first',
    query: EventsQuery,
    answers: {},
  },
  history: {
    method: 'GET',
    url: '/history',
    need: 'read',
    summary: 'Who held which ticket, since when and why, as recorded by this member',
    query: HistoryQuery,
    answers: { 200: HistoryDocument },
  },
  recordChange: {
    method: 'POST',
    url: '/history/changes',
    need: 'administer',
    summary: 'Record that a command which changes the ring has begun or ended',
    body: ChangeRecord,
    bodyBytesMax: CONFIG_BODY_BYTES_MAX,
    answers: { 200: ChangeRecorded },
  },
  config: {
    method: 'GET',
    url: '/config',
    need: 'read',
    summary: 'booth.conf of this member, without the key',
    answers: { 200: ConfigDocument },
  },
  fingerprint: {
    method: 'GET',
    url: '/config/fingerprint',
    need: 'read',
    summary: 'SHA-256 of booth.conf on disk, and of the active configuration',
    answers: { 200: FingerprintDocument },
  },
  key: {
    method: 'GET',
    url: '/config/key',
    need: 'key',
    summary: 'The key that booth.conf names, if it is in the same folder',
    answers: { 200: KeyDocument },
  },
  pushConfig: {
    method: 'PUT',
    url: '/config',
    need: 'administer',
    summary: 'Replace booth.conf if it is valid; a reload activates it',
    body: ConfigPush,
    bodyBytesMax: CONFIG_BODY_BYTES_MAX,
    answers: { 200: ConfigPushed },
  },
  setWitness: {
    method: 'PUT',
    url: '/config/witness',
    need: 'administer',
    summary: 'Store the settings of a witness if they lead to its object, or remove them',
    body: WitnessSetting,
    bodyBytesMax: 32 << 10,
    answers: { 200: WitnessSet },
  },
  reloadConfig: {
    method: 'POST',
    url: '/config/reload',
    need: 'administer',
    summary: 'Activate booth.conf, the local settings and the key together, without a restart',
    body: ConfigReload,
    bodyBytesMax: CONFIG_BODY_BYTES_MAX,
    answers: { 200: ConfigReloaded },
  },
  revertConfig: {
    method: 'POST',
    url: '/config/revert',
    need: 'administer',
    summary: 'Revert the last reload, in the files and in the daemon',
    body: ConfigRevert,
    answers: { 200: ConfigReloaded },
  },
  confirmConfig: {
    method: 'POST',
    url: '/config/confirm',
    need: 'administer',
    summary: 'Confirm a reload with revertAfterMs, so that it is not reverted',
    body: ConfigRevert,
    answers: { 200: FingerprintDocument },
  },
  ...clusterRoutes,
  caller: {
    method: 'GET',
    url: '/caller',
    need: 'known',
    summary: 'User and rights of the token',
    answers: { 200: CallerDocument },
  },
  tokens: {
    method: 'GET',
    url: '/tokens',
    need: 'local',
    summary: 'All tokens, without their secrets',
    answers: { 200: TokenListDocument },
  },
  makeToken: {
    method: 'POST',
    url: '/tokens',
    need: 'local',
    summary: 'Create a token; only this answer shows it',
    body: TokenRequest,
    answers: { 201: TokenMade },
  },
  deleteToken: {
    method: 'DELETE',
    url: '/tokens/:id',
    need: 'local',
    summary: 'Delete a token, which is invalid at once',
    params: TokenName,
    query: DeletionQuery,
    answers: { 200: TokenListDocument },
  },
  ...pageRoutes,
  ...joinRoutes,
  ...taskRoutes,
  ...securityRoutes,
} as const satisfies Record<string, Route>;

/** Answers to any request that fails. */
export const problemAnswers = { '4xx': ProblemDocument, '5xx': ProblemDocument } as const;
