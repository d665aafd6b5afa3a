/**
 * A ring of which two members run in this process and talk over real connections, as site 1 sees it:
 * everything said of site 2 is asked for and judged by the code of the daemons.
 */
import { listFile } from '../../../../core/daemon/move/saved-under-way.ts';
import { daemonReports } from '../../../../core/daemon/reports/daemon-reports.ts';
import { defer } from '../../../../core/host/defer.ts';
import { explainTicket } from '../../../../core/ring/view/explain.ts';
import { memberReport, reportText } from '../../../../core/ring/report/own-report.ts';
import type { RingKnowledge } from '../../../../core/ring/readiness/reachability.ts';
import { ringDocument } from '../../../../core/ring/report/ring-snapshot.ts';
import type { Trouble } from '../../../../core/ring/report/named-state.ts';
import { assert } from '../../../../core/base/assert.ts';
import { after, instantOf } from '../../../../core/base/instant.ts';
import { seededRandom } from '../../../../core/base/random.ts';
import { reportedMove } from '../../../../core/daemon/move/describe-move.ts';
import { memberDial } from '../../../../core/daemon/network/member-dial.ts';
import { ringMoves } from '../../../../core/daemon/move/moves.ts';
import { siteObserver } from '../../../../core/daemon/move/observe-site.ts';
import { mergeLocalConfig } from '../../../../core/ring/config/local-config.ts';
import type { RingMember } from '../../../../core/ring/config/model.ts';
import { configFiles } from '../../../../core/daemon/http/config-files.ts';
import { configFingerprint } from '../../../../core/client/here/replace-config.ts';
import { NO_HANDLERS } from '../../../../core/daemon/reports/own-report.ts';
import { runMember, type RunningMember } from '../../../../core/daemon/run-member.ts';
import type { Moves } from '../../../../core/daemon/http/world.ts';
import { openTcpServer } from '../../../../core/daemon/network/tcp-server.ts';
import { version } from '../../../../core/base/version.ts';
import type { MemberSetup } from '../../../../core/ring/member/model.ts';
import type { Clock, MemberPorts } from '../../../../core/ring/member/ports.ts';
import { durableOf, initialState } from '../../../../core/ring/ticket/state.ts';
import { encodeRequest, encodeRingMessage } from '../../../../core/ring/wire/encode.ts';
import { readConfig } from '../../../../site/simulation/ring-config.ts';
import { blankMessage } from '../../../support/blank-message.ts';
import { freePort } from '../../../support/free-port.ts';
import { makeTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { diskFull } from '../manual-ports.ts';
import { leading } from '../../ring/member/desk.ts';
import { keyOf } from '../../ring/wire/keys.ts';

/** What is the matter with site 2; nothing, where nothing is said. */
export interface SecondSite {
  /** It was started with this one. */
  readonly key?: string;
  /** It has taken this one over meanwhile. */
  readonly newKey?: string;
  /** More lines of its booth.conf. */
  readonly lines?: string;
  readonly version?: string;
  readonly isDiskFull?: boolean;
  /** Of its wall clock. */
  readonly aheadMs?: number;
  /** Of the clock it measures leases with. */
  readonly rate?: number;
  /** It sends nothing to site 1, and asks it only. */
  readonly isMute?: boolean;
  /** What site 1 sends does not arrive. */
  readonly isDeaf?: boolean;
  /** No connection can be made. */
  readonly isClosed?: boolean;
  /** It cannot say yet how it stands. */
  readonly isJustStarted?: boolean;
  /** Site 1 moves its ticket there. */
  readonly isTarget?: boolean;
}

const HOST = '127.0.118';
export const FIRST = `${HOST}.11`;
export const SECOND = `${HOST}.12`;
const TICKET = 'db';
const KEY = 'a secret of two members';
const START_MS = 5_000_000;

/** Until site 1 names the trouble. */
export async function seenWith(name: Trouble, second: SecondSite): Promise<RingKnowledge> {
  const two = await meet(second);
  hold(two.one, two.clock);
  const callOff = second.isTarget === true ? await two.move() : () => undefined;
  try {
    return await waitUntil(
      name,
      async () => {
        const knowledge = await two.look();
        const found = explainTicket(knowledge, TICKET, null)?.findings ?? [];
        if (found.some(({ state }) => state === name)) return knowledge;
        if (knowledge.reports.members[1]?.report !== null) two.skip(60_000);
        throw new Error(JSON.stringify(found));
      },
      { timeoutMs: 30_000 },
    );
  } finally {
    await callOff();
    await two.close();
  }
}

const QUIET_MS = 3_600_000;

/** Nobody had anything to say for an hour, as both members know; then site 1 gets the ticket, and all speak. */
export async function seenAfterGrant(): Promise<RingKnowledge> {
  const two = await meet({});
  const lastHeard = (lastReceivedEpochMs: number): void => {
    for (const { peers } of [two.one.member, two.other.member]) {
      for (const [id, peer] of peers) {
        if (peer.lastReceivedEpochMs > 0) peers.set(id, { ...peer, lastReceivedEpochMs });
      }
    }
  };
  /** Once that site has told that it has heard the other one before or after the grant. */
  const toldBy = (site: 0 | 1, when: 'before' | 'after'): Promise<RingKnowledge> =>
    waitUntil(`site ${String(site + 1)} to tell of the time ${when}`, async () => {
      const knowledge = await two.look();
      const heard = knowledge.reports.members[site]?.report?.heard ?? [];
      const isSo = heard.some(
        ({ agoMs }) => agoMs !== null && agoMs >= QUIET_MS === (when === 'before'),
      );
      return isSo ? knowledge : null;
    });
  try {
    lastHeard(Date.now() - QUIET_MS);
    await toldBy(1, 'before');
    hold(two.one, two.clock);
    lastHeard(Date.now());
    return await toldBy(0, 'after');
  } finally {
    await two.close();
  }
}

/**
 * How often site 2 is asked for its report while its configuration differs, and site 1 is asked `times`
 * times what all say: by several clients at once, and then by one.
 */
export async function questionsWhileDiffering(times: number): Promise<number> {
  const two = await meet({ lines: '# another\n' });
  const differs = async (): Promise<boolean> => {
    const found = explainTicket(await two.look(), TICKET, null)?.findings ?? [];
    return found.some(({ state }) => state === 'config-differs');
  };
  try {
    await waitUntil('config-differs', differs);
    const before = two.asked();
    await Promise.all(Array.from({ length: times }, differs));
    for (let each = 0; each < times; each += 1) await differs();
    return two.asked() - before;
  } finally {
    await two.close();
  }
}

interface TwoMembers {
  readonly one: RunningMember;
  readonly other: RunningMember;
  /** Of site 1. */
  readonly clock: Clock;
  /** Time that nobody has to wait for. */
  readonly skip: (spanMs: number) => void;
  /** Site 1 begins to move its ticket to site 2; returns what ends that. */
  readonly move: () => Promise<() => Promise<unknown>>;
  /** How often site 2 was asked for its report. */
  readonly asked: () => number;
  /** What site 1 knows now. */
  readonly look: () => Promise<RingKnowledge>;
  readonly close: () => Promise<void>;
}

/** Both have heard a word of each other, unless that is the matter. */
async function meet(second: SecondSite): Promise<TwoMembers> {
  // Who compares clocks asks often; else nobody is silent for long, however busy the machine is.
  const renewalSecs = second.rate === undefined ? 60 : 1;
  const text = [
    ...[`port = ${String(await freePort(SECOND))}`, `site = ${HOST}.11`, `site = ${SECOND}`],
    ...[`arbitrator = ${HOST}.13`, `ticket = "${TICKET}"`, 'expire = 600'],
    ...[`renewal-freq = ${String(renewalSecs)}`, 'timeout = 200ms', 'retries = 3', ''],
  ].join('\n');
  const bytes = new TextEncoder().encode(text);
  const config = readConfig(text);
  const [first, other] = config.members;
  assert(first !== undefined && other !== undefined, 'there are two sites');
  let skippedMs = 0;
  const clockOf = ({ aheadMs = 0, rate = 1 }: SecondSite): Clock => ({
    now: () => instantOf(Math.round(START_MS + (performance.now() + skippedMs) * rate)),
    epochMs: () => Date.now() + aheadMs,
    setAlarm: () => undefined,
  });
  const clock = clockOf({});
  const one = run({ config, self: first, key: keyOf(KEY) }, { clock });
  const server = await serve({ config, self: other, key: keyOf(second.key ?? KEY) }, second, {
    clock: clockOf(second),
    text,
  });
  if (second.isMute === true) one.receiveRequest(1, questionOf(other));
  else one.receiveDatagram(wordOf(other));
  if (second.isDeaf !== true) server.running.receiveDatagram(wordOf(first));
  let moves: Moves | null = null;
  const reports = daemonReports({
    changes: one.changes,
    probes: one.probes,
    settings: {
      local: mergeLocalConfig({ cluster: 'none' }, {}),
      configBytes: bytes,
      // No folder can be there: nothing is remembered.
      stateDir: '/dev/null/state',
    },
    local: () => mergeLocalConfig({ cluster: 'none' }, {}),
    webhookTrouble: () => null,
    yieldTickets: () => undefined,
    noteSuccessors: () => undefined,
    onKnowledge: () => undefined,
    member: one.member,
    clock,
    log: { write: () => undefined },
    cluster: null,
    moves: () => (moves?.underWay() ?? []).map((move) => reportedMove(move, clock.epochMs())),
    handlerResults: () => NO_HANDLERS,
    note: one.note,
    witnesses: { of: () => null },
    askers: { from: () => [], wantedOf: () => null, learn: () => undefined },
    config: configFiles(config, first, () => bytes),
  });
  return {
    one,
    other: server.running,
    clock,
    asked: server.asked,
    skip: (spanMs) => {
      skippedMs = spanMs;
    },
    move: async () => {
      const { path, remove } = await makeTemporaryDirectory('moves');
      const dial = memberDial(one.member, clock);
      // The move stays in its first step, because these members cannot revoke or grant anything.
      let release = (): void => undefined;
      const released = new Promise<void>((resolve) => (release = resolve));
      const observe = siteObserver(
        { member: one.member, clock, dial, changes: one.changes },
        reports.ask,
      );
      moves = await ringMoves({
        file: listFile(path, 'moves', () => undefined),
        defer,
        changes: one.changes,
        settings: {
          config,
          self: first,
          listenAddress: FIRST,
          dial,
          isGeobooth: () => false,
        },
        member: one.member,
        log: { write: () => undefined },
        moment: () => ({ now: clock.now(), epochMs: clock.epochMs() }),
        observe: (...question) => released.then(() => observe(...question)),
      });
      const begun = await moves.begin({ ticket: TICKET, site: SECOND, user: 'ops' });
      assert(begun.ok, 'the move begins');
      const { now, ended } = begun.value;
      return async () => {
        moves?.cancel(now().id, 'ops');
        release();
        await ended;
        await remove();
      };
    },
    look: async () => {
      const told = await reports.all();
      const ring = ringDocument(one.member, { now: clock.now(), epochMs: clock.epochMs() });
      return { config, ring, reports: told };
    },
    close: async () => {
      reports.close();
      await server.close();
    },
  };
}

const idleHandlers = { start: () => undefined, stop: () => undefined };

type Self = Pick<MemberSetup, 'config' | 'self' | 'key'>;

/** Started with a complete memory of nothing; what it would send is lost. */
function run(setup: Self, ports: Pick<MemberPorts, 'clock'> & Partial<MemberPorts>): RunningMember {
  const random = seededRandom(7);
  const { tickets } = setup.config;
  return runMember(
    {
      setup: { ...setup, random, formatTime: String },
      ports: {
        random,
        cluster: null,
        handlers: idleHandlers,
        datagrams: { send: () => undefined },
        clients: { answer: () => undefined },
        journal: { append: (_entries, done) => void setImmediate(done, null) },
        log: { write: () => undefined },
        ...ports,
      },
      bootId: null,
      defer: (afterMs, call) => void setTimeout(call, afterMs).unref(),
    },
    {
      tickets: new Map(tickets.map(({ name }) => [name, durableOf(initialState)])),
      isSameBoot: true,
      isMemoryComplete: true,
      lastStart: 0,
      lists: null,
      cluster: null,
    },
  );
}

/** Site 2 behind its port, with all that is the matter with it. */
async function serve(
  setup: Self,
  second: SecondSite,
  { clock, text }: { readonly clock: Clock; readonly text: string },
): Promise<Pick<TwoMembers, 'asked' | 'close'> & { readonly running: RunningMember }> {
  const { self, config } = setup;
  const opened = await openTcpServer({
    address: self.address.text,
    port: self.port,
    onGone: () => undefined,
    onRequest: (connection, bytes) => {
      running.receiveRequest(connection, bytes);
    },
  });
  assert(opened.ok, 'the port is free');
  const print = configFingerprint(new TextEncoder().encode(`${text}${second.lines ?? ''}`));
  let asked = 0;
  const report = () =>
    memberReport(
      running.member,
      { now: clock.now(), epochMs: clock.epochMs() },
      {
        version: second.version ?? version,
        config: { running: print, file: print },
        cluster: 'none',
        shortcomings: [],
        changedThere: new Map(),
        tickets: new Map(),
        refusals: new Map(),
        unaskedHandlers: new Map(),
        moves: [],
      },
    );
  const running = run(setup, {
    clock,
    clients: opened.value,
    journal: {
      append: (_entries, done) =>
        void setImmediate(done, second.isDiskFull === true ? diskFull : null),
    },
    ...(second.isJustStarted === true
      ? {}
      : {
          report: {
            serveKeeper: (_, done) => done(null),
            ask: (done) => {
              asked += 1;
              done(reportText(report()));
            },
          },
        }),
  });
  if (second.newKey !== undefined)
    running.reload({ config, key: keyOf(second.newKey) }, (reasons) => {
      assert(reasons.length === 0, 'the new key is taken over');
    });
  if (second.isClosed === true) await opened.value.close();
  return { running, asked: () => asked, close: () => opened.value.close() };
}

/** What a member sends when it starts. */
const wordOf = ({ id }: RingMember): Uint8Array => {
  const secs = Math.floor(Date.now() / 1000);
  return encodeRingMessage(
    { from: id, command: 'status', ...blankMessage(TICKET) },
    { secs, usecs: 0 },
    keyOf(KEY),
  );
};

/** What one geobooth member asks another. */
const questionOf = ({ id }: RingMember): Uint8Array => {
  const sentAt = { secs: Math.floor(Date.now() / 1000), usecs: 0 };
  return encodeRequest({ command: 'report', from: id }, sentAt, keyOf(KEY));
};

/** It has the ticket, so that silence says something. */
function hold({ member }: RunningMember, clock: Clock): void {
  const slot = member.tickets.get(TICKET);
  assert(slot !== undefined, 'the ring has the ticket');
  const held = leading(member.setup.self.id, after(clock.now(), 600_000));
  slot.state = { ...slot.state, ...held };
}
