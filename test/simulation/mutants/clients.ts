/**
 * Mutants for the hazards in `hazard-rows.ts` that concern clients and booth.conf.
 * Most are caught in scenes at real sockets.
 */
import type { Mutant } from './mutant.ts';

const tcpServer = 'core/daemon/network/tcp-server.ts';

export const clientMutants: readonly Mutant[] = [
  {
    name: 'defaults-without-a-word',
    rule: 'R9',
    recreates: 'acquire-after in __defaults__ is ignored, and nobody is told',
    edits: [
      {
        file: 'core/ring/config/stanza.ts',
        find: "    report.warn('config-defaults-ignored', message, keyAt);\n",
        replace: '',
      },
    ],
    scenarios: ['acquire-after-in-the-defaults'],
    seeds: 1,
    theme: 'acquire-after-in-the-defaults',
  },
  {
    name: 'connection-number-again',
    rule: 'R17',
    recreates: 'a new connection is known by the number of one that is closed',
    edits: [
      {
        file: tcpServer,
        find: 'const id = count.accepted;',
        replace: 'const id = connections.size + 1;',
      },
    ],
    scenarios: ['number-of-a-closed-connection'],
    seeds: 1,
    theme: 'number-of-a-closed-connection',
  },
  {
    name: 'answer-to-the-last-one',
    rule: 'R17',
    recreates: 'a waiting request finds another client than its own',
    edits: [
      {
        file: 'core/ring/member/ticket-effects.ts',
        find: '      connection: pending.connection,\n',
        replace:
          '      connection: [...member.requests.values()].at(-1)?.connection ?? pending.connection,\n',
      },
    ],
    scenarios: ['two-clients-wait'],
    seeds: 5,
    theme: 'two-clients-wait',
  },
  {
    name: 'giving-up-is-success',
    rule: 'R16',
    recreates: 'a client that gives up waiting exits with 0',
    edits: [
      {
        file: 'core/client/change-reaction.ts',
        find: 'exit: exitCode.undecided,',
        replace: 'exit: exitCode.success,',
      },
    ],
    scenarios: ['client-gives-up'],
    seeds: 5,
    theme: 'client-gives-up',
  },
  {
    name: 'half-closed-is-gone',
    rule: 'R17',
    recreates: 'a client that closes its sending side gets no answer',
    edits: [{ file: tcpServer, find: 'allowHalfOpen: true', replace: 'allowHalfOpen: false' }],
    scenarios: ['half-closed-client'],
    seeds: 1,
    theme: 'half-closed-client',
  },
  {
    name: 'any-number-of-connections',
    rule: 'R13',
    recreates: 'connections that say nothing are kept, however many',
    edits: [
      {
        file: tcpServer,
        find: "reading[0]?.drop('too-many-connections');",
        replace: 'reading.pop();',
      },
    ],
    scenarios: ['connections-that-say-nothing'],
    seeds: 1,
    theme: 'connections-that-say-nothing',
  },
  {
    name: 'any-time-for-a-request',
    rule: 'R13',
    recreates: 'the server has no timeout for an incomplete request',
    edits: [
      {
        file: 'core/daemon/network/client-connection.ts',
        find: 'timer = setTimeout(() => drop(reason), spanMs);',
        replace: 'timer = setTimeout(() => reason, spanMs);',
      },
    ],
    scenarios: ['half-of-a-request'],
    seeds: 1,
    theme: 'half-of-a-request',
  },
  {
    name: 'lost-grant-not-answered',
    rule: 'R17',
    recreates: 'who waits for a grant that was lost waits for ever',
    edits: [
      {
        file: 'core/ring/ticket/lease-expiry.ts',
        find: '  failGrant(turn, grantRequest.id);\n',
        replace: '',
      },
    ],
    scenarios: ['lost-while-it-waits'],
    seeds: 5,
    theme: 'lost-while-it-waits',
  },
];
