/** The words of crmsh and of the tools of Pacemaker and Corosync, with the command of geo for each. */
import { setByCluster } from '../../../cluster/cib/cluster-property.ts';
import { splitAt, wordsBehind } from '../../terminal/options.ts';
import { colocation, location, order, ticketTie } from './crmsh-constraints.ts';
import { byPcs, type Instead, isName, isPair, noMatch, offer, ticketCommand } from './offer.ts';
import * as tools from './pacemaker-tools.ts';

/** A command that takes the typed words as they are, if all of them fit. */
const command =
  (start: string, missing?: string, fits = isName): Instead =>
  (words) =>
    words.every(fits) ? offer(start, words.length === 0 ? missing : words) : noMatch(start);

/** `crm configure show` prints the id of the usual block first; another block could have another effect. */
const options =
  (start: string, usual: RegExp): Instead =>
  (words) =>
    command(start, 'OPTION=VALUE', isPair)(words.slice(usual.test(words[0] ?? '') ? 1 : 0));

const isSettable = (word: string): boolean => !setByCluster.includes(word.replace(/=.*/s, ''));

const properties: Instead = (words) => {
  const rest = options(
    'property set',
    /^(?:\$id=)?cib-bootstrap-options:?$/,
  )(words.filter(isSettable));
  const isNamed = words.some((word) => word.startsWith('cluster-name='));
  return isNamed
    ? `${rest}; add cluster-name only at an embedded site: Pacemaker has it from Corosync`
    : rest;
};

/** A command that takes nothing of what was typed. */
const only =
  (start: string, about = ''): Instead =>
  () =>
    `"geo ${start}"${about}`;

/** `NAME… [meta NAME=VALUE…]`; null: there are other words. */
function namesAndMeta(words: readonly string[]) {
  const sections = splitAt(words, ['meta']);
  const meta = wordsBehind(sections, 'meta') ?? [];
  return sections.head.every(isName) && meta.every(isPair) ? { names: sections.head, meta } : null;
}

function group(words: readonly string[]): string {
  const { names = [], meta = [] } = namesAndMeta(words) ?? {};
  if (names.length < 2) return noMatch('resource group add');
  const add = offer('resource group add', names);
  return meta.length === 0 ? add : `${add}, then ${offer('resource meta', names[0], meta)}`;
}

/** crmsh names the clone first, then the resource in it. */
const cloned =
  (start: string): Instead =>
  (words) => {
    const { names = [], meta = [] } = namesAndMeta(words) ?? {};
    return names.length === 2 ? offer(start, names.toReversed(), meta) : noMatch(start);
  };

/** Parameters may stand anywhere in crmsh, but come first in geo. */
function primitive([id = 'ID', typed = 'AGENT', ...words]: readonly string[]): string {
  const agent = /^(?!(?:AGENT|params|op|meta)$)\w[\w.-]*$/.test(typed)
    ? `ocf:heartbeat:${typed}`
    : typed;
  // This only names the element around the operations.
  const isWrapper = (at: number): boolean =>
    words[at] === 'operations' && words[at + 1]?.startsWith('$id=') === true;
  const rest = words.filter(
    (word, at) =>
      !isWrapper(at) &&
      !isWrapper(at - 1) &&
      !(word === 'op_params' && /^OCF_CHECK_LEVEL=/.test(words[at + 1] ?? '')),
  );
  if (rest.some((word) => /=\*{3,}$/.test(word)))
    return 'repeat it with the real password, which crmsh shows as stars';
  const start = agent.startsWith('stonith:') ? 'stonith create' : 'resource create';
  const sections = splitAt(rest, ['params', 'op', 'meta']);
  const parameters = [...sections.head, ...(wordsBehind(sections, 'params') ?? [])];
  const others = sections.parts.filter(({ keyword }) => keyword !== 'params');
  const pairs = others.flatMap(({ keyword, words }) => words.slice(keyword === 'op' ? 1 : 0));
  const isDescribed = sections.head.some((word) => word.startsWith('description='));
  if (agent.startsWith('@') || isDescribed || ![...parameters, ...pairs].every(isPair))
    return noMatch(start);
  const more = others.flatMap(({ keyword, words }) => [keyword, ...words]);
  // The operations that an agent recommends have timeouts, which would win over op_defaults.
  const only = start === 'resource create' ? '--no-default-ops' : [];
  const created = offer(start, id, agent.replace(/^stonith:/, ''), parameters, more, only);
  return more.includes('monitor') ? created : `${created}, which adds a monitor`;
}

/** `RESOURCE [NODE] [LIFETIME]`. */
function migrate([resource = 'RESOURCE', ...rest]: readonly string[]): string {
  const time = rest.find((word) => /^PT?\d+[YMWDHS]/.test(word));
  const [node, ...more] = rest.filter((word) => word !== time);
  const isPlain = more.length === 0 && node !== 'force' && rest.every(isName);
  return isPlain ? tools.moveOrBan(resource, node, time) : noMatch('resource move-with-constraint');
}

function parameter([
  resource,
  verb,
  name = 'NAME',
  value = 'VALUE',
  more,
]: readonly string[]): string {
  if (more !== undefined) return noMatch('resource update');
  if (verb === 'show') return offer('resource config', resource);
  if (verb === 'delete') return offer('resource update', resource, `${name}=`);
  return verb === 'set'
    ? offer('resource update', resource, `${name}=${value}`)
    : noMatch('resource update');
}

const ticketVerbs = new Map([
  ['grant', 'grant'],
  ['revoke', 'revoke'],
  ['standby', 'standby'],
  ['activate', 'unstandby'],
  ['delete', 'cleanup'],
  ['show', 'explain'],
]);

