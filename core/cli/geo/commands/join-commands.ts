/** Defines `geo invite` and `geo join`, by which a host becomes a member of a ring that is set up. */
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
    name: 'invite|booth invite',
    takes: '<member>...',
    does: 'print the invitation that a host needs to join; it is valid once and for 1 h; also starts the daemon of this host',
    flags: [...flags, '--vote-only'],
    example: 'invite 192.0.2.12 192.0.2.13',
    run: async (...call) => (await import('../join/invite.ts')).inviteMembers(...call),
  },
  {
    name: 'join|booth join',
    takes: '[<invitation>]',
    does: 'make this host a member, with an invitation; checks the clock and ports, fetches the configuration and key, and starts the daemon; prompts for the invitation if none is given',
    flags: [...flags, '--force'],
    example: 'join',
    run: async (...call) => (await import('../join/join.ts')).joinRing(...call),
  },
];
