/** The commands `geo property …`, `geo node …`, `geo tag …`, `geo cluster …`, `geo config`. */
import { cibFlags, editFlags, type Command } from '../../terminal/command.ts';

const showFlags = [...cibFlags, '--output-format'] as const;

const settings = () => import('../cluster-options/settings-change.ts');
const showing = () => import('../show-cluster/settings-show.ts');
const cib = () => import('../show-cluster/cluster-cib.ts');
const tags = () => import('../cluster-options/tag.ts');

export const propertyCommands: readonly Command[] = [
  {
    name: 'property config|property|property list|property show',
    takes: '[<property>...]',
    does: 'show cluster properties',
    flags: [...showFlags, '--all', '--defaults'],
    example: 'property config --all',
    run: async (...call) => (await showing()).propertyShow(...call),
  },
  {
    name: 'property set',
    takes: '<property>=[<value>]...',
    does: 'set cluster properties; an empty value removes a property',
    flags: editFlags,
    example: 'property set maintenance-mode=true',
    run: async (...call) => (await settings()).propertySet(...call),
  },
  {
    name: 'property unset',
    takes: '<property>...',
    does: 'remove cluster properties; their defaults apply again',
    flags: editFlags,
    example: 'property unset maintenance-mode',
    run: async (...call) => (await settings()).propertyUnset(...call),
  },
];

const nodeVerbs: readonly Command[] = [
  {
    name: 'node standby',
    takes: '[<node>...]',
    does: 'put nodes in standby, so that they run no resources; default: this node',
    flags: [...editFlags, '--all'],
    example: 'node standby',
    run: async (...call) => (await settings()).nodeStandby(...call),
  },
  {
    name: 'node unstandby',
    takes: '[<node>...]',
    does: 'take nodes out of standby, so that they can run resources again; default: this node',
    flags: [...editFlags, '--all'],
    example: 'node unstandby',
    run: async (...call) => (await settings()).nodeUnstandby(...call),
  },
  {
    name: 'node maintenance',
    takes: '[<node>...]',
    does: 'put nodes in maintenance mode: their resources are not started, stopped or monitored; default: this node',
    flags: [...editFlags, '--all'],
    example: 'node maintenance',
    run: async (...call) => (await settings()).nodeMaintenance(...call),
  },
  {
    name: 'node unmaintenance',
    takes: '[<node>...]',
    does: 'manage the resources on nodes again; default: this node',
    flags: [...editFlags, '--all'],
    example: 'node unmaintenance',
    run: async (...call) => (await settings()).nodeUnmaintenance(...call),
  },
];

const nodeValues: readonly Command[] = [
  {
    name: 'node attribute',
    takes: '[<node> [<name>=[<value>]...]]',
    does: 'show or set attributes of nodes, which rules can test; an empty value removes an attribute; --name NAME: show only attribute NAME',
    flags: editFlags,
    example: 'node attribute alpha rack=1',
    run: async (...call) => (await showing()).nodeAttribute(...call),
  },
  {
    name: 'node utilization',
    takes: '[<node> [<name>=[<number>]...]]',
    does: 'show or set the capacity of nodes, such as memory; --name NAME: show only capacity NAME',
    flags: editFlags,
    example: 'node utilization alpha memory=4096',
    run: async (...call) => (await showing()).nodeUtilization(...call),
  },
];

export const nodeCommands: readonly Command[] = [...nodeVerbs, ...nodeValues];

