/** Translates the options of the tools of Pacemaker and rgmanager; an option that is not listed here gets no command. */
import { parseArgs } from 'node:util';
import { byPcs, type Instead, noMatch, offer, ticketCommand } from './offer.ts';

/** Typed options by their long name; a switch has an empty value. */
type Typed = ReadonlyMap<string, string>;

/** `known`: options such as `r,resource=` (short name, long name, takes a value), separated by spaces. */
function readOptions(words: readonly string[], known: string): Typed | null {
  const options = Object.fromEntries(
    known.split(' ').map((one) => {
      const [name = '', short] = one.replace('=', '').split(',').toReversed();
      const type = one.endsWith('=') ? ('string' as const) : ('boolean' as const);
      return [name, short === undefined ? { type } : { type, short }];
    }),
  );
  try {
    const given = Object.entries(parseArgs({ args: [...words], options }).values);
    // geo takes an empty value for a removal.
    if (given.some(([, value]) => value === '')) return null;
    return new Map(given.map(([name, value]) => [name, typeof value === 'string' ? value : '']));
  } catch {
    return null;
  }
}

type Form = readonly [known: string, answer: (typed: Typed) => string | null];

/** The first form counts that knows all typed options and has an answer. */
const tool =
  (topic: string, ...forms: readonly Form[]): Instead =>
  (words) =>
    forms.flatMap(([known, answer]) => {
      const typed = readOptions(words, known);
      return (typed === null ? null : answer(typed)) ?? [];
    })[0] ?? noMatch(topic);

/** A form that needs one of the options in `verbs`, whose value it gets. */
const on = (
  verbs: string,
  others: string,
  answer: (typed: Typed, value: string) => string | null,
): Form => [
  `${verbs} ${others}`,
  (typed) => {
    const names = verbs.split(' ').map((one) => one.replace(/^.,|=$/g, ''));
    const [value, ...more] = names.flatMap((name) => typed.get(name) ?? []);
    return value === undefined || more.length > 0 ? null : answer(typed, value);
  },
];

const ticketVerb = (option: string, verb: string): Form =>
  on(option, 't,ticket= f,force', (typed) =>
    offer(ticketCommand(verb), typed.get('ticket') ?? 'TICKET'),
  );

export const crmTicket = tool(
  'booth ticket',
  ticketVerb('g,grant', 'grant'),
  ticketVerb('r,revoke', 'revoke'),
  ticketVerb('s,standby', 'standby'),
  ticketVerb('a,activate', 'unstandby'),
  ticketVerb('c,cleanup', 'cleanup'),
  ['t,ticket= l,info L,details w,raw q,query-xml G,get-attr=', () => offer('booth status')],
);

const resourceIn = (typed: Typed): string => typed.get('resource') ?? 'RESOURCE';
const nodeIn = (typed: Typed): string | undefined =>
  typed.get('node') ?? typed.get('host') ?? typed.get('uname');
const placed = 'r,resource= N,node= H,host=';
const parameter = 'r,resource= m,meta z,utilization';

function setParameter(typed: Typed, pair: string): string {
  const verb = ['meta', 'utilization'].find((name) => typed.has(name)) ?? 'update';
  return offer('resource', verb, resourceIn(typed), pair);
}

/** crmsh and crm_resource leave a constraint behind; without a node it bans the current node. */
export function moveOrBan(resource: string, node?: string, time?: string, isBan = false): string {
  const isKeptOff = isBan || node === undefined;
  const lifetime = time === undefined ? [] : `lifetime=${time}`;
  const command = offer(
    isKeptOff ? 'resource ban' : 'resource move-with-constraint',
    resource,
    node,
    lifetime,
  );
  return isKeptOff
    ? `${command}, which stops the resource if no other node of this site can run it; to move it to another site, move its ticket: geo move TICKET SITE`
    : command;
}

export const crmResource = tool(
  'resource',
  on('C,cleanup R,refresh P,reprobe', 'r,resource=', (typed) =>
    offer('resource cleanup', typed.get('resource')),
  ),
  on('M,move B,ban', `${placed} u,lifetime=`, (typed) =>
    moveOrBan(resourceIn(typed), nodeIn(typed), typed.get('lifetime'), typed.has('ban')),
  ),
  on('U,clear un-move', placed, (typed) =>
    offer('resource clear', resourceIn(typed), nodeIn(typed)),
  ),
  on('restart', 'r,resource=', (typed) => offer('resource restart', resourceIn(typed))),
  on('p,set-parameter=', `${parameter} v,parameter-value=`, (typed, name) =>
    setParameter(typed, `${name}=${typed.get('parameter-value') ?? 'VALUE'}`),
  ),
  on('d,delete-parameter=', parameter, (typed, name) => setParameter(typed, `${name}=`)),
  on('q,query-xml g,get-parameter=', parameter, (typed) =>
    offer('resource config', resourceIn(typed)),
  ),
  [
    'r,resource= L,list l,list-raw W,locate',
    (one) => offer('resource status', one.get('resource')),
  ],
);

