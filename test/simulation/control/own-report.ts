/** Makes the report of a simulated member. That of an embedded cluster comes from the shipped scheduler. */
import { createHash } from 'node:crypto';
import { instantOf } from '../../../core/base/instant.ts';
import { err, ok, problem } from '../../../core/base/problem.ts';
import type { RunningMember } from '../../../core/daemon/run-member.ts';
import type { WitnessView } from '../../../core/daemon/witness/site-witnesses.ts';
import { printConfig } from '../../../core/ring/config/print.ts';
import type { Member } from '../../../core/ring/member/model.ts';
import type { MemberReport } from '../../../core/ring/report/member-report.ts';
import { memberReport, type Surroundings } from '../../../core/ring/report/own-report.ts';
import { isUp } from '../../../core/ring/report/resource-report.ts';
import { snapshotOf } from '../../../site/embedded/snapshot.ts';
import { clusterReports } from '../../../site/io/cluster-report.ts';
import { worst } from '../../../site/simulation/engine/ailments.ts';
import type { DaemonScene } from '../../../site/simulation/engine/daemon-ports.ts';
import { bootMs, wallMs } from '../../../site/simulation/engine/host-clock.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';

export function reportMaker(
  { ring, host }: DaemonScene,
  member: Member,
  moves: () => Surroundings['moves'],
): () => Promise<MemberReport> {
  const report = clusterReport(ring, host);
  return async () => {
    const tickets = await report([...member.tickets.keys()]);
    const isPromoted = promotedRoles.get(host)?.() ?? true;
    return simulatedReport(ring, host, member, {
      tickets: isPromoted ? tickets : unpromoted(tickets),
      moves: moves(),
    });
  };
}

/** For a host whose plain resource stands for the promoted role of a model: whether a monitor would find that role now. */
export const promotedRoles = new WeakMap<Host, () => boolean>();

const unpromoted = (tickets: Surroundings['tickets']): Surroundings['tickets'] =>
  new Map(
    [...tickets].map(([name, report]) => {
      const resources = report.resources.map((one) =>
        isUp(one) ? { ...one, state: 'started' as const, isUnpromoted: true } : one,
      );
      return [name, { ...report, resources }];
    }),
  );

export function momentAt(ring: Ring, host: Host) {
  const nowMs = ring.time.nowMs();
  return { now: instantOf(bootMs(host, nowMs)), epochMs: wallMs(host, nowMs) };
}

const prints = new WeakMap<object, string>();

export function simulatedReport(
  ring: Ring,
  host: Host,
  member: Member,
  around: Pick<Surroundings, 'tickets' | 'moves'>,
): MemberReport {
  const { config } = member.setup;
  const running =
    prints.get(config) ?? createHash('sha256').update(printConfig(config)).digest('hex');
  prints.set(config, running);
  const refused = config.tickets.filter(
    ({ handler }) => handler !== null && worst(host, 'handlerCode', 0) !== 0,
  );
  return memberReport(member, momentAt(ring, host), {
    version: 'simulated',
    config: { running, file: running },
    cluster: host.cluster === null ? null : host.pacemaker === null ? 'embedded' : 'pacemaker',
    shortcomings: [],
    changedThere: new Map(),
    refusals: new Map(refused.map(({ name }) => [name, 'exit code 1'])),
    unaskedHandlers: new Map(),
    ...around,
  });
}

const unseen = problem('cluster-unseen', 'the cluster does not answer');

function clusterReport(ring: Ring, host: Host): ReturnType<typeof clusterReports> {
  const { embedded, pacemaker } = host;
  if (pacemaker !== null)
    return (tickets) =>
      new Promise((resolve) =>
        pacemaker.report(tickets, (reports) => {
          ring.isSettling = true;
          resolve(
            new Map(
              tickets.map((one) => [
                one,
                reports.get(one) ?? { resources: [], waitingFor: [], obstacles: [unseen] },
              ]),
            ),
          );
        }),
      );
  if (embedded === null) return () => Promise.resolve(new Map());
  return clusterReports(
    async () => {
      const state = embedded.state();
      return state === null
        ? err(unseen)
        : ok(snapshotOf(state, Math.floor(momentAt(ring, host).epochMs)));
    },
    { nowMs: () => 0, pause: () => Promise.resolve() },
  );
}

/** The simulated stores need no probe and no credentials. */
export const witnessView = ({ witnesses }: RunningMember): WitnessView => ({
  hear: (reported) => witnesses.forEach((one) => one.hear(reported)),
  of: ({ id, address }) => {
    const state = witnesses.get(id)?.state();
    if (state === undefined) return null;
    const { seen, trouble, ...times } = state;
    return {
      seen,
      report: {
        ...times,
        address: address.text,
        serial: 0,
        probedEpochMs: null,
        expiresEpochMs: null,
        trouble: trouble && { code: trouble.code, message: trouble.message },
      },
    };
  },
});
