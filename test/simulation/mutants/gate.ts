/** Mutants of the gate (R9). The explorer must find an overlap of the service, or a token that has not grown, for each. */
import type { Search } from '../explore/explore.ts';
import type { FaultKind } from '../explore/faults.ts';
import { ticketEdit as edit, type Mutant } from './mutant.ts';

/** Naming the kinds saves time. The complete search with as many faults has the same schedules. */
const within = (faults: number, ...kinds: FaultKind[]): Search => ({ faults, kinds });
/** For a mutant that needs more faults than a complete search can afford. */
const along = (...script: string[]): Search => ({ faults: script.length, script });

const HEARD_UNTIL = 'const heard = { until: after(context.now, leftMs),';
const NO_WAIT = "one.site === scene.self.id || one.state === 'stopped'";

const mutants: readonly (Pick<Mutant, 'name' | 'recreates' | 'edits'> & { search: Search })[] = [
  {
    name: 'gate-overrun-zero',
    recreates: 'a holder declares no overrun, however long its stops take',
    edits: [edit('stop-in-time', 'Math.ceil(beyondLeaseMs(config, stopMs) /', 'Math.ceil(0 /')],
    search: within(1, 'cut'),
  },
  {
    name: 'gate-own-stop-time',
    recreates: 'the successor waits as long as its own stops would take, as 0eebd09a did',
    edits: [
      edit(
        'gate',
        HEARD_UNTIL,
        'const heard = { until: after(context.now, leftMs - received.overrunMs + overrunMs(context.config, context.stops?.longestMs ?? 0)),',
      ),
    ],
    search: within(1, 'cut'),
  },
  {
    name: 'gate-cap-at-expire',
    recreates: 'the wait after the lease is at most one expire, as in 0eebd09a',
    edits: [
      edit(
        'gate',
        HEARD_UNTIL,
        'const heard = { until: after(context.now, Math.min(leftMs, 2 * context.config.expireMs)),',
      ),
    ],
    search: within(1, 'cut'),
  },
  {
    name: 'gate-renewal-ignored',
    recreates: 'the time of a declaration counts from its first message, not from its renewals',
    edits: [edit('gate', 'heard.until > known.until;', 'false;')],
    search: within(1, 'cut'),
  },
  {
    name: 'gate-clears-its-own-term',
    recreates: 'a holder that starts the service also cancels its own declaration',
    edits: [edit('gate', 'one.term < gate.clearedTerm', 'one.term <= gate.clearedTerm')],
    search: within(1, 'cut'),
  },
  {
    name: 'gate-no-relay',
    recreates: 'votes and acks do not pass on the declarations of other sites',
    edits: [
      edit(
        'gate',
        'statements: declarations.map((one) => {',
        'statements: declarations.filter((one) => one.site === self.id).map((one) => {',
      ),
    ],
    search: within(2, 'cut'),
  },
  {
    name: 'gate-older-declaration-wins',
    recreates: 'the declaration that was heard last counts, even if it is the older one',
    edits: [edit('gate', 'return prolonged(known, heard, message);', 'return heard;')],
    search: within(2, 'cut'),
  },
  {
    name: 'gate-unknown-is-stopped',
    recreates: 'a site that has not read its cluster yet counts as stopped',
    edits: [edit('gate', NO_WAIT, `one.state === 'unknown' || ${NO_WAIT}`)],
    search: within(3, 'revoke', 'slow-look', 'grant'),
  },
  {
    name: 'gate-stopped-at-the-revoke',
    recreates:
      'a site declares that its service has stopped when its cluster has stored the revoke',
    edits: [edit('gate', 'if (stopping !== undefined)', 'if (false)')],
    search: within(2, 'revoke', 'grant'),
  },
  {
    name: 'gate-open-to-any-grant',
    recreates: 'every grant of an operator opens the gate, not only a forced one',
    edits: [edit('gate', 'grantRequest?.isForced === true ||', 'grantRequest !== null ||')],
    search: within(2, 'revoke', 'grant'),
  },
  {
    name: 'gate-stuck-does-not-block',
    recreates: 'a site whose stop has failed is not waited for',
    edits: [edit('gate', NO_WAIT, `one.state === 'stuck' || ${NO_WAIT}`)],
    search: within(3, 'revoke', 'failing-stop', 'grant'),
  },
  {
    name: 'gate-stopping-not-repeated',
    recreates: 'a site says only once that its service still runs, so that time runs out',
    edits: [
      edit(
        'gate',
        "own.state === 'stopped' ? null : own.until;",
        "own.state === 'stopped' ? null : null;",
      ),
    ],
    search: along('revoke at A', 'A: the stop will fail', 'only the link AB is cut', 'grant at B'),
  },
  {
    name: 'gate-unbounded-is-finite',
    recreates: 'a holder that cannot stop its service is waited for like any other',
    edits: [
      edit(
        'gate',
        'return one.overrunMs === Infinity ? Infinity : one.until;',
        'return one.until;',
      ),
    ],
    search: within(2, 'maintenance', 'cut'),
  },
  {
    name: 'gate-forgotten-at-reboot',
    recreates: 'a member forgets all declarations when its host is booted',
    edits: [edit('declarations', 'declarations: gate.declarations.map(', 'declarations: [].map(')],
    search: along('only B is isolated', 'A: maintenance on', 'only A is isolated', 'X reboots'),
  },
  {
    name: 'gate-blind-election',
    recreates: 'a grant wins beside a silent holder although the only witness has lost its journal',
    edits: [
      edit(
        'objections',
        '|| meetsEveryQuorum(context, sure)) return null;',
        '|| true) return null;',
      ),
    ],
    search: along(
      'only B is isolated',
      'A: maintenance on',
      'only A is isolated',
      'X reboots without its journal',
      'grant at B',
    ),
  },
  {
    name: 'gate-start-before-the-ack',
    recreates: 'the service starts before a quorum has acknowledged how long it takes to stop',
    edits: [
      edit(
        'gate',
        'return context.stops !== null && lease.stopMs >= neededStopMs(state, context);',
        'return true;',
      ),
    ],
    search: along(
      'move from A to B',
      'B restarts, and is slow to read its cluster',
      'B: longer stop',
      'only B is isolated',
    ),
  },
  {
    name: 'gate-later-holder-not-heeded',
    recreates: 'a resumed holder keeps its service when it hears that another site has led since',
    edits: [edit('prove-lease', 'ledTerm <= (lease?.since ?? term)) return;', 'true) return;')],
    search: within(3, 'cut', 'suspend'),
  },
  {
    name: 'gate-token-does-not-grow',
    recreates: 'every holder gets the same fencing token',
    edits: [edit('commit-to-cluster', 'term: lease.since,', 'term: 1,')],
    search: within(1, 'move'),
  },
];

export const gateMutants: readonly Mutant[] = mutants.map((one) => ({ rule: 'R9', ...one }));
