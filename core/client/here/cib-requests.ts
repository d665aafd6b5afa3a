/**
 * Sends requests of `geo` to the daemon of an embedded cluster, because only the daemon may change the CIB while it runs.
 * The answers are read by hand, as most commands need one at once, and the schemas of the HTTP interface take time to load.
 */
import { existsSync } from 'node:fs';
import {
  problem,
  type Problem,
  err,
  ok,
  type Result,
  warning,
  receivedCode,
  causedBy,
} from '../../base/problem.ts';
import type { ClusterReport } from '../../cluster/cib/cluster-report.ts';
import type { ShownResource } from '../../cluster/scheduler/shown-resources.ts';
import { errnoCode, errnoText } from '../../host/errno.ts';
import { type Answered, askLocal, type Exchange } from '../ask-local.ts';
import { localSocketIn } from './member-and-key.ts';
import { reportIn } from './status-files.ts';
import { parseJsonObject, isRecord } from '../../base/json.ts';

export type CibRequest =
  /** Make this configuration active, if the CIB still has the version `base`. */
  | {
      readonly kind: 'configure';
      /** `admin_epoch.epoch` of the CIB that was edited. */
      readonly base: string;
      /** The whole CIB; its status section is ignored. */
      readonly document: string;
      /** The change counts as outdated if one of these resources may run. */
      readonly stopped?: readonly string[];
    }
  /** Delete the failures of these primitives and check their state again. */
  | { readonly kind: 'cleanup'; readonly resources: readonly string[] }
  /** List the actions that the cluster still has to do. */
  | { readonly kind: 'pending' }
  /** Tell how all resources are. */
  | { readonly kind: 'look' }
  /** Return the active CIB, even if it could not be written to disk. */
  | { readonly kind: 'show' }
  /** Put a ticket into standby, end its standby, or delete its state. */
  | { readonly kind: 'ticket'; readonly ticket: string; readonly action: TicketAction };

export type TicketAction = 'standby' | 'unstandby' | 'forget';

export type CibAnswer =
  /** The change is active, and on disk. */
  | { readonly kind: 'done'; readonly problems: readonly Problem[] }
  /** Nothing has changed. */
  | { readonly kind: 'refused'; readonly problems: readonly Problem[] }
  /** Actions under way or waiting, such as `start web`; empty: the cluster is idle. */
  | { readonly kind: 'pending'; readonly steps: readonly string[] }
  | ({ readonly kind: 'shown' } & ShownCib)
  | ({ readonly kind: 'seen' } & SeenCluster);

/** The resources of the cluster that runs, and what its CIB does not contain. */
export interface SeenCluster {
  readonly resources: readonly ShownResource[];
  /** By ticket: how long its resources may need at most to stop. */
  readonly longestStops: Readonly<Record<string, number>>;
  readonly report: ClusterReport;
}

/** The active CIB, with running operations, and what it does not contain. */
export interface ShownCib {
  readonly document: string;
  readonly report: ClusterReport;
}

/** The CIB has changed since it was read: read and edit it again. */
export const OUTDATED = 'cib-outdated';

/** Resources of the ticket still run: try again later. */
export const TICKET_BUSY = 'ticket-busy';

/** Long enough for a slow disk; after this time the daemon counts as hanging. */
const PATIENCE_MS = 30_000;
/** Enough for a CIB of the largest size, encoded as JSON. */
const ANSWER_BYTES_MAX = 64 << 20;

/** Resolves with the daemon's answer; null: no daemon runs a cluster with this state directory. */
export async function askCib(
  stateDir: string,
  request: CibRequest,
  timeoutMs = PATIENCE_MS,
): Promise<Result<CibAnswer | null, Problem>> {
  const path = localSocketIn(stateDir);
  if (!existsSync(path)) return ok(null);
  const next = ['look', 'show', 'pending'].includes(request.kind)
    ? '; try again'
    : '. The change may have been made: check the CIB before you repeat the command';
  const failed = (reason: string): Result<never, Problem> =>
    err(problem('cib-no-answer', `no answer from the daemon: ${reason}${next}`, { file: path }));
  const question = { ...exchangeFor(request), timeoutMs };
  const answered = await askLocal(path, question, ANSWER_BYTES_MAX);
  if (answered.ok) return readAnswer(request, answered.value) ?? failed(causeOf(answered.value));
  if (answered.error.kind === 'stopped') return err(answered.error.found);
  const { thrown } = answered.error;
  const isNobody = ['ENOENT', 'ECONNREFUSED'].includes(errnoCode(thrown));
  return isNobody ? ok(null) : failed(errnoText(thrown));
}

const causeOf = ({ status }: Answered): string =>
  status === 408
    ? 'it has not read the request in time, so this host may be overloaded'
    : `its reply with HTTP status ${String(status)} is not understood, so its release may differ`;

