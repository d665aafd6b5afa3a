/**
 * Opens the HTTP interface of a daemon, its reports and its moves, once the member runs. Reports what cannot
 * be opened and continues without it: the member still votes and renews.
 */
import { hostname } from 'node:os';
import { randomUUID } from 'node:crypto';
import { join, resolve } from 'node:path';
import { problem, type Problem, ok } from '../base/problem.ts';
import { nodeFiles } from '../host/node-files.ts';
import { runBook } from '../ring/history/change-run.ts';
import type { Log } from '../ring/member/ports.ts';
import type { Tally } from '../ring/metrics/tally.ts';
import { reportText } from '../ring/report/own-report.ts';
import { ringChanges } from './grant/grant-and-revoke.ts';
import { historyReader } from './history/read-history.ts';
import type { Moment } from '../ring/member/model.ts';
import { heldDocument } from '../ring/report/ring-snapshot.ts';
import type { Checks } from './http/check-port.ts';
import { standbyDocument, upCheck } from './http/client-checks.ts';
import type { Listening } from './http/listen.ts';
import { askToLeave } from './http/host-claim.ts';
import type { EventFeed } from './http/event-feed.ts';
import type { ApiWorld, Moves } from './http/world.ts';
import { daemonMoves } from './move/daemon-moves.ts';
import { reportedMove } from './move/describe-move.ts';
import type { DaemonReportsOptions } from './reports/daemon-reports.ts';
import { lateReports } from './reports/lazy-reports.ts';
import { liveSettings } from './live-settings.ts';
import { programFolder } from './process/program.ts';
import type { Reloading } from './reload/reload.ts';
import type { ReportQueue } from './reports/report-queue.ts';
import type { RingReports, RingReportsOptions } from './reports/ring-reports.ts';
import { serveHttp, type OwnWorld } from './http/serve-http.ts';
import type { SiteAccess } from '../api/site-access.ts';
import type { Sharing } from './site/share-with-nodes.ts';
import type { DaemonSettings, Seat } from './settings.ts';
import { emptySiteState, runsElsewhere } from '../api/site-state.ts';
import { apiPortOf, freeApiPort, keepApiPort } from '../client/here/api-port.ts';
import { certificateFilesOf } from '../ring/config/model.ts';
import { copiesDocument, type CopiesDocument } from '../ring/member/copies-document.ts';
import type { ReportsDocument } from '../ring/report/heard-reports.ts';
import type { ChangeSettings } from './grant/send-to-site.ts';
import { ringOfDaemon } from './http/missed-removals.ts';
import { formerKey } from '../ring/member/key-rotation.ts';
import { keyFingerprint } from '../ring/wire/authentication.ts';
import { ownSite } from './site/own-site.ts';
import { readFormerKey, removeFormerKey } from './reload/former-key.ts';

export interface ControlPlane {
  readonly close: () => Promise<void>;
}

export interface ControlPlaneOptions extends Omit<
  DaemonReportsOptions,
  'settings' | 'config' | 'moves' | 'local' | 'onKnowledge' | 'runs'
> {
  readonly settings: DaemonSettings;
  /** null: the daemon of this member always runs on this host. */
  readonly seat: Pick<Seat, 'isOwn'> | null;
  readonly reloading: Reloading;
  readonly log: Log;
  readonly events: EventFeed;
  readonly tally: Tally;
  /** Queue for requests of other members for this member's report. */
  readonly reportRequests: ReportQueue;
  readonly onFinding: (found: Problem) => void;
  readonly loadOffers: ApiWorld['loadOffers'];
}

