// Ring files as data, and the edits that people make to them. A service is what an agent acts on, whatever its resource is called.
import { readRingDescription } from '../../../core/apply/file/read-file.ts';
import { wantedRing } from '../../../core/apply/file/wanted-ring.ts';
import { parseAgentName, readAgentMetadata } from '../../../core/cluster/cib/agent-metadata.ts';

export const ADDRESSES = { paris: '10.0.0.1', lyon: '10.0.0.2', nice: '10.0.0.3' };

const AGENTS = { volume: 'Filesystem', address: 'IPaddr2', program: 'anything' };

const agents = new Map();

export const agentNamed = (text: string) =>
  agents.get(text) ?? agents.set(text, describeAgent(text)).get(text);

function describeAgent(text: string) {
  const name = parseAgentName(text);
  const { value: metadata } = readAgentMetadata(
    `<resource-agent name="${name.type}"><parameters>
      <parameter name="service" required="1"><content type="string"/></parameter>
      <parameter name="option"><content type="string"/></parameter></parameters>
      <actions><action name="start" timeout="20s"/><action name="stop" timeout="20s"/></actions></resource-agent>`,
    text,
  );
  return { name, metadata, trouble: '' };
}

export interface Resource {
  name: string;
  kind: keyof typeof AGENTS;
  service: string;
  option?: string;
  was?: string;
}

/** Each resource comes after the one above it. */
export interface Ticket {
  name: string;
  resources: Resource[];
  was?: string;
}

const resource = (name: string, kind: Resource['kind']) => ({ name, kind, service: name });

export const firstFile = (): Ticket[] => [
  {
    name: 'shop',
    resources: [resource('data', 'volume'), resource('vip', 'address'), resource('db', 'program')],
  },
  { name: 'mail', resources: [resource('mx', 'address'), resource('smtp', 'program')] },
];

export function wantedFrom(tickets: readonly Ticket[], sites: readonly string[], prunes: boolean) {
  const content = {
    sites: Object.fromEntries(sites.map((site) => [site, ADDRESSES[site]])),
    arbitrators: sites.length === 2 ? { cloud: '10.0.0.9' } : {},
    tickets: Object.fromEntries(
      tickets.map(({ name, was, resources }) => [
        name,
        {
          was,
          expire: '120',
          'start-at': 'paris',
          resources: resources.map(({ kind, service, option, ...names }) => ({
            ...names,
            agent: `ocf:heartbeat:${AGENTS[kind]}`,
            parameters: { service, option },
          })),
        },
      ]),
    ),
  };
  const read = readRingDescription(Buffer.from(JSON.stringify(content)), 'ring.json', []);
  const file = read.ok
    ? wantedRing(read.value, { addressOf: (one) => one, prunes, kinds: [] })
    : read;
  if (!file.ok) throw new Error(JSON.stringify(file.error));
  return file.value;
}

/** By service: its ticket, its resource, and the service that it comes after. */
export const servicesOf = (tickets: readonly Ticket[]) =>
  new Map(
    tickets.flatMap((ticket) =>
      ticket.resources.map((one, at) => [
        one.service,
        { ...one, ticket, first: ticket.resources[at - 1]?.service ?? null },
      ]),
    ),
  );

/** Each edit changes the tickets in place. `pick` chooses from a list, and `mark` makes new names unique. */
export const edits = {
  add: ({ ticket, pick, mark }) =>
    ticket.resources.splice(pick([...ticket.resources.keys(), ticket.resources.length]), 0, {
      ...resource(`new${mark}`, pick(Object.keys(AGENTS))),
      isNew: true,
    }),
  remove: ({ ticket, one }) => ticket.resources.splice(ticket.resources.indexOf(one), 1),
  rename: ({ one, mark }) => {
    if (!one.isNew) one.was ??= one.name;
    one.name += mark;
  },
  'rename without was': ({ one, mark }) => {
    one.name += mark;
    one.isNew = true;
    delete one.was;
  },
  reorder: ({ ticket, one, pick }) => {
    ticket.resources.splice(ticket.resources.indexOf(one), 1);
    ticket.resources.splice(pick([...ticket.resources.keys(), ticket.resources.length]), 0, one);
  },
  'change an option': ({ one, mark }) => (one.option = mark),
  'change the service': ({ one, mark }) => (one.service += mark),
  'move to another ticket': ({ tickets, ticket, one, pick }) => {
    const { resources } = pick(tickets.filter((other) => other !== ticket));
    ticket.resources.splice(ticket.resources.indexOf(one), 1);
    resources.splice(pick([...resources.keys(), resources.length]), 0, one);
  },
  'move under a new name': (choice) => {
    edits['rename without was'](choice);
    edits['move to another ticket'](choice);
  },
  'rename the ticket': ({ ticket, mark }) => {
    if (!ticket.isNew) ticket.was ??= ticket.name;
    ticket.name += mark;
  },
  'rename the ticket without was': ({ ticket, mark }) => {
    ticket.name += mark;
    ticket.isNew = true;
    delete ticket.was;
  },
  'replace the ticket': (choice) => {
    edits['rename the ticket without was'](choice);
    for (const one of choice.ticket.resources) edits['rename without was']({ ...choice, one });
  },
};

/** Applies the named edits to the first file. An edit may name its resource, as in `rename:data`. */
export function editedFile(names: readonly string[], choose: (count: number) => number): Ticket[] {
  const tickets = firstFile();
  const pick = (all) => all[choose(all.length)];
  for (const [at, text] of names.entries()) {
    const [edit, service] = text.split(':');
    const all = tickets.flatMap((ticket) => ticket.resources.map((one) => ({ ticket, one })));
    const target = all.find(({ one }) => one.service === service) ?? pick(all);
    edits[edit]({ ...target, tickets, pick, mark: `-${at}` });
  }
  return tickets.map(({ name, was, resources }) => ({
    name,
    was,
    resources: resources.map(({ isNew: _, ...one }) => one),
  }));
}
