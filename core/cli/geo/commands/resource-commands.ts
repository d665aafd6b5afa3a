/** The commands `geo resource …`. */
import { cibFlags, editFlags, type Command } from '../../terminal/command.ts';

const creationFlags = ['--disabled', '--no-default-ops', '--group', '--before', '--after'] as const;
const beside = ['--before', '--after'] as const;

const lifecycle: readonly Command[] = [
  {
    name: 'resource create',
    takes:
      '<new id> <agent> [<option>=<value>...] [op <operation> <option>=<value>...]... [meta <option>=<value>...] [clone|promotable [<clone id>] [<option>=<value>...]]',
    does: 'create a resource; the agent is STANDARD:[PROVIDER:]TYPE, or the type alone',
    flags: [...editFlags, ...creationFlags, '--ticket'],
    // Older releases of pcs had --master here, which is a spelling of --promoted.
    alsoTakes: ['--promoted'],
    example: 'resource create web-ip ocf:heartbeat:IPaddr2 ip=192.0.2.80 op monitor interval=10s',
    run: async (...call) =>
      (await import('../resource/resource-create.ts')).resourceCreate(...call),
  },
  {
    name: 'resource update',
    takes:
      '<resource> [<option>=[<value>]...] [op <operation> <option>=<value>...]... [meta <option>=[<value>]...]',
    does: 'change a resource; an empty value removes an option',
    flags: editFlags,
    example: 'resource update web-ip ip=192.0.2.81',
    run: async (...call) =>
      (await import('../resource/resource-create.ts')).resourceUpdate(...call),
  },
  {
    name: 'resource delete|resource remove',
    takes: '<resource>...',
    does: 'delete resources, and the constraints, tags and fencing levels that name them',
    flags: editFlags,
    example: 'resource delete web-ip',
    run: async (...call) =>
      (await import('../resource/resource-change.ts')).resourceDelete(...call),
  },
  {
    name: 'resource enable',
    takes: '<resource>...',
    does: 'allow the cluster to start disabled resources again',
    flags: editFlags,
    example: 'resource enable web-group',
    run: async (...call) =>
      (await import('../resource/resource-change.ts')).resourceEnable(...call),
  },
  {
    name: 'resource disable',
    takes: '<resource>...',
    does: 'stop resources until they are enabled',
    flags: [...editFlags, '--safe', '--no-strict', '--simulate', '--brief'],
    example: 'resource disable web-group --safe',
    run: async (...call) =>
      (await import('../resource/resource-disable.ts')).resourceDisable(...call),
  },
  {
    name: 'resource safe-disable',
    takes: '<resource>...',
    does: 'stop resources until they are enabled, but only if no other resource is affected',
    flags: [...editFlags, '--no-strict', '--simulate', '--brief'],
    example: 'resource safe-disable web-group',
    run: async (...call) =>
      (await import('../resource/resource-disable.ts')).resourceDisable(...call),
  },
  {
    name: 'resource restart',
    takes: '<resource>',
    does: 'restart a running resource',
    flags: [...cibFlags.filter((flag) => flag !== '-f'), '--wait', '--output-format'],
    example: 'resource restart web',
    run: async (...call) =>
      (await import('../resource/resource-restart.ts')).resourceRestart(...call),
  },
  {
    name: 'resource manage',
    takes: '<resource>...',
    does: 'allow the cluster to start and stop unmanaged resources again',
    flags: [...editFlags, '--monitor'],
    example: 'resource manage web-group --monitor',
    run: async (...call) =>
      (await import('../resource/resource-change.ts')).resourceManage(...call),
  },
  {
    name: 'resource unmanage',
    takes: '<resource>...',
    does: 'leave resources as they are: the cluster neither starts nor stops them',
    flags: [...editFlags, '--monitor'],
    example: 'resource unmanage web-group',
    run: async (...call) =>
      (await import('../resource/resource-change.ts')).resourceUnmanage(...call),
  },
  {
    name: 'resource meta|stonith meta',
    takes: '<resource> <option>=[<value>]...',
    does: 'set meta attributes of a resource, group or clone; an empty value removes an attribute',
    flags: editFlags,
    example: 'resource meta web-group resource-stickiness=100',
    run: async (...call) => (await import('../resource/resource-change.ts')).resourceMeta(...call),
  },
  {
    name: 'resource utilization',
    takes: '[<resource> [<name>=[<number>]...]]',
    does: 'show or set how much capacity resources need on their node, such as memory',
    flags: editFlags,
    example: 'resource utilization web memory=512',
    run: async (...call) =>
      (await import('../show-cluster/resource-show.ts')).resourceUtilization(...call),
  },
];

