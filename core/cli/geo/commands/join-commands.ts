/** Defines `geo booth invite` and `geo booth join`, by which a host becomes a member of a ring that is set up. */
import { ringFlags, type Command } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';

const flags: readonly FlagName[] = [
  ...ringFlags,
  '--state-dir',
  '--self',
  '--known-hosts',
  '--output-format',
  '--request-timeout',
];

export const joinCommands: readonly Command[] = [
  {
    name: 'booth invite',
    takes: '<member>...',
    does: 'print the command that a member runs to join the ring, valid once and for 1 h; also starts the daemon of this host',
    flags: [...flags, '--vote-only'],
    example: 'booth invite 192.0.2.12 192.0.2.13',
    run: async (...call) => (await import('../join/invite.ts')).inviteMembers(...call),
  },
  {
    name: 'booth join',
    takes: '[<invitation>]',
    does: 'join the ring as the invited member: check the clock and ports, fetch the configuration and key, and start the daemon; prompts for the invitation if none is given',
    flags: [...flags, '--force'],
    example: 'booth join',
    run: async (...call) => (await import('../join/join.ts')).joinRing(...call),
  },
];