/** Never rejects because something cannot be opened. */
export async function openControlPlane(options: ControlPlaneOptions): Promise<ControlPlane> {
  const { settings, reloading, member, events, clock, log, onFinding } = options;
  const { stateDir, self } = settings;
  let underWay: Moves['underWay'] = () => [];
  let access: SiteAccess | null = null;
  const moving = () => underWay().map((move) => reportedMove(move, clock.epochMs()));
  let onKnowledge: RingReportsOptions['onKnowledge'] = () => undefined;
  let heard: ReportsDocument | null = null;
  let followMembers = (): unknown => undefined;
  const observe: typeof onKnowledge = (knowledge) => {
    heard = knowledge.reports;
    followMembers();
    onKnowledge(knowledge);
  };
  const runs = runBook();
  const reports = openReports(options, { moves: moving, onKnowledge: observe, runs }, () => access);
  const live = liveSettings(settings, member, clock);
  const sharing = await sharingOf(options);
  const share = sharing?.share;
  const started = await daemonMoves({ ...options, stateDir, settings: live, reports, share });
  const { moves, drills } = started;
  ({ underWay } = moves);
  ({ onKnowledge } = started);
  const moment = (): Moment => ({ now: clock.now(), epochMs: clock.epochMs() });
  const upHere = upCheck(member, moment, options.cluster);
  const checks = await openCheckPort(options, upHere, moment);
  const claim = await askToLeave(stateDir);
  const epochMs = (): number => clock.epochMs();
  const server = self.address.text;
  const { apiListen, trustedProxies } = settings.local;
  const place = await httpsPlace(settings, log);
  const credentials = {
    key: () => member.setup.key,
    challenge: randomUUID(),
  };
  const http = { stateDir, server, place, trustedProxies, epochMs, log, onFinding };
  const ring = ringOfDaemon(member, () => heard, {
    ask: reports.ask,
    running: () => reloading.files.fingerprint().running,
  });
  const givenCertificate = certificateFilesOf(settings.local);
  const given = { ...http, sharing, credentials, ring, givenCertificate };
  const served = await serveHttp(given, (own): ApiWorld => {
    followMembers = own.removals.follow;
    const { fingerprint = null } = own.certificate() ?? {};
    const known = { address: apiListen?.address ?? null, challenge: credentials.challenge };
    if (place !== null && fingerprint !== null)
      access = { ...known, port: place.port, fingerprint, node: nodeName() };
    const parts = { moment, upHere, reports: reports.all, moves, drills, runs };
    return { ...own, ...parts, ...ownParts(options, { live, sharing, place }) };
  });
  return {
    close: async () => {
      started.close();
      events.close();
      reports.close();
      await Promise.all([served.close(), sharing?.close(), checks?.close()]);
      claim.release();
    },
  };
}

interface OpenedParts {
  readonly live: ChangeSettings;
  readonly sharing: Sharing | null;
  readonly place: ApiWorld['place'];
}

type OwnParts = Omit<
  ApiWorld,
  keyof OwnWorld | 'moment' | 'upHere' | 'reports' | 'moves' | 'drills' | 'runs'
>;

function ownParts(options: ControlPlaneOptions, { live, sharing, place }: OpenedParts): OwnParts {
  const { settings, reloading, member, events, clock, log } = options;
  const { stateDir, self, local } = settings;
  const copiesOf = (ticket: string): CopiesDocument | null => {
    const slot = member.tickets.get(ticket);
    const moment = { now: clock.now(), epochMs: clock.epochMs() };
    return slot === undefined ? null : copiesDocument(member, slot, moment);
  };
  return {
    member,
    stateDir,
    changes: ringChanges(live, log, () => clock.epochMs(), copiesOf),
    config: reloading.files,
    reloading,
    events,
    tally: options.tally,
    history: historyReader(nodeFiles, stateDir),
    runsElsewhere: () => runsElsewhere(sharing?.state() ?? emptySiteState, hostname()),
    place: place && { ...place, address: local.apiListen?.address ?? self.address.text },
    pageFolder: join(programFolder(), 'page'),
    cluster: options.cluster?.answer,
    site: ownSite(settings, options, sharing),
    loadOffers: options.loadOffers,
    geoOptions: geoOptionsOf(settings),
  };
}

/** To geo, `--state-dir` means an embedded cluster. */
const geoOptionsOf = ({ config, self, stateDir, local }: DaemonSettings): readonly string[] => [
  ...['--config', resolve(config.path), '--self', self.address.text],
  ...(local.cluster === 'embedded' || self.role !== 'site'
    ? ['--state-dir', resolve(stateDir)]
    : []),
];