const operations: readonly Command[] = [
  {
    name: 'resource op add|stonith op add',
    takes: '<resource> <operation> [<option>=<value>...]',
    does: 'add an operation to a resource',
    flags: editFlags,
    example: 'resource op add web monitor interval=60s OCF_CHECK_LEVEL=10',
    run: async (...call) => (await import('../resource/resource-change.ts')).operationAdd(...call),
  },
  {
    name: 'resource op delete|resource op remove|stonith op delete|stonith op remove',
    takes: '<resource> <operation> [<option>=<value>...] | <resource> <operation id>',
    does: 'remove operations from a resource',
    flags: editFlags,
    example: 'resource op delete web monitor interval=60s',
    run: async (...call) =>
      (await import('../resource/resource-change.ts')).operationDelete(...call),
  },
];

const grouping: readonly Command[] = [
  {
    name: 'resource group add',
    takes: '<group> <resource>...',
    does: 'add resources to a group, which is created if it does not exist; members start in order',
    flags: [...editFlags, ...beside],
    example: 'resource group add web-group web-ip web-server',
    run: async (...call) => (await import('../resource/resource-group.ts')).groupAdd(...call),
  },
  {
    name: 'resource group remove|resource group delete|resource ungroup',
    takes: '<group> [<resource>...]',
    does: 'remove resources from a group; without names, remove the group and keep its resources',
    flags: editFlags,
    example: 'resource group remove web-group web-server',
    run: async (...call) => (await import('../resource/resource-group.ts')).groupRemove(...call),
  },
  {
    name: 'resource clone',
    takes: '<resource> [<clone id>] [<option>=<value>...]',
    does: 'run a resource or group on several nodes',
    flags: editFlags,
    example: 'resource clone ping interleave=true',
    run: async (...call) => (await import('../resource/resource-group.ts')).resourceClone(...call),
  },
  {
    name: 'resource promotable',
    takes: '<resource> [<clone id>] [<option>=<value>...]',
    does: 'clone a resource or group so that its instances can be promoted',
    flags: editFlags,
    example: 'resource promotable drbd promoted-max=1 notify=true',
    run: async (...call) =>
      (await import('../resource/resource-group.ts')).resourcePromotable(...call),
  },
  {
    name: 'resource unclone',
    takes: '<resource>',
    does: 'remove a clone, and keep its resource or group',
    flags: editFlags,
    example: 'resource unclone ping',
    run: async (...call) =>
      (await import('../resource/resource-group.ts')).resourceUnclone(...call),
  },
];

const moving: readonly Command[] = [
  {
    name: 'resource move',
    takes: '<resource> [<node>]',
    does: 'move a resource to another node; at a site of one host, print how to move it to another site',
    flags: editFlags,
    example: 'resource move web-group',
    run: async (...call) => (await import('../resource/resource-move.ts')).resourceMove(...call),
  },
  {
    name: 'resource move-with-constraint',
    takes: '<resource> <node> [lifetime=<time>]',
    does: 'move a resource to a node, and keep it there until "geo resource clear"',
    flags: [...editFlags, '--promoted'],
    example: 'resource move-with-constraint web-group alpha -f cib.xml',
    run: async (...call) =>
      (await import('../resource/resource-move.ts')).resourceMoveWithConstraint(...call),
  },
  {
    name: 'resource ban',
    takes: '<resource> [<node>] [lifetime=<time>]',
    does: 'keep a resource off a node, by default the one where it runs, until "geo resource clear"',
    flags: [...editFlags, '--promoted'],
    example: 'resource ban web-group alpha lifetime=PT1H',
    run: async (...call) => (await import('../resource/resource-move.ts')).resourceBan(...call),
  },
  {
    name: 'resource clear',
    takes: '<resource> [<node>]',
    does: 'remove the constraints made by "move-with-constraint" and "ban"',
    flags: [...editFlags, '--promoted', '--expired'],
    example: 'resource clear web-group',
    run: async (...call) => (await import('../resource/resource-move.ts')).resourceClear(...call),
  },
];