export const tagCommands: readonly Command[] = [
  {
    name: 'tag config|tag|tag list',
    takes: '[<tag>...]',
    does: 'list tags and their resources',
    flags: showFlags,
    example: 'tag config',
    run: async (...call) => (await tags()).tagConfig(...call),
  },
  {
    name: 'tag create',
    takes: '<tag> <resource>...',
    does: 'create a tag: one name for several resources',
    flags: editFlags,
    example: 'tag create all-web web-ip web-server',
    run: async (...call) => (await tags()).tagCreate(...call),
  },
  {
    name: 'tag update',
    takes: '<tag> [add <resource>...] [remove <resource>...]',
    does: 'change the resources of a tag, or their order',
    flags: [...editFlags, '--before', '--after'],
    example: 'tag update all-web add web-log',
    run: async (...call) => (await tags()).tagUpdate(...call),
  },
  {
    name: 'tag delete|tag remove',
    takes: '<tag>...',
    does: 'delete tags; their resources stay',
    flags: editFlags,
    example: 'tag delete all-web',
    run: async (...call) => (await tags()).tagDelete(...call),
  },
];

export const clusterCibCommands: readonly Command[] = [
  {
    name: 'cluster cib',
    takes: '[<file>] [scope=<section>]',
    does: 'print the CIB, or write it to a file for use with -f',
    flags: cibFlags,
    example: 'cluster cib new.xml',
    run: async (...call) => (await cib()).clusterCib(...call),
  },
  {
    name: 'cluster cib-push',
    takes: '<file> [scope=configuration] [diff-against=<file>]',
    does: 'apply the configuration in a file to the cluster',
    flags: [...editFlags],
    example: 'cluster cib-push new.xml --dry-run',
    run: async (...call) => (await cib()).clusterCibPush(...call),
  },
  {
    name: 'config|config show',
    takes: '',
    does: 'show the whole configuration of the cluster',
    flags: [...cibFlags, '--output-format'],
    example: 'config',
    run: async (...call) => (await cib()).configShow(...call),
  },
];

const alerts = () => import('../cluster-options/alert.ts');
const alertSettings = '[description=<text>] [options <name>=<value>...] [meta <name>=<value>...]';

export const alertCommands: readonly Command[] = [
  {
    name: 'alert create',
    takes: `path=<file> [id=<new id>] ${alertSettings}`,
    does: 'run a program at every event of resources, fencing and node attributes',
    flags: editFlags,
    example: 'alert create path=/usr/local/bin/tell-ops id=ops meta timeout=10s',
    run: async (...call) => (await alerts()).alertCreate(...call),
  },
  {
    name: 'alert update',
    takes: `<alert> [path=<file>] ${alertSettings}`,
    does: 'change an alert; an empty value removes an option',
    flags: editFlags,
    example: 'alert update ops options level=2',
    run: async (...call) => (await alerts()).alertUpdate(...call),
  },
  {
    name: 'alert delete|alert remove',
    takes: '<alert>...',
    does: 'delete alerts with all their recipients',
    flags: editFlags,
    example: 'alert delete ops',
    run: async (...call) => (await alerts()).alertDelete(...call),
  },
  {
    name: 'alert recipient add',
    takes: `<alert> value=<recipient> [id=<new id>] ${alertSettings}`,
    does: 'add a recipient to an alert: the program runs once for each recipient',
    flags: editFlags,
    example: 'alert recipient add ops value=ops@example.com',
    run: async (...call) => (await alerts()).recipientAdd(...call),
  },
  {
    name: 'alert recipient update',
    takes: `<recipient id> [value=<recipient>] ${alertSettings}`,
    does: 'change a recipient of an alert; an empty value removes an option',
    flags: editFlags,
    example: 'alert recipient update ops-recipient value=night@example.com',
    run: async (...call) => (await alerts()).recipientUpdate(...call),
  },
  {
    name: 'alert recipient delete|alert recipient remove',
    takes: '<recipient id>...',
    does: 'delete recipients of alerts',
    flags: editFlags,
    example: 'alert recipient delete ops-recipient',
    run: async (...call) => (await alerts()).recipientDelete(...call),
  },
  {
    name: 'alert config|alert|alert show',
    takes: '',
    does: 'show all alerts and their recipients',
    flags: [...cibFlags, '--output-format'],
    example: 'alert config',
    run: async (...call) => (await alerts()).alertConfig(...call),
  },
];