function exchangeFor(request: CibRequest): Omit<Exchange, 'timeoutMs'> {
  const read = { method: 'GET', headers: {}, body: null } as const;
  const headers = { 'content-type': 'application/json' };
  switch (request.kind) {
    case 'look':
      return { ...read, path: '/cluster/resources' };
    case 'show':
      return { ...read, path: '/cluster' };
    case 'pending':
      return { ...read, path: '/cluster/actions' };
    case 'configure':
      return { method: 'PUT', path: '/cluster', headers, body: textOf(request) };
    case 'cleanup':
      return { method: 'POST', path: '/cluster/cleanup', headers, body: textOf(request) };
    case 'ticket': {
      const { ticket, action } = request;
      const path = `/cluster/tickets/${encodeURIComponent(ticket)}`;
      return { method: 'POST', path, headers, body: JSON.stringify({ action }) };
    }
  }
}

const textOf = (request: CibRequest): string => JSON.stringify({ ...request, kind: undefined });

/** Codes of a server that runs no cluster: an arbitrator, or `geo host serve`. */
const noCluster: readonly unknown[] = ['cluster-not-running', 'ring-not-running'];

/** undefined: the answer is not understood. */
function readAnswer(
  { kind }: CibRequest,
  { status, text }: Answered,
): Result<CibAnswer | null, never> | undefined {
  const answer = parseJsonObject(text);
  if (status === 200) {
    const read = readDocument(kind, answer);
    return read === undefined ? read : ok(read);
  }
  const { code, message, findings } = answer;
  if (noCluster.includes(code)) return ok(null);
  if (code === 'api-unknown') return ok({ kind: 'refused', problems: [olderDaemon] });
  if (typeof code !== 'string' || typeof message !== 'string') return undefined;
  const found = Array.isArray(findings)
    ? findings.filter(isProblem)
    : [problem(receivedCode(code), message)];
  return ok({ kind: 'refused', problems: found });
}

type Parsed = Readonly<Record<string, unknown>>;

function readDocument(
  kind: CibRequest['kind'],
  { problems, steps, document, report, resources, longestStops }: Parsed,
): CibAnswer | undefined {
  switch (kind) {
    case 'look':
      if (!Array.isArray(resources) || !resources.every(isResource)) return undefined;
      if (!isRecord(longestStops) || !hasNumbers(longestStops)) return undefined;
      return { kind: 'seen', resources, longestStops, report: reportIn(report) };
    case 'show':
      if (typeof document !== 'string') return undefined;
      return { kind: 'shown', document, report: reportIn(report) };
    case 'pending':
      return Array.isArray(steps) ? { kind, steps: steps.map(String) } : undefined;
    case 'configure':
    case 'cleanup':
    case 'ticket':
      if (!Array.isArray(problems)) return undefined;
      return { kind: 'done', problems: problems.filter(isProblem) };
  }
}

const olderDaemon = problem(
  'cib-request',
  'the daemon runs an older release than geo; restart it: geo booth restart',
);

const isProblem = (value: unknown): value is Problem =>
  isRecord(value) && 'code' in value && 'message' in value && 'severity' in value;

const isResource = (value: unknown): value is ShownResource =>
  isRecord(value) &&
  ['id', 'agent', 'state', 'reason'].every((name) => typeof value[name] === 'string') &&
  ['tickets', 'nodes', 'instances'].every((name) => Array.isArray(value[name]));

const hasNumbers = (
  values: Readonly<Record<string, unknown>>,
): values is Readonly<Record<string, number>> =>
  Object.values(values).every((value) => typeof value === 'number');

/** After this time the file is shown instead. */
const SHOW_MS = 5000;

/** What a daemon tells of its cluster. */
export interface Told<T> {
  /** null: no daemon runs here, or it cannot tell; there is only the file. */
  readonly told: T | null;
  /** Set if a daemon runs but does not answer: the file may be out of date. */
  readonly doubts?: readonly Problem[];
}

/** Asks the daemon of the state folder, if one runs, how its resources are. */
export const readRunningCluster = (stateDir: string): Promise<Told<SeenCluster>> =>
  askToShow(stateDir, 'look', (answer) => (answer?.kind === 'seen' ? answer : null));

/** Asks the daemon of the state folder, if one runs: `cib.xml` may be older, as it is not updated while the disk is full. */
export const readRunningCib = (stateDir: string): Promise<Told<ShownCib>> =>
  askToShow(stateDir, 'show', (answer) => (answer?.kind === 'shown' ? answer : null));

/** A daemon of release 0.1.0-first refuses the request. */
async function askToShow<T>(
  stateDir: string,
  kind: 'look' | 'show',
  toldIn: (answer: CibAnswer | null) => T | null,
): Promise<Told<T>> {
  const answer = await askCib(stateDir, { kind }, SHOW_MS);
  if (answer.ok) return { told: toldIn(answer.value) };
  const message = `shown from cib.xml, which may be out of date: ${answer.error.message}`;
  const { cause, where } = answer.error;
  return { told: null, doubts: [causedBy(cause, warning('cib-no-answer', message, where))] };
}
