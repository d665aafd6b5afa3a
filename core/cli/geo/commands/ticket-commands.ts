/** Defines the commands `geo booth ticket …` and `geo booth site drain`. */
import { ringFlags, siteFlags, type Command } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';

const editing = () => import('../config/booth-edit.ts');
const states = () => import('../ticket/ticket-state.ts');
const asking = () => import('../ticket/grant-revoke.ts');

/** Options of commands that can also work on two files. */
export const fileFlags: readonly FlagName[] = [
  ...ringFlags,
  '--booth-conf',
  '--booth-key',
  '--dry-run',
  '--output-format',
];
/** Options of commands that ask a member. */
export const askFlags: readonly FlagName[] = [
  ...ringFlags,
  '--output-format',
  '--self',
  '--request-timeout',
];

const moveFlags: readonly FlagName[] = [
  ...ringFlags,
  '--timeout',
  '--force',
  '--dry-run',
  '--output-format',
  '--node',
  '--known-hosts',
  '--state-dir',
];
/** Options of commands about the ticket states that a cluster stores. */
const stateFlags: readonly FlagName[] = [...ringFlags, '--state-dir', '--output-format'];

export const ticketCommands: readonly Command[] = [
  {
    name: 'booth ticket add',
    takes: '<ticket> [<option>=<value>...]',
    does: 'add a ticket to the configuration of this host',
    flags: [...fileFlags, '--force'],
    example: 'booth ticket add ticket-a expire=300 timeout=10',
    run: async (...call) => (await editing()).ticketAdd(...call),
  },
  {
    name: 'booth ticket remove|booth ticket delete',
    takes: '<ticket>',
    does: 'remove a ticket from the configuration of this host',
    flags: fileFlags,
    example: 'booth ticket remove ticket-a',
    run: async (...call) => (await editing()).ticketRemove(...call),
  },
  {
    name: 'booth ticket standby',
    takes: '<ticket>',
    does: 'stop the resources of a ticket at this site until "geo booth ticket unstandby"',
    flags: stateFlags,
    example: 'booth ticket standby ticket-a',
    run: async (...call) => (await states()).ticketStandby(...call),
  },
  {
    name: 'booth ticket unstandby',
    takes: '<ticket>',
    does: 'end the standby of a ticket: its resources run again while this site holds the ticket',
    flags: stateFlags,
    example: 'booth ticket unstandby ticket-a',
    run: async (...call) => (await states()).ticketUnstandby(...call),
  },
  {
    name: 'booth ticket cleanup',
    takes: '[<ticket>]',
    does: 'delete the state of a ticket from the cluster; default: all tickets that are no longer in this ring',
    flags: [...stateFlags, '--force'],
    example: 'booth ticket cleanup',
    run: async (...call) => (await states()).ticketCleanup(...call),
  },
  {
    name: 'booth ticket grant',
    takes: '<ticket> [<site>]',
    does: 'grant a ticket to a site, given by address, name or "other"; default: this site. --force: do not wait for unreachable sites, which must not hold it',
    flags: [...askFlags, '--force', '--state-dir'],
    alsoTakes: [...siteFlags, '-F', '-w'],
    example: 'booth ticket grant ticket-a 192.0.2.12',
    run: async (...call) => (await asking()).changeCommand('grant')(...call),
  },
  {
    name: 'booth ticket revoke',
    takes: '<ticket> [<site>]',
    does: 'revoke a ticket, whichever site holds it',
    flags: [...askFlags, '--state-dir'],
    alsoTakes: [...siteFlags, '-w'],
    example: 'booth ticket revoke ticket-a',
    run: async (...call) => (await asking()).changeCommand('revoke')(...call),
  },
  {
    name: 'booth ticket move',
    takes: '<ticket> [<site>]',
    does: 'move a ticket and its resources to another site, by default to the first that can run them; after a failure or Ctrl-C the ticket returns',
    flags: moveFlags,
    alsoTakes: [...siteFlags, '-F'],
    example: 'booth ticket move ticket-a 192.0.2.12',
    run: async (...call) => (await import('../ticket/move.ts')).moveTicket(...call),
  },
  {
    name: 'booth drill',
    takes: '[<ticket> [<site>]]',
    does: 'rehearse a failover: move a ticket to another site, run its resources there, move it back, and report the downtime; without a ticket, list drills',
    flags: [
      '--stay',
      '--target',
      '--at',
      '--cancel',
      ...ringFlags,
      '--output-format',
      '--node',
      '--known-hosts',
      '--state-dir',
    ],
    alsoTakes: siteFlags,
    example: 'booth drill ticket-a --stay 10m --target 60s',
    run: async (...call) => (await import('../ticket/drill.ts')).drillTicket(...call),
  },
  {
    name: 'booth site drain',
    takes: '<site>',
    does: 'move all tickets of a site to other sites',
    flags: [...moveFlags, '--to'],
    alsoTakes: ['-F'],
    example: 'booth site drain 192.0.2.11',
    run: async (...call) => (await import('../ticket/move.ts')).drainSite(...call),
  },
  {
    name: 'booth ticket explain',
    takes: '<ticket>',
    does: 'explain who holds a ticket and why, what prevents a failover, and what to do next',
    flags: [...askFlags, '--state-dir', '--node', '--known-hosts'],
    example: 'booth ticket explain ticket-a',
    run: async (...call) => (await import('../ticket/ticket-explain.ts')).explainTicket(...call),
  },
  {
    name: 'booth ticket unfreeze',
    takes: '<ticket> [<member>]',
    does: 'clear the freeze of a ticket at a member, by default at this host',
    flags: askFlags,
    example: 'booth ticket unfreeze ticket-a',
    run: async (...call) => (await import('../ticket/ticket-unfreeze.ts')).ticketUnfreeze(...call),
  },
  {
    name: 'booth ticket held',
    takes: '<ticket>',
    does: 'check whether this site holds a ticket, for scripts and keepalived; exit code 0: yes, 1: no, 3: unknown',
    flags: [...ringFlags, '--state-dir', '--output-format', '--request-timeout'],
    example: 'booth ticket held ticket-a',
    run: async (...call) => (await import('../ticket/ticket-held.ts')).ticketHeld(...call),
  },
  {
    name: 'booth ticket term',
    takes: '<ticket>',
    does: 'print the term in which this site holds a ticket: an increasing number that can be used to reject writes from earlier holders',
    flags: stateFlags,
    example: 'booth ticket term ticket-a',
    run: async (...call) => (await import('../ticket/ticket-term.ts')).ticketTerm(...call),
  },
  {
    name: 'booth ticket rehearse',
    takes: '<ticket> <resource>...',
    does: 'check whether resources would run at this site if it held the ticket; exit code 1: no',
    flags: stateFlags,
    example: 'booth ticket rehearse ticket-a web',
    run: async (...call) => (await import('../ticket/ticket-rehearsal.ts')).rehearseTicket(...call),
  },
];
