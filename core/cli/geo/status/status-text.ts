/** Formats `geo status`: a verdict for each ticket, then the members, then what runs here. At most 80 columns. */
import { fencingText, type TicketDrain } from '../../../cluster/cib/cluster-report.ts';
import { type Instance, instancesText } from '../../../cluster/scheduler/instances.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { stepText } from '../../../ring/view/headline-without-daemon.ts';
import { adviceLines } from '../../terminal/advice-lines.ts';
import { folded, foldedCommand } from '../../terminal/wrap-lines.ts';
import { nameOf, withNames, type MemberNames } from '../../../ring/view/member-names.ts';
import { marginText, outlookLines } from '../output/explanation-text.ts';
import type { Paint } from '../output/colours.ts';
import { pastDrains } from './past-drains.ts';
import { oneLine, problemLines } from '../output/problem-lines.ts';
import type { ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import type {
  ClusterState,
  ShownRing,
  ShownStatus,
  TicketVerdict,
} from '../ring-queries/shown-status.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { spanText } from '../../../base/span.ts';

/** The whole output. */
export const renderStatus = (status: ShownStatus, paint: Paint, isOneTicket = false): string =>
  [
    verdictLines(status.verdicts, paint, namesOf(status)),
    isOneTicket ? failoverLines(status) : [],
    hereLines(status, paint),
    memberLines(status, paint),
    problemLines(
      status.unlistedBy === undefined ? (status.readiness?.findings ?? []) : [],
      paint,
      status.readiness?.tickets,
      namesOf(status),
    ),
    resourceLines(status, paint, isOneTicket),
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join('\n')}\n`)
    .join('\n');

const namesOf = ({ readiness }: ShownStatus): MemberNames => readiness?.memberNames ?? {};

const failoverLines = (status: ShownStatus): readonly string[] =>
  (status.readiness?.tickets ?? [])
    .filter(({ standing }) => standing === 'held')
    .flatMap(outlookLines)
    .map((line) => folded(oneLine(withNames(namesOf(status), line)), 2));

/** A longer name stands on a line of its own. */
const NAME_WIDTH_MAX = 20;

interface Entry extends Pick<TicketVerdict, 'text' | 'weight'> {
  readonly name: string;
}

/** Where the second column begins. */
const columnAfter = (names: readonly string[], margin: number): number =>
  margin +
  2 +
  Math.max(1, ...names.map(({ length }) => length).filter((one) => one <= NAME_WIDTH_MAX));

function entryText(
  { name, text, weight }: Entry,
  margin: number,
  column: number,
  paint: Paint,
): string {
  const head = `${' '.repeat(margin)}${name}`;
  const gap =
    head.length + 2 > column ? `\n${' '.repeat(column)}` : ' '.repeat(column - head.length);
  // A line does not end with "next:", without the site that it is about.
  const held = oneLine(text).replace('next: ', 'next:\u00a0');
  const body = adviceLines(' '.repeat(column), held, column)
    .join('\n')
    .replace('\u00a0', ' ')
    .slice(column);
  return `${head}${gap}${paint(weight, body)}`;
}

function verdictLines(
  verdicts: readonly TicketVerdict[],
  paint: Paint,
  names: MemberNames,
): readonly string[] {
  if (verdicts.length === 0) return ['no tickets are configured'];
  const column = columnAfter(
    verdicts.map(({ ticket }) => ticket),
    0,
  );
  return verdicts.flatMap(({ ticket: name, next, ...of }) => [
    entryText({ name, ...of, text: withNames(names, of.text) }, 0, column, paint),
    ...(next === null || of.weight === 'good'
      ? []
      : [foldedCommand(`${' '.repeat(column)}${stepText(next, names)}`, column + 2)]),
  ]);
}

/** What is wrong with this host itself. */
function hereLines({ cluster, readiness }: ShownStatus, paint: Paint): readonly string[] {
  const { guardTrouble = null, fencing = null, drains = [], missingDaemons = [] } = cluster ?? {};
  const alarm = (text: string): string => paint('error', folded(oneLine(text), 2));
  return [
    ...(guardTrouble === null
      ? []
      : [alarm(`the guard of this host does not work: ${guardTrouble}`)]),
    ...(fencing === null
      ? []
      : [alarm(fencingText(fencing, ` since ${localTimeText(fencing.sinceEpochMs)}`))]),
    // With the reports of the members, the verdicts tell it.
    ...(readiness === null ? drains.filter(({ tookMs }) => tookMs === null) : []).map((drain) =>
      alarm(openDrain(drain)),
    ),
    ...(missingDaemons.length === 0
      ? []
      : [
          alarm(
            `these daemons of the cluster do not run on this host: ${missingDaemons.join(', ')}`,
          ),
        ]),
    ...(cluster?.hasQuorum === false
      ? [alarm('the Pacemaker cluster of this site has no quorum of nodes: it starts nothing')]
      : []),
  ];
}

const openDrain = ({ ticket, lostEpochMs, waitingFor }: TicketDrain): string => {
  const left = waitingFor.map(({ resource, reason }) => `${resource} (${reason})`).join(', ');
  return `ticket ${ticket} was lost here at ${localTimeText(lostEpochMs)}, but these resources may still run: ${left}`;
};

function memberLines(
  { ring, readiness, unlistedBy }: ShownStatus,
  paint: Paint,
): readonly string[] {
  if (ring === null) return [];
  if (unlistedBy !== undefined)
    return [
      folded(
        `Ring ${ring.name}: booth.conf of ${unlistedBy.join(' and ')} does not list this host`,
        2,
      ),
    ];
  const names = readiness?.memberNames ?? {};
  const within = (address: string): string => {
    const location = readiness?.map?.members.find((one) => one.address === address)?.location;
    return location === undefined ? '' : ` in ${location}`;
  };
  const head = `Ring ${ring.name} as ${nameOf(names, ring.server)}${within(ring.server)} sees it`;
  if (readiness === null) return [folded(`${head}:`, 2), ...ring.peers.map(heardLine)];
  const { spare, peers, absent, needsQuorum = true } = readiness;
  const tone = spare > 0 || !needsQuorum ? 'good' : spare === 0 ? 'warning' : 'error';
  const column = columnAfter(
    peers.map(({ address }) => nameOf(names, address)),
    2,
  );
  return [
    paint(tone, folded(`${head}: ${marginText(readiness)}`, 2)),
    ...peers.map(({ address, isThere, isAssumed, heardAgoMs = null }) => {
      const name = nameOf(names, address);
      if (isWitnessAddress(address))
        return entryText({ name, ...witnessEntry(address, isThere, readiness) }, 2, column, paint);
      const role = ring.peers.find((one) => one.address === address)?.role ?? '';
      const place = `${name === address ? role : `${role} ${address}`}${within(address)}`;
      const [state, weight] =
        isAssumed === true
          ? (['silent, which is normal for a booth daemon without a ticket', 'notice'] as const)
          : isThere
            ? absent.includes(address)
              ? (['answers, but its vote does not count here', 'error'] as const)
              : ([heardAgoText(heardAgoMs), 'good'] as const)
            : ([`DOES NOT ANSWER, ${heardAt(ring, address, heardAgoMs)}`, 'error'] as const);
      return entryText({ name, text: `${place}: ${state}`, weight }, 2, column, paint);
    }),
  ];
}

function witnessEntry(
  address: string,
  isThere: boolean,
  { witnesses = [], memberNames = {}, takenEpochMs }: NonNullable<ShownStatus['readiness']>,
): Pick<Entry, 'text' | 'weight'> {
  const ago = (epochMs: number): string => `${spanText(Math.max(0, takenEpochMs - epochMs))} ago`;
  const uses = witnesses
    .filter((one) => one.address === address)
    .map(({ site, writtenEpochMs, probedEpochMs }) => {
      const written =
        writtenEpochMs === null
          ? 'has not written since its start'
          : `wrote ${ago(writtenEpochMs)}`;
      const probed = probedEpochMs === null ? '' : `, probed ${ago(probedEpochMs)}`;
      return `${nameOf(memberNames, site)} ${written}${probed}`;
    });
  const url = witnesses.find((one) => one.address === address && one.url !== undefined)?.url;
  const text = `${url ?? address}: ${[isThere ? 'answers' : 'GIVES NO VOTE', ...uses].join('; ')}`;
  return { text, weight: isThere ? 'good' : 'error' };
}

/** A member that has just died differs from a living one only in this; null: from a daemon of release 0.1.0-first. */
const heardAgoText = (heardAgoMs: number | null): string =>
  (heardAgoMs ?? 0) < 1000 ? 'answers' : `answered ${spanText(heardAgoMs ?? 0)} ago`;

const heardLine = ({ address, role, lastReceived }: ShownRing['peers'][number]): string =>
  `  ${address}  ${role}  last heard ${lastReceived}`;

/** `agoMs` also counts reports, and not only the packets of the ring. */
function heardAt({ peers }: ShownRing, address: string, agoMs: number | null): string {
  if (agoMs !== null) return `last heard ${spanText(agoMs)} ago`;
  const last = peers.find((one) => one.address === address)?.lastReceived ?? '';
  return last === '' || last.startsWith('1970-01-01') ? 'never heard' : `last heard ${last}`;
}

const resourceWeights: Readonly<Record<ShownResource['state'], Entry['weight']>> = {
  started: 'good',
  promoted: 'good',
  stopped: 'notice',
  failed: 'error',
  pending: 'warning',
  unknown: 'warning',
};

function resourceLines(
  { cluster, ring, readiness }: ShownStatus,
  paint: Paint,
  isOneTicket: boolean,
): readonly string[] {
  if (cluster === null) return ['no resources on this host'];
  const { resources } = cluster;
  if (resources.length === 0 && isOneTicket)
    return ['no resource of this site is tied to the ticket'];
  if (resources.length === 0 && cluster.kind === 'embedded') return ['this site has no resources'];
  if (resources.length === 0) return [folded(`no resources in ${cluster.path}`, 2)];
  const column = columnAfter(
    resources.map(({ id }) => id),
    2,
  );
  // The only node of an embedded cluster is the member, which has its name in the lines above.
  const site =
    cluster.kind === 'embedded' ? readiness?.memberNames?.[ring?.server ?? ''] : undefined;
  const withSiteName = (one: Instance): Instance =>
    site === undefined || one.node === null ? one : { ...one, node: site };
  return [
    'Resources of this site:',
    ...nodeLines(cluster),
    ...resources.map((resource) => {
      const { id: name, instances, reason, tickets, state } = resource;
      const isTold = instances.length > 0 && state !== 'unknown';
      const what = isTold ? instancesText(instances.map(withSiteName)) : state;
      // Which constraint ties it to the ticket is a detail.
      const why = reason === '' ? '' : `: ${reason.replaceAll(/ \(constraint [^)]+\)/g, '')}`;
      const tied = tickets.length === 0 ? '' : ` [${tickets.join(', ')}]`;
      const entry = { name, text: `${what}${why}${tied}`, weight: resourceWeights[state] };
      return entryText(entry, 2, column, paint);
    }),
    ...pastDrains(cluster, ring?.server ?? 'this host', readiness),
  ];
}

/** An embedded cluster has only this host. */
function nodeLines({ nodes, hasQuorum, dc }: ClusterState): readonly string[] {
  if (nodes.length === 0) return [];
  const states = nodes.map(({ name, state }) => `${name} ${state}`).join(', ');
  const decider = dc === undefined ? '' : `; DC: ${dc ?? 'none'}`;
  return [folded(`  nodes: ${states}${decider}; quorum: ${hasQuorum ? 'yes' : 'NO'}`, 4)];
}
