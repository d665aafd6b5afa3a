/** The commands of `geo resource` that only show something. */
import { cibFlags, type Command } from '../../terminal/command.ts';

const showFlags = [...cibFlags, '--output-format'] as const;
const resources = () => import('../show-cluster/resource-show.ts');
const agents = () => import('../agent/agents-show.ts');

export const resourceShowCommands: readonly Command[] = [
  {
    name: 'resource status|resource',
    takes: '[<resource>...]',
    does: 'show the state and location of resources',
    flags: showFlags,
    example: 'resource status',
    run: async (...call) => (await resources()).resourceStatus(...call),
  },
  {
    name: 'resource config|resource show',
    takes: '[<resource>...]',
    does: 'show how resources are configured',
    flags: showFlags,
    formats: ['text', 'json', 'cmd'],
    example: 'resource config web-group --output-format json',
    run: async (...call) => (await resources()).resourceConfig(...call),
  },
  {
    name: 'resource group list|resource group',
    takes: '',
    does: 'list groups with their members',
    flags: showFlags,
    example: 'resource group list',
    run: async (...call) => (await resources()).groupList(...call),
  },
  {
    name: 'resource defaults|resource defaults config|stonith defaults|stonith defaults config',
    takes: '[config]',
    does: 'show the defaults of resources; --all includes expired defaults',
    flags: [...showFlags, '--full', '--all', '--no-expire-check'],
    example: 'resource defaults',
    run: async (...call) => (await resources()).defaultsShow(...call),
  },
  {
    name: 'resource op defaults|resource op defaults config|stonith op defaults|stonith op defaults config',
    takes: '[config]',
    does: 'show the defaults of operations; --all includes expired defaults',
    flags: [...showFlags, '--full', '--all', '--no-expire-check'],
    example: 'resource op defaults',
    run: async (...call) => (await resources()).defaultsShow(...call),
  },
  {
    name: 'resource standards',
    takes: '',
    does: 'list the standards of the agents installed on this host',
    flags: ['--output-format'],
    example: 'resource standards',
    run: async (...call) => (await agents()).standardsShow(...call),
  },
  {
    name: 'resource providers',
    takes: '',
    does: 'list the providers of the OCF agents installed on this host',
    flags: ['--output-format'],
    example: 'resource providers',
    run: async (...call) => (await agents()).providersShow(...call),
  },
  {
    name: 'resource agents|resource list',
    takes: '[<standard>[:<provider>]]',
    does: 'list the agents installed on this host',
    flags: ['--output-format', '--nodesc'],
    example: 'resource agents ocf:heartbeat',
    run: async (...call) => (await agents()).agentsShow(...call),
  },
  {
    name: 'resource describe',
    takes: '<agent>',
    does: 'show what an agent does and which options it takes',
    flags: ['--output-format', '--full'],
    example: 'resource describe ocf:heartbeat:IPaddr2',
    run: async (...call) => (await agents()).agentDescribe(...call),
  },
];
