/** Formats the details of `geo status --full` as tables: leases, packets between the members, agents. */
import Table from 'cli-table3';
import type { ShownResource } from '../../../cluster/scheduler/shown-resources.ts';
import type { ShownRing } from '../ring-queries/shown-status.ts';

/** null: no member has answered. */
export function detailTables(ring: ShownRing | null, resources: readonly ShownResource[]): string {
  const agents = resources.map(({ id, agent, group }) => [id, agent, group ?? '']);
  return [
    ...(ring === null ? [] : [ticketTable(ring), peerTable(ring)]),
    ...(agents.length === 0 ? [] : [tableOf(['Resource', 'Agent', 'Group'], agents)]),
  ].join('\n');
}

function ticketTable({ tickets }: ShownRing): string {
  const rows = tickets.map(({ ticket, state, leader, expires, mode, commitPendingUntil }) => [
    ticket,
    leader ?? state,
    expires ?? (state === 'granted' ? 'never' : ''),
    mode,
    commitPendingUntil === null ? '' : `starts at ${commitPendingUntil}`,
  ]);
  return tableOf(['Ticket', 'Held by', 'Lease until', 'Mode', ''], rows);
}

function peerTable({ peers }: ShownRing): string {
  if (peers.length === 0) return 'Peers: none\n';
  const rows = peers.map(({ role, address, lastReceived, sent, received }) => [
    address,
    role,
    lastReceived.startsWith('1970-01-01') ? 'never' : lastReceived,
    `${sent.packets} / ${received.packets}`,
    String(sent.errors + received.errors + received.authenticationFailures + received.invalid),
  ]);
  return tableOf(['Peer', 'Role', 'Last heard', 'Sent / received', 'Errors'], rows);
}

/** A table without frames, so that tools like `cut` and `awk` can split it. */
export function tableOf(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const blank = Object.fromEntries(frameParts.map((part) => [part, '']));
  const table = new Table({
    head: [...heads],
    chars: { ...blank, middle: '  ' },
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
  });
  table.push(...rows.map((row) => [...row]));
  const lines = table.toString().split('\n');
  return lines.map((line) => `${line.trimEnd()}\n`).join('');
}

const frameParts = [
  ...['top', 'top-mid', 'top-left', 'top-right'],
  ...['bottom', 'bottom-mid', 'bottom-left', 'bottom-right'],
  ...['left', 'left-mid', 'mid', 'mid-mid', 'right', 'right-mid'],
];
