/**
 * The CIB of a virtual Pacemaker cluster, with as much of `cibadmin` and `crm_ticket` as geobooth uses. The tests of a
 * Pacemaker site and the simulator run on it; `virtual-cib.test.ts` compares it with the real tools.
 */
import {
  type XmlElement,
  childElements,
  element,
  writeXml,
} from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import type { ToolCall } from '../../pacemaker/contract.ts';
import {
  type StoredTicket,
  ticketOf,
  type ToolExit,
} from '../../pacemaker/crm-ticket-arguments.ts';
import { select, type CibNode } from './xpath.ts';

export interface VirtualCib {
  readonly root: CibNode;
  /** Changes and answers as the tool does. */
  readonly answer: (call: Pick<ToolCall, 'tool' | 'args' | 'input'>) => ToolExit;
  /** null: the cluster does not know the ticket. */
  readonly ticket: (name: string) => StoredTicket | null;
  /**
   * When the nodes lose the right to run what is tied to the ticket; null: no rule says so. 0: they do not have it.
   */
  readonly leaseEndMs: (ticket: string) => number | null;
  /** Differs when anything about the ticket does. */
  readonly textOf: (ticket: string) => string;
}

const ABSENT: ToolExit = { code: 105, stdout: '', detail: 'No such device or address' };
const done = (stdout = ''): ToolExit => ({ code: 0, stdout, detail: '' });

/** A cluster of one node, in which a resource of the same name is tied to each ticket. */
export function virtualCib(tickets: readonly string[] = [], version = '2.1.5'): VirtualCib {
  const ties = tickets.map(
    (name) => `<rsc_ticket id="tie-${name}" ticket="${name}" rsc="${name}"/>`,
  );
  const root =
    parse(`<cib><configuration><constraints>${ties.join('')}</constraints></configuration>
    <status><node_state id="1" uname="n1" in_ccm="true"/><tickets/></status></cib>`);
  const find = (name: string): CibNode | null =>
    select(root, `/cib/status/tickets/ticket_state[@id='${name}']`)[0] ?? null;
  const dateIn = (path: string, name: string): number =>
    Date.parse(select(root, path)[0]?.attributes.get(name) ?? '') || 0;
  const leaseEndMs = (ticket: string): number | null => {
    const id = `geobooth-lease-${ticket}`;
    const rule = `/cib/configuration/constraints/rsc_location[@id='${id}-1']`;
    if (select(root, rule).length === 0) return null;
    const ownDate = `${rule}/rule/date_expression`;
    const isByNode = select(root, `${rule}/rule/expression`).length > 0;
    const given = `/cib/status/node_state/transient_attributes/instance_attributes[@id-ref='${id}-until']`;
    const dated = `/cib/status/instance_attributes/rule/date_expression[@id='${id}-until-end']`;
    const byNodeMs = isByNode && select(root, given).length > 0 ? dateIn(dated, 'end') : 0;
    // After a change of Pacemaker's version the rule has both conditions, and forbids only when both are true.
    return Math.max(dateIn(ownDate, 'start'), byNodeMs);
  };
  return {
    root,
    answer: ({ tool, args, input }) =>
      args[0] === '--version'
        ? done(`Pacemaker ${version}\n`)
        : tool === 'cibadmin'
          ? cibadmin(root, args, input)
          : crmTicket(root, find, args),
    ticket: (name) => {
      const found = find(name);
      return found === null ? null : ticketOf(elementOf(found, false));
    },
    leaseEndMs,
    textOf: (name) =>
      `${[...(find(name)?.attributes ?? [])].join(' ')} ${String(leaseEndMs(name))}`,
  };
}

function cibadmin(root: CibNode, args: readonly string[], input: string): ToolExit {
  const option = (name: string): string => args[args.indexOf(name) + 1] ?? '';
  const found = args.includes('--xpath') ? select(root, option('--xpath')) : [];
  switch (args[0]) {
    case '--query': {
      const [first] = found;
      if (first === undefined) return ABSENT;
      const parts = found.map((one) => elementOf(one, !args.includes('--no-children')));
      return done(
        writeXml(
          parts[1] === undefined
            ? elementOf(first, !args.includes('--no-children'))
            : element('xpath-query', {}, parts),
        ),
      );
    }
    case '--modify': {
      if (args.includes('--xml-pipe')) {
        merge(root, parse(input));
        return done();
      }
      const [target] = found;
      if (target === undefined) return ABSENT;
      merge(target, parse(option('--xml-text')));
      return done();
    }
    case '--delete-all':
      remove(root, new Set(found));
      return done();
    default:
      return { code: 64, stdout: '', detail: `unknown option ${String(args[0])}` };
  }
}

const stateXml = (found: CibNode): ToolExit =>
  done(`State XML:\n\n${writeXml(elementOf(found, true))}\n`);

function crmTicket(
  root: CibNode,
  find: (name: string) => CibNode | null,
  [, name = '', ...args]: readonly string[],
): ToolExit {
  const [all] = select(root, '/cib/status/tickets');
  if (name === '') return all === undefined ? ABSENT : stateXml(all);
  const ticket = find(name);
  if (args[0] === '-q') return ticket === null ? ABSENT : stateXml(ticket);
  if (args[0] === '-C') {
    remove(root, new Set(ticket === null ? [] : [ticket]));
    return done();
  }
  const attributes = new Map<string, string>();
  args.forEach((arg, index) => {
    if (arg === '-g' || arg === '-r') attributes.set('granted', String(arg === '-g'));
    if (arg === '-D') ticket?.attributes.delete(args[index + 1] ?? '');
    if (arg !== '-S') return;
    attributes.set(args[index + 1] ?? '', (args[index + 2] ?? '').replace('--attr-value=', ''));
  });
  const state = {
    name: 'ticket_state',
    attributes: new Map([['id', name], ...attributes]),
    children: [],
  };
  if (all !== undefined) merge(all, { name: 'tickets', attributes: new Map(), children: [state] });
  return done();
}

function parse(text: string): CibNode {
  const read = readXml(text);
  if (!read.ok) throw new Error(read.error.message);
  return nodeOf(read.value);
}

const nodeOf = (of: XmlElement): CibNode => ({
  name: of.name,
  attributes: new Map(of.attributes),
  children: childElements(of).map(nodeOf),
});

const elementOf = ({ name, attributes, children }: CibNode, isWhole: boolean): XmlElement =>
  element(
    name,
    Object.fromEntries(attributes),
    isWhole ? children.map((one) => elementOf(one, true)) : [],
  );

/** Elements are the same if name and id are. */
function merge(into: CibNode, from: CibNode): void {
  for (const [name, value] of from.attributes) into.attributes.set(name, value);
  for (const child of from.children) {
    const id = child.attributes.get('id');
    const own = into.children.find(
      (one) => one.name === child.name && one.attributes.get('id') === id,
    );
    if (own === undefined) into.children.push(child);
    else merge(own, child);
  }
}

function remove(from: CibNode, gone: ReadonlySet<CibNode>): void {
  from.children = from.children.filter((child) => !gone.has(child));
  for (const child of from.children) remove(child, gone);
}
