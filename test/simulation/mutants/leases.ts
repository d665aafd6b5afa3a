/** Mutants of the lease and of the promises it is built on: R1, R2, R5, R6. */
import type { Mutant } from './mutant.ts';

export const leaseMutants: readonly Mutant[] = [
  {
    name: 'lease-from-acks',
    rule: 'R1',
    recreates: 'the lease is counted from when the acks came in, as booth counts it',
    edits: [
      {
        file: 'core/ring/ticket/leader-renewal.ts',
        find: 'const until = leaseEnd(round.sentAt, config);',
        replace: 'const until = leaseEnd(turn.context.now, config);',
      },
    ],
    scenarios: ['late-acks'],
    seeds: 10,
    theme: 'late-acks',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'acks-of-an-older-round',
    rule: 'R1',
    recreates: 'a new round counts acks to the round before it, its lease from its own send',
    edits: [
      {
        file: 'core/ring/ticket/round.ts',
        find: '      acked: [self.id],',
        replace:
          '      acked: turn.state.round?.command === command ? turn.state.round.acked : [self.id],',
      },
    ],
    seeds: 5,
    firstSeed: 1,
  },
  {
    name: 'lease-from-the-resend',
    rule: 'R1',
    recreates: 'a resend moves the first send of its round, whose acks may be older',
    edits: [
      {
        file: 'core/ring/ticket/round.ts',
        find: 'round: { ...round, resendsLeft, resendAt } });\n  const isSelective',
        replace: 'round: { ...round, sentAt: now, resendsLeft, resendAt } });\n  const isSelective',
      },
    ],
    scenarios: ['late-acks'],
    seeds: 10,
    theme: 'late-acks',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'drift-is-ignored',
    rule: 'R1',
    recreates: 'the leader counts D on its own clock as if all clocks ran alike',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'Math.floor(expireMs * (1 - MAX_DRIFT))',
        replace: 'expireMs',
      },
    ],
    scenarios: ['slow-clock'],
    seeds: 5,
    theme: 'slow-clock',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'heartbeat-with-the-rest-of-the-lease',
    rule: 'R2',
    recreates:
      'a heartbeat carries what is left of the old lease, and followers promise no more than it ' +
      'says (a promise is never shorter than their own D here, so that goes as well); so does the declaration',
    edits: [
      {
        file: 'core/ring/ticket/round.ts',
        find: "const validForMs = config.mode === 'manual' ? 0 : config.expireMs;",
        replace: `const untilMs = turn.state.lease?.until ?? turn.context.now + config.expireMs;
      const validForMs =
        config.mode === 'manual' ? 0 : Math.max(1000, untilMs - turn.context.now);`,
      },
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'Math.max(validForMs, mayBeShort ? shortestLeaseMs(config) : config.expireMs)',
        replace: 'validForMs',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'Math.max(heardMs, msBetween(now, promise.until))',
        replace: 'msBetween(now, lease?.until ?? promise.until)',
      },
    ],
    seeds: 5,
    firstSeed: 2,
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'promise-by-the-own-expire',
    rule: 'R2',
    recreates:
      'a follower promises what its own booth.conf says, though the heartbeat says more: the ' +
      "leader's booth.conf is newer; and its gate waits no longer",
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'Math.max(validForMs, mayBeShort ? shortestLeaseMs(config) : config.expireMs)',
        replace: 'Math.max(0, config.expireMs)',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'until: after(context.now, leftMs),',
        replace:
          'until: after(context.now, Math.min(leftMs, context.config.expireMs + received.overrunMs)),',
      },
    ],
    scenarios: ['longer-lease-at-the-holder-first'],
    seeds: 5,
    theme: 'longer-lease-at-the-holder-first',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'lease-cut-to-whole-seconds',
    rule: 'R2',
    recreates: 'a follower waits for the whole seconds of a lease only, also at the gate',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'Math.max(validForMs, mayBeShort ? shortestLeaseMs(config) : config.expireMs)',
        replace: '1000 * Math.floor(Math.max(validForMs, config.expireMs) / 1000)',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'until: after(context.now, leftMs),',
        replace: 'until: after(context.now, 1000 * Math.floor(leftMs / 1000)),',
      },
    ],
    scenarios: ['lease-not-in-whole-seconds'],
    seeds: 10,
    firstSeed: 3,
    theme: 'lease-not-in-whole-seconds',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'vote-under-a-promise',
    rule: 'R5',
    recreates:
      'a higher term overrides a live promise, in the vote and in the ack that makes it count',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'if (promisedMs > 0)',
        replace: 'if (promisedMs > 0 && message.term <= state.term)',
      },
      {
        file: 'core/ring/ticket/follower.ts',
        find: 'if (binding !== null) {',
        replace: 'if (binding !== null && binding.term >= message.term) {',
      },
    ],
    scenarios: ['flip'],
    seeds: 5,
    firstSeed: 2,
  },
  {
    name: 'revoke-at-the-end',
    rule: 'R6',
    recreates: 'the revoke starts when the lease ends, so that its commit is finished behind it',
    edits: [
      {
        file: 'core/ring/ticket/lease-times.ts',
        find: 'after(leaseUntil, -commitMarginMs)',
        replace: 'after(leaseUntil, -Math.min(0, commitMarginMs))',
      },
    ],
    seeds: 5,
    firstSeed: 1,
  },
  {
    name: 'stops-begin-at-the-end',
    rule: 'R19',
    recreates:
      'what runs under a ticket begins to stop when its lease ends, as another site starts it',
    edits: [
      {
        file: 'core/ring/ticket/stop-in-time.ts',
        find: 'return earlier(until, later(failedAt, after(until, -longestStopMs)));',
        replace: 'return later(until, earlier(failedAt, after(until, -longestStopMs)));',
      },
    ],
    scenarios: ['stopped-by-the-end-of-the-lease', 'dead-while-it-stops'],
    seeds: 10,
    firstSeed: 4,
    theme: 'stopped-by-the-end-of-the-lease',
  },
  {
    name: 'stops-before-the-last-retry',
    rule: 'R19',
    recreates: 'a site with much to stop begins before the renewal of its lease is due',
    edits: [
      {
        file: 'core/ring/ticket/stop-in-time.ts',
        find: 'return earlier(until, later(failedAt, after(until, -longestStopMs)));',
        replace: 'return earlier(later(sentAt, failedAt), after(until, -longestStopMs));',
      },
    ],
    scenarios: ['long-stops-in-a-calm-ring'],
    seeds: 10,
    theme: 'long-stops-in-a-calm-ring',
  },
  {
    name: 'slow-cluster-puts-off-the-stops',
    rule: 'R19',
    recreates:
      'the guard waits longer where the cluster was slow, so that a renewal can still be stored; no other site knows of that',
    edits: [
      {
        file: 'core/ring/ticket/leader-renewal.ts',
        find: 'stopMs, until, stopAt },',
        replace:
          'stopMs, until, stopAt: after(stopAt, Math.min(until - stopAt, turn.context.commitMarginMs)) },',
      },
    ],
    scenarios: ['dead-beside-a-slow-cluster'],
    seeds: 10,
    theme: 'dead-beside-a-slow-cluster',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'renewed-too-late-for-a-slow-cluster',
    rule: 'R19',
    recreates:
      'a renewal begins as booth.conf says, however long the handler and the cluster need for it',
    edits: [
      {
        file: 'core/ring/ticket/stop-in-time.ts',
        find: 'return earlier(nextRenewalAt, later(earliestAt, latestAt));',
        replace: 'return later(nextRenewalAt, earlier(earliestAt, latestAt));',
      },
    ],
    scenarios: ['slower-than-all-retries'],
    seeds: 10,
    theme: 'slower-than-all-retries',
    checkers: ['needless-stops'],
  },
  {
    name: 'no-wait-for-long-stops',
    rule: 'R19',
    recreates:
      'acquire-after is not set, and a failover waits for nothing, although the resources need more time than the lease leaves',
    edits: [
      {
        file: 'core/ring/ticket/stop-in-time.ts',
        find: 'if (config.isAcquireAfterSet && stopMs !== Infinity) return',
        replace: 'if (stopMs !== Infinity) return',
      },
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'if (lease === null) return renewedMs;',
        replace: 'return renewedMs;',
      },
    ],
    scenarios: ['long-stops-of-a-lost-holder'],
    seeds: 10,
    theme: 'long-stops-of-a-lost-holder',
  },
  {
    name: 'end-of-a-missed-lease-not-told',
    rule: 'R9',
    recreates:
      'an arbitrator votes for a site that was cut off, and does not tell it how long the lease of the last holder was renewed',
    edits: [
      {
        file: 'core/ring/ticket/gate.ts',
        find: 'statements: declarations.map((one) => {',
        replace: 'statements: declarations.filter((one) => one.site === self.id).map((one) => {',
      },
    ],
    scenarios: ['back-as-the-holder-dies'],
    seeds: 10,
    theme: 'back-as-the-holder-dies',
  },
  {
    name: 'paused-past-the-lease',
    rule: 'R6',
    recreates:
      'a daemon that was stopped past its lease works off what queued up first, and the acks in ' +
      'it renew a right that had ended',
    edits: [
      { file: 'core/ring/ticket/step.ts', find: '  surrenderExpiredLease(turn);\n', replace: '' },
      {
        file: 'core/daemon/run-member.ts',
        find: '  perform(loop, onAlarm(loop.member, moment));\n  flushCommits(loop);\n  perform(loop, input(moment));',
        replace:
          '  perform(loop, input(moment));\n  flushCommits(loop);\n  perform(loop, onAlarm(loop.member, moment));',
      },
    ],
    scenarios: ['long-stop'],
    seeds: 10,
    theme: 'long-stop',
  },
  {
    name: 'wall-clock-for-leases',
    rule: 'R6',
    recreates: 'leases and promises are counted on the wall clock, which steps',
    edits: [
      {
        file: 'core/daemon/run-member.ts',
        find: "import { msBetween } from '../base/instant.ts';",
        replace: "import { instantOf, msBetween } from '../base/instant.ts';",
      },
      {
        file: 'core/daemon/run-member.ts',
        find: 'const moment: Moment = { now: clock.now(), epochMs: clock.epochMs() };\n  perform',
        replace:
          'const moment: Moment = { now: instantOf(clock.epochMs() - 1795000000000), epochMs: clock.epochMs() };\n  perform',
      },
    ],
    seeds: 5,
  },
  {
    name: 'stale-step-down',
    rule: 'R5',
    recreates: 'a step-down request that is late, or comes twice, ends the promise of a later term',
    edits: [
      {
        file: 'core/ring/ticket/give-away.ts',
        find: 'if (!isHolder || message.term !== holder.term) return;',
        replace: 'if (!isHolder) return;',
      },
    ],
    scenarios: ['late-step-down'],
    seeds: 15,
    theme: 'late-step-down',
  },
  {
    name: 'step-down-bypasses-a-promise',
    rule: 'R5',
    recreates:
      'whoever stands because of a step-down is voted for whatever has been promised since',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'if (promisedMs > 0)',
        replace: "if (promisedMs > 0 && message.reason !== 'step-down')",
      },
    ],
    scenarios: ['step-down-and-back'],
    seeds: 15,
    theme: 'step-down-and-back',
  },
  {
    name: 'holder-takes-it-back',
    rule: 'R5',
    recreates:
      'double grant after reconnection: the holder of before is voted for and acked, whoever has the ticket now',
    edits: [
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'if (promisedMs > 0)',
        replace: "if (promisedMs > 0 && message.reason !== 'reacquire')",
      },
      {
        file: 'core/ring/ticket/vote.ts',
        find: 'change(turn, { term: message.term, vote: { term: message.term, candidate: message.from } });',
        replace:
          "change(turn, { term: message.term, vote: { term: message.term, candidate: message.from } });\n    if (message.reason === 'reacquire') change(turn, { promise: null });",
      },
    ],
    scenarios: ['acked-and-then-asked'],
    seeds: 10,
    theme: 'acked-and-then-asked',
  },
  {
    name: 'one-commit-at-a-time',
    rule: 'R13',
    recreates:
      'writes of all tickets wait for each other, so that a slow one delays the revoke of another',
    edits: [
      {
        file: 'core/daemon/run-member.ts',
        find: '  if (loop.commits.length === 0) return;\n  const commits = loop.commits',
        replace:
          "  if (loop.commits.length === 0 || loop.handlerRuns.has('writing')) return;\n  loop.handlerRuns.set('writing', {});\n  const commits = loop.commits",
      },
      {
        file: 'core/daemon/run-member.ts',
        find: '    const tookMs = msBetween(since, ports.clock.now());',
        replace:
          "    const tookMs = msBetween(since, ports.clock.now());\n    loop.handlerRuns.delete('writing');",
      },
    ],
    scenarios: ['sick-ticket'],
    seeds: 5,
    theme: 'sick-ticket',
  },
  {
    name: 'grant-without-a-deadline',
    rule: 'R14',
    recreates: 'the cluster is not told when the lease ends: what runs at a dead daemon goes on',
    edits: [
      {
        file: 'core/ring/ticket/commit-to-cluster.ts',
        find: "...(wanted === 'granted' ? ofGrant(turn) : ofRevoke(turn)),",
        replace:
          "...(wanted === 'granted' ? ofGrant(turn) : ofRevoke(turn)), leaseUntil: null, stopAt: null,",
      },
    ],
    scenarios: ['holder-killed'],
    seeds: 5,
    theme: 'holder-killed',
    checkers: ['mutual-exclusion'],
  },
  {
    name: 'renewals-not-told',
    rule: 'R14',
    recreates:
      'the cluster hears of the first deadline only, and stops what runs under a lease that lives',
    edits: [
      {
        file: 'core/ring/ticket/commit-to-cluster.ts',
        find: 'if (commit.leaseUntil !== null && commit.leaseUntil === lease?.until) return;',
        replace: 'if (commit.sequence > 0) return;',
      },
    ],
    scenarios: ['dead-arbitrator'],
    seeds: 5,
  },
];