function siteTicket([typed = '', ticket = 'TICKET', more]: readonly string[]): string {
  const verb = ticketVerbs.get(typed);
  return verb === undefined || more !== undefined
    ? noMatch('booth ticket')
    : offer(ticketCommand(verb), ticket);
}

function maintenance([state, resource, more]: readonly string[]): string {
  if ((state !== 'on' && state !== 'off') || more !== undefined) return noMatch('resource meta');
  const value = String(state === 'on');
  return resource === undefined
    ? offer('property set', `maintenance-mode=${value}`)
    : offer('resource meta', resource, `maintenance=${value}`);
}

const inRoleOnly =
  (role: string): Instead =>
  ([resource = 'RESOURCE', more]) =>
    more === undefined
      ? offer('resource meta', resource, `target-role=${role}`)
      : noMatch('resource meta');

/** geo sets no attributes that last only until a reboot. */
const transient: Instead = () => noMatch('node attribute');
const page = only('ui', ', which prints a link to the web page');

/** By the words that are typed; the longest name counts. */
export const foreignWords: Readonly<Record<string, Instead>> = {
  configure: only(
    'config',
    ' shows the configuration; "geo help" lists the commands that change it',
  ),
  'configure primitive': primitive,
  'configure group': group,
  'configure clone': cloned('resource clone'),
  'configure ms': cloned('resource promotable'),
  'configure order': order,
  'configure colocation': colocation,
  'configure location': location,
  'configure rsc_ticket': ticketTie,
  'configure property': properties,
  'configure node': () => noMatch('node attribute'),
  'configure alert': () => noMatch('alert create'),
  'configure rsc_defaults': options('resource defaults update', /^(?:\$id=)?rsc[\w-]*-options:?$/),
  'configure op_defaults': options('resource op defaults update', /^(?:\$id=)?op[\w-]*-options:?$/),
  'configure tag': ([id = 'TAG', ...ids]) => command('tag create')([id.replace(/:$/, ''), ...ids]),
  'configure fencing_topology': () => noMatch('stonith level add'),
  'configure show': only('config'),
  'configure delete': (words) =>
    `${command('resource delete', 'ID')(words)}, or for constraints ${command('constraint delete', 'ID')(words)}`,
  'resource start': command('resource enable', 'RESOURCE'),
  'resource stop': command('resource disable', 'RESOURCE'),
  'resource migrate': migrate,
  'resource unmigrate': command('resource clear', 'RESOURCE'),
  'resource unmove': command('resource clear', 'RESOURCE'),
  'resource param': parameter,
  'resource maintenance': ([resource = 'RESOURCE', state = 'on', ...more]) =>
    maintenance([state.replace('true', 'on').replace('false', 'off'), resource, ...more]),
  'resource promote': inRoleOnly('Promoted'),
  'resource demote': inRoleOnly('Unpromoted'),
  'resource scores': only('simulate'),
  'resource trace': () => noMatch('resource debug-monitor'),
  'node clearstate': ([node = 'NODE']) => byPcs('confirm', node),
  'node fence': ([node = 'NODE']) => byPcs('fence', node),
  'node online': command('node unstandby'),
  'node ready': command('node unmaintenance'),
  'node show': only('status --full'),
  'site ticket': siteTicket,
  'ra list': (words) => offer('resource agents', words.length === 0 ? [] : words.join(':')),
  'ra classes': only('resource standards'),
  'ra info': ([agent = 'AGENT']) => offer('resource describe', agent),
  'cluster health': only('doctor'),
  'cluster init': only(
    'booth setup',
    ', which creates a ring of sites; a site of one host creates its own CIB',
  ),
  'cluster geo_init': only('booth setup'),
  'cluster geo_join': only('join INVITATION'),
  'cluster geo_init_arbitrator': only('join INVITATION'),
  crm_mon: only('status'),
  crm_verify: tools.crmVerify,
  crm_simulate: tools.crmSimulate,
  crm_ticket: tools.crmTicket,
  crm_resource: tools.crmResource,
  crm_node: tools.crmNode,
  crm_standby: tools.crmStandby,
  crm_attribute: tools.crmAttribute,
  crm_failcount: tools.crmFailcount,
  crm_report: only('report'),
  cibadmin: only('cluster cib FILE', ', and "geo cluster cib-push FILE" for a changed one'),
  stonith_admin: tools.stonithAdmin,
  crmadmin: only('status --full'),
  crm_master: transient,
  attrd_updater: transient,
  crm_shadow: only('cluster cib FILE', '; with -f FILE every command works on that copy'),
  'corosync-cfgtool': tools.cfgtool,
  'corosync-quorumtool': tools.quorumtool,
  'corosync-cmapctl': tools.cmapctl,
  'corosync-keygen': () => '"booth-keygen FILE"',
  'corosync-notifyd': only('alert create path=PROGRAM'),
  assist: only('constraint colocation add'),
  options: only('help COMMAND', ', which lists the options of that command'),
  script: only('resource create', ' for each resource'),
  template: only('resource create', ' for each resource'),
  cibstatus: only('simulate', ' with --ticket-grant, --ticket-revoke or --node-down'),
  corosync: ([verb = 'show']) =>
    verb === 'reload'
      ? offer('booth reload')
      : ['show', 'get'].includes(verb)
        ? offer('booth config')
        : noMatch('booth'),
  maintenance,
  clustat: only('status'),
  clusvcadm: tools.clusvcadm,
  cman_tool: tools.cmanTool,
  ccs_tool: only('booth sync --activate'),
  mkqdisk: only('booth member add arbitrator ADDRESS', ', which replaces a quorum disk'),
  luci_admin: page,
  'system-config-cluster': page,
};