/** Also answers other members' requests for the report of this one. */
function openReports(
  options: ControlPlaneOptions,
  moves: Pick<DaemonReportsOptions, 'moves' | 'onKnowledge' | 'runs'>,
  access: () => SiteAccess | null,
): RingReports {
  const { reloading, reportRequests, askers, onFinding } = options;
  const reports = lateReports(
    { ...options, config: reloading.files, local: reloading.local, ...moves },
    (thrown) => {
      const message = `this member cannot report its state, so status and explain lack it: ${String(thrown)}`;
      onFinding(problem('reports-not-loaded', message));
    },
  );
  reportRequests.open(async () => {
    const report = await reports.own();
    return (from) => reportText(report, from === null ? [] : askers.from(from), access());
  }, reports.serveKeeper);
  return reports;
}

/** null: `check-listen` is not set, or its port cannot be opened. */
async function openCheckPort(
  { settings: { local, listenAddress }, member, onFinding }: ControlPlaneOptions,
  up: Checks['up'],
  moment: () => Moment,
): Promise<Listening | null> {
  if (local.checkListen === null) return null;
  const { listenForChecks } = await import('./http/check-port.ts');
  const { address, port } = local.checkListen;
  const checks: Checks = {
    up,
    held: (ticket) => heldDocument(member, ticket, moment()),
    standby: (ticket) => standbyDocument(member, ticket, moment()),
  };
  const opened = await listenForChecks({ address: address ?? listenAddress, port }, checks);
  if (!opened.ok) onFinding(opened.error);
  return opened.ok ? opened.value : null;
}

/** Pacemaker passes its name for this node, which may differ from the host name, to the agent that starts the daemon. */
const nodeName = (): string => process.env['OCF_RESKEY_CRM_meta_on_node'] ?? hostname();

/** null: this member has only one host. */
async function sharingOf({
  settings: { stateDir, config },
  seat,
  member,
  note,
  clock,
  onFinding,
}: ControlPlaneOptions): Promise<Sharing | null> {
  if (seat === null) return null;
  const { shareWithNodes } = await import('./site/share-with-nodes.ts');
  const { wasKeyEnded } = await import('./site/merge-files.ts');
  const first = seat.isOwn ? 'restart' : 'takeover';
  const sharing = await shareWithNodes({
    stateDir,
    ring: config.name,
    daemonNode: hostname(),
    key: () => Promise.resolve(ok(member.setup.key)),
    acceptedKeys: () =>
      [member.setup.key, formerKey(member, clock.now())].flatMap((key) =>
        key === null ? [] : keyFingerprint(key),
      ),
    first,
    onFinding,
  });
  // This node remembers the key of its own last run, which a removed member may have.
  const own = first === 'takeover' ? await readFormerKey(stateDir, clock) : null;
  if (own !== null && wasKeyEnded(sharing.state() ?? emptySiteState, keyFingerprint(own.key)))
    await removeFormerKey(stateDir);
  else if (own !== null) note({ kind: 'former-key', former: own });
  return sharing;
}

/** null: HTTPS is off. */
async function httpsPlace(
  { local: { apiListen: setting }, listenAddress, stateDir, config, self }: DaemonSettings,
  log: Log,
): Promise<{ readonly address: string; readonly port: number } | null> {
  if (setting === null) return null;
  const address = setting.address ?? listenAddress;
  const ring = { name: config.name, port: self.port };
  const port = await freeApiPort({ setting, stateDir, address, ring });
  if (port !== apiPortOf(setting, stateDir)) {
    const message = `HTTPS uses port ${String(port)}, because another ring of this host has port ${String(setting.port)}; open that port in the firewall`;
    log.write({ level: 'info', event: 'api-listening', message, fields: { address, port } });
    // Without the file, the next start finds the same port as long as the other ring runs.
    await keepApiPort(stateDir, port).catch(() => undefined);
  }
  return { address, port };
}
