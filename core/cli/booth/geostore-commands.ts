/** Defines the commands of geostore, which sets and reads attributes of tickets. */
import type { Command, Program } from '../terminal/command.ts';
import type { FlagName } from '../terminal/options.ts';
import { clientFlags } from './booth-commands.ts';

const attributes = () => import('./geostore-attribute.ts');

const flags: readonly FlagName[] = [...clientFlags, '-t'];
/** The C client accepts it with every command. */
const ignores: readonly FlagName[] = ['-S'];

const commands: readonly Command[] = [
  {
    name: 'set',
    takes: '<attribute> <value>',
    does: 'set an attribute of a ticket',
    flags,
    ignores,
    example: 'set -t ticket-a -s 192.0.2.12 replication ok',
    run: async (...call) => (await attributes()).runAttributeCommand('set')(...call),
  },
  {
    name: 'get',
    takes: '<attribute>',
    does: 'print an attribute of a ticket',
    flags,
    ignores,
    example: 'get -t ticket-a replication',
    run: async (...call) => (await attributes()).runAttributeCommand('get')(...call),
  },
  {
    name: 'delete',
    takes: '<attribute>',
    does: 'delete an attribute of a ticket',
    flags,
    ignores,
    example: 'delete -t ticket-a replication',
    run: async (...call) => (await attributes()).runAttributeCommand('delete')(...call),
  },
  {
    name: 'list',
    takes: '',
    does: 'list all attributes of a ticket: name, value, when it was set',
    flags,
    ignores,
    example: 'list -t ticket-a --output-format json',
    run: async (...call) => (await attributes()).runAttributeCommand('list')(...call),
  },
];

export const geostoreProgram: Program = {
  name: 'geostore',
  does: 'Sets and reads attributes of tickets, which the sites of the ring store.',
  commands,
  nouns: {},
  examples: [
    'geostore set -t ticket-a -s 192.0.2.12 replication ok',
    'geostore get -t ticket-a replication',
    'geostore list -t ticket-a --output-format json',
  ],
  manner: 'booth',
};
