/** What each member says if a firewall blocks some paths between the holder, the standby and the arbitrator. */
import { assert, expect, test } from 'vitest';
import { observationIn, readinessFor } from '../../../../core/ring/readiness/site-readiness.ts';
import { readiness } from '../../../../core/ring/view/explain.ts';
import { withNames } from '../../../../core/ring/view/member-names.ts';
import { knowledgeOf, TICKET, unreachable } from './knowledge.ts';

const names = { '192.0.2.11': 'a', '192.0.2.12': 'b', '192.0.2.13': 'c' };
const nameOf = (address: string) => withNames(names, address);

/** `udp` and `tcp`: the blocked directions, such as `ab cb`. */
function knowledgeAt(self: string, udp: string, tcp: string) {
  const { config, ring, reports } = knowledgeOf();
  const udpState = (from: string, to: string) =>
    udp.includes(to + from)
      ? ('none' as const)
      : udp.includes(from + to)
        ? ('inbound' as const)
        : ('both' as const);
  const members = reports.members.map((one) => {
    const name = nameOf(one.address);
    const heard = (one.report?.heard ?? []).map((other) => {
      const isTcpBlocked = tcp.includes(name + nameOf(other.address));
      return {
        ...other,
        udp: udpState(name, nameOf(other.address)),
        isAnswering: !isTcpBlocked,
        isTcpBlocked,
      };
    });
    const report = one.report && { ...one.report, heard };
    if (name === self) return { ...one, report };
    return {
      ...one,
      report,
      udp: udpState(self, name),
      ...(tcp.includes(self + name) && unreachable),
    };
  });
  const server = members.find(({ address }) => nameOf(address) === self)?.address ?? '';
  const contact = ring.members[1]?.heard ?? null;
  const peers = ring.members.map((one) => ({
    ...one,
    isServer: one.address === server,
    heard: one.address === server ? null : contact,
  }));
  return {
    config,
    ring: { ...ring, server, members: peers },
    reports: { ...reports, server, members },
  };
}

function saidAt(...place: Parameters<typeof knowledgeAt>) {
  const { tickets, findings } = readiness(knowledgeAt(...place));
  return {
    level: tickets[0]?.level,
    text: nameOf(tickets[0]?.verdict?.text ?? ''),
    rules: findings
      .filter(({ state }) => state === 'one-way' || state === 'port-closed')
      .map(({ message }) => nameOf(message).replace(/.*: allow /, '')),
  };
}

function standbyIn(udp: string) {
  const { report = null, address = '' } = knowledgeAt('a', udp, '').reports.members[1] ?? {};
  assert(report !== null);
  return { report, address };
}

const rule = (what: string, at: string) => `${what} port 9929 in the firewall of ${at}`;

test.each([
  ['nothing', '', '', 'protected', []],
  ['UDP to the standby', 'ab cb', '', 'unprotected', [rule('incoming UDP', 'b')]],
  ['UDP from the standby', 'ba bc', '', 'unprotected', [rule('outgoing UDP', 'b')]],
  [
    'all UDP of the standby',
    'ab cb ba bc',
    '',
    'unprotected',
    [rule('incoming and outgoing UDP', 'b')],
  ],
  ['UDP to the arbitrator', 'ac bc', '', 'unprotected', [rule('incoming UDP', 'c')]],
  ['UDP from the standby to the arbitrator', 'bc', '', 'unprotected', [rule('incoming UDP', 'c')]],
  ['UDP from the arbitrator to the standby', 'cb', '', 'unprotected', [rule('incoming UDP', 'b')]],
  [
    'UDP between the sites, which a failover does not need',
    'ab',
    '',
    'protected',
    [rule('incoming UDP', 'b')],
  ],
  ['TCP to the arbitrator', '', 'ac bc', 'protected', [rule('incoming TCP', 'c')]],
  ['TCP from the standby to the arbitrator', '', 'bc', 'protected', [rule('incoming TCP', 'c')]],
])('all members agree if the firewall blocks %s', (...[, udp, tcp, level, rules]) => {
  for (const self of 'abc') {
    const said = saidAt(self, udp, tcp);
    expect(said).toMatchObject({ level, rules });
    expect(said.text).toMatch(level === 'protected' ? '(ready)' : /UNPROTECTED: .*UDP/);
  }
});

test('without the report of the standby, only that member cannot confirm the failover', () => {
  const said = [...'abc'].map((self) => saidAt(self, '', 'cb'));
  expect(said.map(({ level }) => level)).toEqual(['protected', 'protected', 'unknown']);
  for (const { rules } of said) expect(rules).toEqual([rule('incoming TCP', 'b')]);
});

test('all members warn if nothing passes between the standby and the arbitrator', () => {
  const isCut = (one: string, other: string) => ['bc', 'cb'].includes(nameOf(one) + nameOf(other));
  for (const self of 'abc') {
    const { config, ring, reports } = knowledgeAt(self, '', '');
    const members = reports.members.map(({ udp, ...one }) => {
      const heard = (one.report?.heard ?? []).map(({ udp: state, ...other }) =>
        isCut(one.address, other.address)
          ? { ...other, isAnswering: false }
          : { ...other, udp: state },
      );
      const report = one.report && { ...one.report, answersProbes: true, heard };
      return isCut(self, one.address)
        ? { ...one, ...unreachable, report, agoMs: 60_000 }
        : { ...one, report, udp };
    });
    const peers = ring.members.map((one) =>
      isCut(self, one.address)
        ? { ...one, heard: one.heard && { ...one.heard, agoMs: 60_000 } }
        : one,
    );
    const { tickets, findings } = readiness({
      config,
      ring: { ...ring, members: peers },
      reports: { ...reports, members },
    });
    expect(tickets[0]?.level).toBe('unprotected');
    expect(nameOf(tickets[0]?.verdict?.text ?? '')).toMatch(/no quorum without the vote of c$/);
    expect(
      findings.filter(({ message }) => message.includes('UDP and TCP port 9929 between')),
    ).toHaveLength(1);
  }
});

test('a holder that UDP does not reach is about to stop', () => {
  for (const self of 'abc')
    expect(saidAt(self, 'ba ca', '').text).toMatch(
      /it stops within 20 s: UDP packets from b and c do not reach a/,
    );
});

test.each([
  ['ab', []],
  ['ab cb', ['one-way']],
])('with UDP blocked for %s, a move to the standby meets %j', (udp, codes) => {
  const { report, address } = standbyIn(udp);
  const site = observationIn(report, TICKET);
  const { obstacles } = readinessFor('move', {
    address,
    site,
    copy: undefined,
    hasService: false,
    models: [],
  });
  expect(obstacles.map(({ code }) => code)).toEqual(codes);
});

test.each([
  ['has received no datagram yet', undefined, 1],
  ['has got answers to its probes', 'both', 0],
] as const)('a site that has just started and %s', (_, udp, obstacleCount) => {
  const { report, address } = standbyIn('');
  const heard = report.heard.map(({ udp: _udp, ...one }) => ({
    ...one,
    agoMs: null,
    ...(udp && { udp }),
  }));
  const site = observationIn({ ...report, answersProbes: true, heard }, TICKET);
  const candidate = { address, site, copy: undefined, hasService: false, models: [] };
  expect(readinessFor('failover', candidate).obstacles).toHaveLength(obstacleCount);
  const move = readinessFor('move', candidate);
  expect([move.obstacles.length, move.waits.length]).toEqual([0, obstacleCount]);
});