/** The commands that change and show a section. Attributes that last until a reboot have none. */
function sectionOf(typed: Typed): readonly [change: string, show: string, node?: string] | null {
  const [node, lifetime] = [nodeIn(typed), typed.get('lifetime')];
  if (lifetime !== undefined && lifetime !== 'forever') return null;
  const type = typed.get('type') ?? ((node ?? lifetime) === undefined ? 'crm_config' : 'nodes');
  if (type === 'nodes') return ['node attribute', 'node attribute', node ?? 'NODE'];
  if (node !== undefined) return null;
  if (type === 'rsc_defaults') return ['resource defaults update', 'resource defaults'];
  if (type === 'op_defaults') return ['resource op defaults update', 'resource op defaults'];
  return type === 'crm_config' ? ['property set', 'property config'] : null;
}

const ofNode = 'N,node= U,uname= l,lifetime=';

export const crmAttribute = tool('node attribute" or "geo help property set', [
  `${ofNode} t,type= n,name= v,update= D,delete G,query q,quiet`,
  (typed) => {
    const [change, show, node] = sectionOf(typed) ?? [];
    const value = typed.get('update') ?? typed.get('delete');
    if (change === undefined || show === undefined || typed.size === 0) return null;
    if (value === undefined) return offer(show, node);
    return offer(change, node, `${typed.get('name') ?? 'NAME'}=${value}`);
  },
]);

export const crmStandby = tool(
  'node standby',
  on('v,update= D,delete', ofNode, (typed, value) => {
    if (sectionOf(typed) === null) return null;
    if (/^(?:on|true|yes|y|1)$/i.test(value)) return offer('node standby', nodeIn(typed));
    return /^(?:off|false|no|n|0|)$/i.test(value) ? offer('node unstandby', nodeIn(typed)) : null;
  }),
  [`${ofNode} G,query`, () => offer('status --full')],
);

export const crmFailcount = tool(
  'resource cleanup',
  on('D,delete', 'r,resource=', (typed) => offer('resource cleanup', resourceIn(typed))),
  [`${placed} G,query`, (typed) => offer('resource failcount', typed.get('resource'))],
);

export const crmSimulate = tool('simulate', [
  'x,xml-file= L,live-check S,simulate R,run s,show-scores',
  (typed) => offer(typed.has('xml-file') ? 'simulate --cib' : 'simulate', typed.get('xml-file')),
]);

export const crmVerify = tool(
  'simulate',
  on('x,xml-file=', 'V,verbose', (_, file) => offer('simulate --cib', file)),
  ['L,live-check V,verbose', () => '"geo simulate" and "geo check"'],
);

export const stonithAdmin = tool(
  'stonith',
  on('B,reboot=', 'V,verbose', (_, node) => byPcs('fence', node)),
  on('F,fence=', 'V,verbose', (_, node) => byPcs('fence', node, '--off')),
  on('C,confirm=', 'V,verbose', (_, node) => byPcs('confirm', node)),
  ['L,list-registered l,list= V,verbose', () => offer('stonith status')],
);

/** A service of rgmanager is a resource or a group here. */
export const clusvcadm = tool(
  'resource',
  on('e,enable=', 'q,quiet', (_, name) => offer('resource enable', name)),
  on('d,disable= s,stop=', 'q,quiet', (_, name) => offer('resource disable', name)),
  on('R,restart=', 'q,quiet', (_, name) => offer('resource restart', name)),
  on('r,relocate=', 'm,member=', (one, name) => offer('resource move', name, one.get('member'))),
  ['q,quiet', () => offer('resource status')],
);

const members = (): string => '"geo status", which shows the members of the ring';

export const cfgtool = tool(
  'booth',
  on('R,reload', 'b,brief', () => offer('booth reload')),
  ['s,status n,nodes b,brief', members],
);
export const quorumtool = tool('booth member', ['s,status l,list i,ip H,hex p,plain', members]);
export const cmapctl = tool('booth', ['g,get= b,binary', () => offer('booth config')]);
export const cmanTool: Instead = ([verb = 'status']) =>
  ['status', 'nodes'].includes(verb) ? members() : noMatch('booth');
export const crmNode = tool('booth member', [
  'l,list n,name i,cluster-id p,partition q,quorum',
  () => offer('status --full'),
]);
