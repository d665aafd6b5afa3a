/** Defines the commands of booth and boothd, which are one program with two names. */
import type { Command, Program } from '../terminal/command.ts';
import type { FlagName } from '../terminal/options.ts';
import { daemonFlags } from './daemon-flags.ts';

const asking = () => import('./client-commands.ts');

/** Options of every command that sends a request to a member. */
export const clientFlags: readonly FlagName[] = [
  '--config',
  '-s',
  '--self',
  '--output-format',
  '--request-timeout',
  '-D',
];
/** booth accepts these options with every command. */
const ignores: readonly FlagName[] = ['-l', '-S'];

const commands: readonly Command[] = [
  {
    name: 'list|client list',
    takes: '',
    does: 'list the tickets with their holders',
    flags: clientFlags,
    ignores,
    example: 'list',
    run: async (...call) => (await asking()).printList('list')(...call),
  },
  {
    name: 'peers|client peers',
    takes: '',
    does: 'list the other members, with packet counts',
    flags: clientFlags,
    ignores,
    example: 'peers',
    run: async (...call) => (await asking()).printList('peers')(...call),
  },
  {
    name: 'grant|client grant',
    takes: '[<ticket>]',
    does: 'grant a ticket to a site',
    flags: [...clientFlags, '-t', '-F', '-w', '-C'],
    alsoTakes: ['--force'],
    ignores,
    example: 'grant -w -s 192.0.2.12 ticket-a',
    run: async (...call) => (await asking()).changeCommand('grant')(...call),
  },
  {
    name: 'revoke|client revoke',
    takes: '[<ticket>]',
    does: 'revoke a ticket, whichever site holds it',
    flags: [...clientFlags, '-t', '-w'],
    ignores,
    example: 'revoke ticket-a',
    run: async (...call) => (await asking()).changeCommand('revoke')(...call),
  },
  {
    name: 'status',
    takes: '',
    does: 'show whether the daemon of this host is running',
    flags: ['--config', '--self', '--output-format', '-l', '-S', '-D'],
    ignores: ['--request-timeout'],
    example: 'status',
    run: async (...call) => (await import('./daemon-status.ts')).daemonStatus(...call),
  },
  {
    name: 'daemon|start|site|arbitrator',
    takes: '',
    does: 'run the daemon of this host',
    flags: daemonFlags,
    example: 'daemon -S -c /etc/booth/booth.conf',
    run: async (...call) => (await import('./boothd-daemon.ts')).launchDaemon(...call),
  },
];

export const boothProgram: Program = {
  name: 'booth',
  does: 'Lists, grants and revokes the tickets of a ring. "boothd daemon" runs the daemon of this host.',
  commands,
  nouns: {},
  examples: [
    'booth list',
    'booth grant ticket-a                  (to this site)',
    'booth grant -w -s 192.0.2.12 ticket-a (to another site; wait for the outcome)',
    'boothd daemon -S -c /etc/booth/booth.conf',
  ],
  manner: 'booth',
};

/** The same commands as `booth`; the help names the program that was started. */
export const boothdProgram: Program = { ...boothProgram, name: 'boothd' };
