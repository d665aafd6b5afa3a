import { describe, expect, test } from 'vitest';
import type { ClusterState } from '../../../../../core/cli/geo/ring-queries/shown-status.ts';
import { detailTables } from '../../../../../core/cli/geo/status/status-table.ts';
import { coloured, plain } from '../../../../../core/cli/geo/output/colours.ts';
import { renderStatus } from '../../../../../core/cli/geo/status/status-text.ts';
import type {
  ShownRing,
  ShownStatus,
  TicketVerdict,
} from '../../../../../core/cli/geo/ring-queries/shown-status.ts';
import { troubleLines } from '../../../../../core/cli/geo/output/explanation-text.ts';
import type { Readiness } from '../../../../../core/ring/view/explanation.ts';

const counts = { errors: 0, authenticationFailures: 0, invalid: 0 };
const peer = (
  address: string,
  role: 'site' | 'arbitrator',
  lastReceived = '2026-11-20 12:57:30',
) => ({
  role,
  address,
  lastReceived,
  sent: { packets: 4, errors: 1, resends: 0 },
  received: { packets: 0, ...counts },
});

const ring: ShownRing = {
  name: 'booth',
  server: '192.0.2.11',
  tickets: [
    {
      ticket: 'web',
      state: 'granted',
      leader: '192.0.2.11',
      expires: '2026-11-20 12:57:35',
      commitPendingUntil: '2026-11-20 12:57:32',
      mode: 'automatic',
    },
  ],
  warnings: [],
  peers: [peer('192.0.2.12', 'site'), peer('192.0.2.13', 'arbitrator')],
  holdsUsualLock: true,
};

const verdicts: readonly TicketVerdict[] = [
  {
    ticket: 'web',
    state: 'down',
    weight: 'error',
    text: 'DOWN at 192.0.2.11: apache does not start (apache2ctl: not found); next: 192.0.2.12 (ready)',
    next: { member: null, command: 'geo move web 192.0.2.12' },
  },
  {
    ticket: 'db',
    state: 'up',
    weight: 'good',
    text: 'up at 192.0.2.12 for 3 days; next: 192.0.2.11 (ready)',
    next: null,
  },
];

const known = (address: string, isThere = true) => ({
  address,
  isThere,
  isGeobooth: true,
  version: '1',
  protocol: '1.3',
  clock: null,
});
const readiness: Readiness = {
  server: '192.0.2.11',
  takenEpochMs: 0,
  members: 3,
  quorum: 2,
  present: 2,
  spare: 0,
  absent: ['192.0.2.13'],
  tickets: [],
  peers: [{ ...known('192.0.2.12'), heardAgoMs: 6400 }, known('192.0.2.13', false)],
  findings: [
    {
      state: 'version-differs',
      weight: 'notice',
      member: '192.0.2.12',
      next: null,
      message: '192.0.2.12 runs geobooth 2, other members run 1',
    },
    {
      state: 'ticket-standby',
      weight: 'error',
      member: '192.0.2.12',
      message: 'db: the ticket is in standby',
      next: 'geo booth ticket unstandby db',
    },
  ],
};

const cluster: ClusterState = {
  kind: 'embedded',
  nodes: [],
  hasQuorum: true,
  path: '/var/lib/geobooth/booth/cib.xml',
  guardTrouble: null,
  drains: [],
  fencing: null,
  longestStops: {},
  resources: [
    {
      id: 'apache',
      agent: 'ocf:heartbeat:apache',
      group: null,
      tickets: ['web'],
      state: 'failed',
      node: 'alpha',
      nodes: ['alpha'],
      reason: 'bad \u001b[2J thing',
      instances: [{ id: 'apache', node: 'alpha', state: 'FAILED', flags: ['blocked'] }],
    },
    {
      id: 'db',
      agent: 'ocf:heartbeat:pgsql',
      group: null,
      tickets: [],
      state: 'promoted',
      node: 'beta',
      nodes: ['alpha', 'beta'],
      reason: '',
      instances: [
        { id: 'db', node: 'beta', state: 'Promoted', flags: [] },
        { id: 'db', node: 'alpha', state: 'Unpromoted', flags: [] },
      ],
    },
  ],
};

