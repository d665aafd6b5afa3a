/** Makes the report of this member about itself. */
import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { commit, version } from '../../base/version.ts';
import { configFingerprint } from '../../client/here/replace-config.ts';
import { ROOTS_HOSTS } from '../../client/known-hosts-path.ts';
import type { Member } from '../../ring/member/model.ts';
import type { Clock, HandlerRun } from '../../ring/member/ports.ts';
import { handlerRun } from '../../ring/member/ticket-effects.ts';
import { isMemberName } from '../../ring/config/member-name.ts';
import type { LocalConfig } from '../../ring/config/model.ts';
import type { ConfigRevision } from '../../ring/config/revision.ts';
import { CONFIG_TEXT_MAX, type MemberReport } from '../../ring/report/member-report.ts';
import { memberReport, type Surroundings } from '../../ring/report/own-report.ts';
import type { HandlerResults } from '../handler/handler-watch.ts';
import type { ConfigFiles, ConfigInForce } from '../http/config-files.ts';
import type { OpenedCluster, DaemonSettings } from '../settings.ts';

export interface OwnReportOptions {
  readonly settings: Pick<DaemonSettings, 'local' | 'configBytes' | 'stateDir'>;
  /** NAME.local.conf as it is in force. */
  readonly local: () => LocalConfig;
  /** Why events do not reach the webhook; null: they do, or there is none. */
  readonly webhookTrouble: () => string | null;
  readonly member: Member;
  readonly clock: Clock;
  readonly cluster: OpenedCluster | null;
  readonly handlerResults: (runs: readonly HandlerRun[]) => HandlerResults;
  readonly config: ConfigFiles;
  /** The moves that this daemon carries out now. */
  readonly moves: () => Surroundings['moves'];
}

export const NO_HANDLERS: HandlerResults = { refusals: new Map(), unaskedHandlers: new Map() };

/** The present state of this member, its cluster, its handlers and its moves. */
export async function ownReport(
  { settings, ...of }: OwnReportOptions,
  others: readonly ConfigRevision[],
): Promise<MemberReport> {
  const { member, clock, cluster, config } = of;
  const tickets: Surroundings['tickets'] =
    (await cluster?.report([...member.tickets.keys()])) ?? new Map();
  const { file } = config.fingerprint();
  const isSite = member.setup.self.role === 'site';
  const moment = { now: clock.now(), epochMs: clock.epochMs() };
  const runs = (isSite ? [...member.tickets.values()] : []).flatMap(
    (slot) => handlerRun({ member, moment, slot }, null) ?? [],
  );
  const message = of.webhookTrouble();
  return memberReport(member, moment, {
    name: of.local().memberName ?? defaultName(member, settings.local, tickets),
    movesOnFailure: of.local().movesOnFailure === true,
    local: of.local(),
    ...(runs.length === 0 ? NO_HANDLERS : of.handlerResults(runs)),
    version,
    commit,
    config: { ...describeConfig(config.inForce(others), settings), file, ...trustOfRoot() },
    cluster: isSite ? settings.local.cluster : null,
    shortcomings: [
      ...(cluster?.shortcomings?.() ?? []),
      ...(message === null ? [] : [{ code: 'webhook-failing', message } as const]),
    ],
    changedThere: cluster?.changedThere?.() ?? new Map(),
    tickets,
    moves: of.moves(),
  });
}

/** Only root can see its list of trusted hosts. A ring that comes from booth has none. */
const trustOfRoot = (): Pick<MemberReport['config'], 'isCopiedByHand'> =>
  process.geteuid?.() === 0 && !existsSync(ROOTS_HOSTS) ? { isCopiedByHand: true } : {};

/** Members with loopback addresses share one host, so its name says nothing. */
function defaultName(
  { setup: { self } }: Member,
  { cluster }: LocalConfig,
  tickets: Surroundings['tickets'],
): string | undefined {
  if (/^127\.|^::1$/.test(self.address.text)) return undefined;
  const [first] = tickets.values();
  const isPacemaker = self.role === 'site' && cluster === 'pacemaker';
  if (isPacemaker && first?.clusterName === undefined) return undefined;
  const [name = ''] = ((isPacemaker ? first?.clusterName : null) ?? hostname()).split('.');
  return isMemberName(name) ? name : undefined;
}

function describeConfig(
  inForce: ConfigInForce | null,
  { configBytes }: OwnReportOptions['settings'],
): Omit<MemberReport['config'], 'file'> {
  if (inForce === null) return { running: configFingerprint(configBytes) };
  const { fingerprint: running, revision, text } = inForce;
  return { running, revision, ...(text.length > CONFIG_TEXT_MAX ? {} : { text }) };
}