/** Defaults apply to fence devices too, so both nouns have these commands, as in pcs. */
const named = (noun: string, verb: string): string =>
  `${noun} ${verb}|${noun.replace('resource', 'stonith')} ${verb}`;

/** What the defaults of a noun apply to. */
const owners = (noun: 'resource' | 'resource op'): string =>
  noun === 'resource' ? 'resources' : 'operations';

const defaults: readonly Command[] = (['resource', 'resource op'] as const).flatMap(
  (noun): readonly Command[] => [
    {
      name: named(noun, 'defaults update'),
      takes: '<option>=[<value>]...',
      does: `set defaults of all ${owners(noun)}; an empty value removes a default`,
      flags: editFlags,
      example: `${noun} defaults update ${noun === 'resource' ? 'resource-stickiness=100' : 'timeout=90s'}`,
      run: async (...call) =>
        (await import('../cluster-options/settings-change.ts')).defaultsUpdate(...call),
    },
    {
      name: named(noun, 'defaults set create'),
      takes: '[id=<new id>] [score=<score>] [meta <option>=<value>...] [rule <expression>]',
      does: `add a set of defaults for ${owners(noun)}; a rule limits it to some agents or times`,
      flags: editFlags,
      example: `${noun} defaults set create id=second meta ${noun === 'resource' ? 'priority=1' : 'timeout=90s'}`,
      run: async (...call) =>
        (await import('../cluster-options/settings-change.ts')).defaultsSetCreate(...call),
    },
    {
      name: named(noun, 'defaults set update'),
      takes: '<set id> meta <option>=[<value>]...',
      does: 'change a set of defaults',
      flags: editFlags,
      example: `${noun} defaults set update second meta ${noun === 'resource' ? 'priority=2' : 'timeout=60s'}`,
      run: async (...call) =>
        (await import('../cluster-options/settings-change.ts')).defaultsSetUpdate(...call),
    },
    {
      name: `${named(noun, 'defaults set delete')}|${named(noun, 'defaults set remove')}`,
      takes: '<set id>...',
      does: 'delete sets of defaults',
      flags: editFlags,
      example: `${noun} defaults set delete second`,
      run: async (...call) =>
        (await import('../cluster-options/settings-change.ts')).defaultsSetDelete(...call),
    },
  ],
);

const failures: readonly Command[] = [
  {
    name: ['monitor', 'start', 'stop', 'promote', 'demote']
      .map((action) => `resource debug-${action}`)
      .join('|'),
    takes: '<resource>',
    does: 'print the command that runs the agent of a resource by hand',
    flags: [...cibFlags, '--full'],
    example: 'resource debug-monitor web',
    run: async (...call) => (await import('../resource/resource-debug.ts')).resourceDebug(...call),
  },
  {
    name: 'resource cleanup|resource refresh|resource failcount reset|stonith cleanup|stonith refresh',
    takes: '[<resource>...]',
    does: 'clear the failures of resources, and check their state again',
    flags: [...cibFlags, '--dry-run', '--output-format'],
    example: 'resource cleanup web-server',
    run: async (...call) => (await import('../resource/failures.ts')).resourceCleanup(...call),
  },
  {
    name: 'resource failcount|resource failcount show|stonith failcount|stonith failcount show',
    takes: '[<resource>...]',
    does: 'show how often operations of resources have failed',
    flags: [...cibFlags, '--output-format'],
    example: 'resource failcount',
    run: async (...call) => (await import('../resource/failures.ts')).failcountShow(...call),
  },
];

export const resourceCommands: readonly Command[] = [
  ...lifecycle,
  ...operations,
  ...grouping,
  ...moving,
  ...defaults,
  ...failures,
];