const status: ShownStatus = { verdicts, ring, readiness, cluster };

test('begins with what is so, why, and what to type; then members, then what runs here', () => {
  expect(renderStatus(status, plain)).toBe(`\
web  DOWN at 192.0.2.11: apache does not start (apache2ctl: not found);
     next: 192.0.2.12 (ready)
     on any member: geo move web 192.0.2.12
db   up at 192.0.2.12 for 3 days; next: 192.0.2.11 (ready)

Ring booth as 192.0.2.11 sees it: 2 of 3 members can vote: the loss of 1 more
  member stops all tickets
  192.0.2.12  site: answered 6.4 s ago
  192.0.2.13  arbitrator: DOES NOT ANSWER, last heard 2026-11-20 12:57:30

Problems:
  192.0.2.12: db: the ticket is in standby
    on 192.0.2.12: geo booth ticket unstandby db
Notes:
  192.0.2.12 runs geobooth 2, other members run 1

Resources of this site:
  apache  failed on alpha (blocked): bad \\x1b[2J thing [web]
  db      promoted on beta; unpromoted on alpha
`);
});

test('a remedy at the holder is another way than the move that is suggested above it', () => {
  const next = { member: null, command: 'geo move db 192.0.2.13' };
  const page = (holder: string): string => {
    const about = { standing: 'held' as const, summary: '', standbySites: [], next, holder };
    const tickets = [{ ticket: 'db', ...about }];
    const findings = readiness.findings.map((one) => ({ ...one, ticket: 'db' }));
    return renderStatus({ ...status, readiness: { ...readiness, findings, tickets } }, plain);
  };
  const remedy = 'on 192.0.2.12: geo booth ticket unstandby db';
  expect(page('192.0.2.12')).toContain(`    or, instead of the move, ${remedy}\n`);
  expect(page('192.0.2.11')).toContain(`    ${remedy}\n`);
});

test('why this site lost a ticket is told until the ticket is lost again', () => {
  const lostEpochMs = new Date(2026, 10, 27, 9, 12, 30).getTime();
  const drains = [{ ticket: 'old', lostEpochMs, tookMs: 2149, waitingFor: [] }];
  const page = (event: string, by: string, site = '192.0.2.11'): string => {
    const since = { eventId: '1', epochMs: lostEpochMs + 5000, message: '', event, by, site };
    const about = { standing: 'unheld' as const, summary: '', standbySites: [], holder: null };
    const tickets = [{ ticket: 'old', ...about, since }];
    const text = renderStatus(
      { ...status, readiness: { ...readiness, tickets }, cluster: { ...cluster, drains } },
      plain,
    );
    return text.replaceAll(/\s+/g, ' ');
  };
  const lost = '192.0.2.11 began to stop the resources of old at 2026-11-27 09:12:30';
  const stopped = '; that took 2.1 s';
  expect(page('loss', 'expiry')).toContain(`${lost}, because the lease was not renewed${stopped}`);
  expect(page('revoke', 'operator')).toContain(`${lost}, because the ticket was revoked${stopped}`);
  expect(page('grant', 'failover', '192.0.2.12')).toContain(`${lost}${stopped}`);
  expect(page('revoke', 'operator', '192.0.2.12')).not.toContain('began to stop');
  const removed = {
    ...status,
    readiness: { ...readiness, tickets: [] },
    cluster: { ...cluster, drains },
  };
  expect(renderStatus(removed, plain)).not.toContain('began to stop');
});

