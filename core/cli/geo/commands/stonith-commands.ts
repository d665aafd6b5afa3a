/** The commands `geo stonith …`; those that it shares with `geo resource` are in `resource/`. */
import { cibFlags, editFlags, type Command } from '../../terminal/command.ts';

const showFlags = [...cibFlags, '--output-format'] as const;
const resources = () => import('../show-cluster/resource-show.ts');
const agents = () => import('../agent/agents-show.ts');

const creating = () => import('../resource/resource-create.ts');
const changing = () => import('../resource/resource-change.ts');
const levelling = () => import('../stonith/fencing-level.ts');

const devices: readonly Command[] = [
  {
    name: 'stonith create',
    takes:
      '<new id> <type> [<option>=<value>...] [op <operation> <option>=<value>...]... [meta <option>=<value>...]',
    does: 'create a fence device',
    flags: [...editFlags, '--disabled', '--group', '--before', '--after'],
    example: 'stonith create fence-alpha fence_ipmilan ip=192.0.2.5 pcmk_host_list=alpha',
    run: async (...call) => (await creating()).stonithCreate(...call),
  },
  {
    name: 'stonith update',
    takes: '<fence device> [<option>=[<value>]...]',
    does: 'change a fence device; an empty value removes an option',
    flags: editFlags,
    example: 'stonith update fence-alpha ip=192.0.2.6',
    run: async (...call) => (await creating()).resourceUpdate(...call),
  },
  {
    name: 'stonith delete|stonith remove',
    takes: '<fence device>...',
    does: 'delete fence devices',
    flags: editFlags,
    example: 'stonith delete fence-alpha',
    run: async (...call) => (await changing()).resourceDelete(...call),
  },
  {
    name: 'stonith enable',
    takes: '<fence device>...',
    does: 'use disabled fence devices again',
    flags: editFlags,
    example: 'stonith enable fence-alpha',
    run: async (...call) => (await changing()).resourceEnable(...call),
  },
  {
    name: 'stonith disable',
    takes: '<fence device>...',
    does: 'stop using fence devices until they are enabled',
    flags: editFlags,
    example: 'stonith disable fence-alpha',
    run: async (...call) =>
      (await import('../resource/resource-disable.ts')).resourceDisable(...call),
  },
];

const levels: readonly Command[] = [
  {
    name: 'stonith level add',
    takes: '<level> <node>|regexp%<pattern>|attrib%<name>=<value> <fence device>...',
    does: 'set which fence devices are tried for a node; level 1 is tried first',
    flags: editFlags,
    example: 'stonith level add 1 alpha fence-alpha',
    run: async (...call) => (await levelling()).levelAdd(...call),
  },
  {
    name: 'stonith level remove|stonith level delete',
    takes: '<level> [target <target>] [stonith <fence device>...]',
    does: 'remove a fencing level of all targets, of one target, or with exactly these devices',
    flags: editFlags,
    example: 'stonith level remove 1 target alpha',
    run: async (...call) => (await levelling()).levelRemove(...call),
  },
  {
    name: 'stonith level clear',
    takes: '[target <target> | stonith <fence device>...]',
    does: 'remove all fencing levels, or only those of a target or with exactly these devices',
    flags: editFlags,
    example: 'stonith level clear target alpha',
    run: async (...call) => (await levelling()).levelClear(...call),
  },
  {
    name: 'stonith level verify',
    takes: '',
    does: 'check that all nodes and fence devices named in fencing levels exist',
    flags: cibFlags,
    example: 'stonith level verify',
    run: async (...call) => (await levelling()).levelVerify(...call),
  },
  {
    name: 'stonith level config|stonith level',
    takes: '',
    does: 'show fencing levels: which fence devices are tried for a node, in order',
    flags: [...cibFlags, '--output-format'],
    example: 'stonith level config',
    run: async (...call) => (await levelling()).levelConfig(...call),
  },
];

export const stonithCommands: readonly Command[] = [
  {
    name: 'stonith status|stonith',
    takes: '[<fence device>...]',
    does: 'show the state of fence devices',
    flags: showFlags,
    example: 'stonith status',
    run: async (...call) => (await resources()).resourceStatus(...call),
  },
  {
    name: 'stonith config|stonith show',
    takes: '[<fence device>...]',
    does: 'show how fence devices are configured',
    flags: showFlags,
    formats: ['text', 'json', 'cmd'],
    example: 'stonith config',
    run: async (...call) => (await resources()).resourceConfig(...call),
  },
  {
    name: 'stonith list',
    takes: '[<part of a name>]',
    does: 'list the fence agents installed on this host',
    flags: ['--output-format', '--nodesc'],
    example: 'stonith list ipmi',
    run: async (...call) => (await agents()).fenceAgentsShow(...call),
  },
  {
    name: 'stonith describe',
    takes: '<type>',
    does: 'show which options a fence agent takes',
    flags: ['--output-format', '--full'],
    example: 'stonith describe fence_ipmilan',
    run: async (...call) => (await agents()).agentDescribe(...call),
  },
  ...devices,
  ...levels,
];