test('colours only support the words', () => {
  const page = renderStatus(status, coloured);
  expect(page).toContain('\u001b[31mDOWN at');
  // eslint-disable-next-line no-control-regex
  expect(page.replaceAll(/\u001b\[\d+m/g, '')).toBe(renderStatus(status, plain));
});

test('fits 80 columns, also with the longest names, and loses none', () => {
  const ticket = 'a-ticket-with-the-longest-name-that-booth-takes-of-63-characters';
  const address = '2001:db8:1234:5678:9abc:def0:1234:5678';
  const resource = `resource-${ticket}`;
  const [first] = cluster.resources;
  if (first === undefined) throw new Error('a resource is shown');
  const page = renderStatus(
    {
      verdicts: verdicts.map((one) => ({
        ...one,
        ticket,
        text: one.text.replaceAll(/192\.0\.2\.\d+/g, address),
        next: { member: address, command: `geo move ${ticket} ${address}` },
      })),
      ring: { ...ring, server: address, peers: [peer(address, 'arbitrator')] },
      readiness: { ...readiness, peers: [known(address, false)] },
      cluster: { ...cluster, resources: [{ ...first, id: resource, tickets: [ticket] }] },
    },
    plain,
  );
  expect(page.split('\n').filter((line) => line.length > 80)).toEqual([]);
  for (const name of [ticket, address, resource]) expect(page).toContain(name);
  expect(page).toContain(`geo move \\\n`);
});

describe('what is wrong with this host', () => {
  const page = (wrong: Partial<ClusterState>): string =>
    renderStatus(
      { ...status, ring: null, readiness: null, cluster: { ...cluster, ...wrong } },
      plain,
    );

  test('its guard', () => {
    expect(page({ guardTrouble: 'the watchdog\u0007 is busy' })).toContain(
      '\n\nthe guard of this host does not work: the watchdog\\x07 is busy\n\n',
    );
  });

  test('a lost ticket whose resources still run, one whose have stopped, and fencing', () => {
    const lostEpochMs = new Date(2026, 10, 27, 9, 12, 30).getTime();
    const waitingFor = [{ resource: 'ip', reason: 'stop \u0007failed', isBlocked: true }];
    const text = page({
      drains: [
        { ticket: 'old', lostEpochMs, tookMs: 2149, waitingFor: [] },
        { ticket: 'web', lostEpochMs, tookMs: null, waitingFor },
      ],
      fencing: {
        reason: 'ticket web',
        sinceEpochMs: lostEpochMs,
        phase: 'failed',
        detail: 'no\nwire',
      },
    });
    expect(text).toContain(`
switch this host off by hand: its fencing fails since 2026-11-27 09:12:30 (no
  wire); cause: ticket web
ticket web was lost here at 2026-11-27 09:12:30, but these resources may still
  run: ip (stop \\x07failed)
`);
    expect(text).toContain(
      '  this host began to stop the resources of old at 2026-11-27 09:12:30; that took\n    2.1 s\n',
    );
  });

  test('the nodes of its cluster', () => {
    const nodes = [
      { name: 'alpha', state: 'online' },
      { name: 'beta', state: 'unclean' },
    ] as const;
    const missingDaemons = ['pacemaker-fenced'];
    const text = page({ kind: 'pacemaker', hasQuorum: false, nodes, dc: 'alpha', missingDaemons });
    expect(text).toContain(
      'these daemons of the cluster do not run on this host: pacemaker-fenced\n',
    );
    expect(text).toContain('has no quorum of nodes: it starts nothing\n');
    expect(text).toContain('  nodes: alpha online, beta unclean; DC: alpha; quorum: NO\n');
  });
});

test('the short form names the worst finding', () => {
  const [, found] = readiness.findings;
  const findings = found === undefined ? [] : [found, found, found];
  expect(troubleLines({ ...readiness, findings })).toEqual([
    '2 of 3 members can vote: the loss of 1 more member stops all tickets',
    '  error: ticket-standby at 192.0.2.12: db: the ticket is in standby (and 2 more: geo booth status --full)',
  ]);
});

test('leases, packets and agents are details', () => {
  expect(detailTables(ring, cluster.resources)).toBe(`\
Ticket  Held by     Lease until          Mode
web     192.0.2.11  2026-11-20 12:57:35  automatic  starts at 2026-11-20 12:57:32

Peer        Role        Last heard           Sent / received  Errors
192.0.2.12  site        2026-11-20 12:57:30  4 / 0            1
192.0.2.13  arbitrator  2026-11-20 12:57:30  4 / 0            1

Resource  Agent                 Group
apache    ocf:heartbeat:apache
db        ocf:heartbeat:pgsql
`);
});

test('says in words that there is nothing', () => {
  const nothing = { verdicts: [], ring: null, readiness: null, cluster: null };
  expect(renderStatus(nothing, plain)).toBe(
    'no tickets are configured\n\nno resources on this host\n',
  );
});
