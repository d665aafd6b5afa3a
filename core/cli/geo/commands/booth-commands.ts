/** Defines the commands `geo booth …`, which manage the configuration, the tickets and the daemon of a ring. */
import type { FlagName } from '../../terminal/options.ts';
import { editFlags, ringFlags, type Command } from '../../terminal/command.ts';
import { askFlags, fileFlags, ticketCommands } from './ticket-commands.ts';
import { joinCommands } from './join-commands.ts';
import { witnessCommands } from './witness-commands.ts';

const setup = () => import('../booth-conf/booth-setup.ts');
const editing = () => import('../booth-conf/booth-edit.ts');
const resources = () => import('../booth-service/booth-resource.ts');
const destroying = () => import('../booth-conf/booth-destroy.ts');
const daemon = () => import('../daemon/booth-daemon.ts');
const peerFlags: readonly FlagName[] = ['--known-hosts', '--self', '--request-timeout'];
const fileCommands: readonly Command[] = [
  {
    name: 'booth setup',
    takes:
      'sites <address> <address>... [arbitrators <address>...] [tickets <ticket> [<option>=<value>...]...]',
    does: 'create a configuration and a key for a ring; automatic failover needs an odd number of members',
    flags: [...fileFlags, '--force'],
    example: 'booth setup sites 192.0.2.11 192.0.2.12 arbitrators 192.0.2.13',
    run: async (...call) => (await setup()).boothSetup(...call),
  },
  {
    name: 'booth destroy',
    takes: '',
    does: 'delete the configuration, the key in the same folder, and the backups of both, unless they are in use',
    flags: [...ringFlags, '--state-dir', '--force', '--output-format'],
    example: 'booth destroy',
    run: async (...call) => (await destroying()).boothDestroy(...call),
  },
  {
    name: 'booth config',
    takes: '[<node>]',
    does: 'print the configuration of this host, or of a host trusted with "geo host auth"',
    flags: [...ringFlags, '--output-format', ...peerFlags],
    hostAt: 0,
    example: 'booth config 192.0.2.12',
    run: async (...call) => (await import('../booth-conf/booth-config.ts')).boothConfig(...call),
  },
  {
    name: 'booth enable-authfile',
    takes: '',
    does: 'set "enable-authfile = yes", which only patched builds of booth need, and check the key',
    flags: fileFlags,
    example: 'booth enable-authfile',
    run: async (...call) => (await editing()).authFileEnable(...call),
  },
  {
    name: 'booth enable-authfile-clean|booth clean-enable-authfile',
    takes: '',
    does: 'remove enable-authfile, which only patched builds of booth accept',
    flags: fileFlags,
    example: 'booth enable-authfile-clean',
    run: async (...call) => (await editing()).authFileClean(...call),
  },
];

const resourceCommands: readonly Command[] = [
  {
    name: 'booth create ip',
    takes: '<address>',
    does: 'create cluster resources for the booth address and the daemon of this site',
    flags: editFlags,
    example: 'booth create ip 192.0.2.11',
    run: async (...call) => (await resources()).boothCreate(...call),
  },
  {
    name: 'booth remove|booth delete',
    takes: '',
    does: 'remove from the cluster the resources that "geo booth create ip" created',
    flags: [...editFlags, '--no-stop', '--future'],
    example: 'booth remove',
    run: async (...call) => (await resources()).boothRemove(...call),
  },
];

/** Commands that use HTTPS between hosts that trust each other. */
const remoteCommands: readonly Command[] = [
  {
    name: 'booth pull',
    takes: '<node>',
    does: 'copy the configuration of another host to this host, if it is valid; also the key, if the token allows it',
    flags: [...ringFlags, '--output-format', '--force', '--state-dir', ...peerFlags],
    hostAt: 0,
    example: 'booth pull 192.0.2.12',
    run: async (...call) => (await import('../booth-conf/pull-and-sync.ts')).pullConfig(...call),
  },
  {
    name: 'booth sync',
    takes: '',
    does: 'send the configuration and key of this host to all other members, and to the other nodes of its Pacemaker cluster; with --activate they also become active, on all members or on none',
    flags: [
      ...ringFlags,
      '--booth-conf',
      '--booth-key',
      '--output-format',
      '--activate',
      '--skip-offline',
      '--force',
      '--state-dir',
      ...peerFlags,
    ],
    example: 'booth sync --activate',
    run: async (...call) => (await import('../booth-conf/pull-and-sync.ts')).syncConfig(...call),
  },
];

const memberFlags: readonly FlagName[] = [
  ...ringFlags,
  '--state-dir',
  '--self',
  '--known-hosts',
  '--force',
  '--dry-run',
  '--output-format',
];
/** Change the members of a running ring. */
const memberCommands: readonly Command[] = [
  {
    name: 'booth member add',
    takes: 'site|arbitrator <address>',
    does: 'add a member to the running ring, on all members, and wait until the change is complete',
    flags: [...memberFlags, '--vote-only'],
    example: 'booth member add arbitrator 192.0.2.14 --vote-only',
    run: async (...call) => (await import('../members/booth-member.ts')).changeMembers(...call),
  },
  {
    name: 'booth member remove',
    takes: '<address>',
    does: 'remove a member from the running ring, on all members, and wait until the change is complete',
    flags: memberFlags,
    memberAt: 0,
    example: 'booth member remove 192.0.2.13',
    run: async (...call) => (await import('../members/booth-member.ts')).changeMembers(...call),
  },
  {
    name: 'booth member replace',
    takes: '<address> <new address>',
    does: 'replace a member of the running ring, on all members, and wait until the change is complete',
    flags: [...memberFlags, '--vote-only'],
    memberAt: 0,
    example: 'booth member replace 192.0.2.13 192.0.2.14',
    run: async (...call) => (await import('../members/booth-member.ts')).changeMembers(...call),
  },
  {
    name: 'booth location set',
    takes: '<location> <member>...',
    does: 'name the members that can fail together, such as those of one data centre; a site then fails over to its neighbours first',
    flags: [...ringFlags, '--state-dir', '--dry-run', '--output-format'],
    example: 'booth location set paris 192.0.2.11 192.0.2.12',
    run: async (...call) =>
      (await import('../booth-conf/booth-location.ts')).changeLocation(...call),
  },
  {
    name: 'booth location remove',
    takes: '<location>',
    does: 'remove a location from the configuration; its members stay in the ring',
    flags: [...ringFlags, '--state-dir', '--dry-run', '--output-format'],
    example: 'booth location remove paris',
    run: async (...call) =>
      (await import('../booth-conf/booth-location.ts')).changeLocation(...call),
  },
  {
    name: 'booth member restrict',
    takes: '<address>',
    does: 'revoke the right of an arbitrator to run programs on the other members, as if it had been invited with --vote-only',
    flags: [...ringFlags, '--state-dir', '--known-hosts', '--output-format'],
    memberAt: 0,
    example: 'booth member restrict 192.0.2.13',
    run: async (...call) => (await import('../members/restrict-member.ts')).restrictMember(...call),
  },
  {
    name: 'booth secure',
    takes: '',
    does: 'close what "geo doctor" finds open in the ring and its databases, and renew the secrets that removed members knew, without a stop',
    flags: [...ringFlags, '--state-dir', '--known-hosts', '--output-format', '--dry-run'],
    example: 'booth secure --dry-run',
    run: async (...call) => (await import('../members/secure-ring.ts')).secureRing(...call),
  },
  {
    name: 'booth member confirm',
    takes: '<address> <reason>',
    does: 'stop a membership change from waiting for a member that is permanently gone, or that runs booth with the new configuration',
    flags: askFlags,
    memberAt: 0,
    example: 'booth member confirm 192.0.2.13 "its host is gone"',
    run: async (...call) => (await import('../members/confirm-member.ts')).confirmMember(...call),
  },
  {
    name: 'booth member accept',
    takes: '<reason>',
    does: 'allow the daemon of this host to start although too many members changed at once; use it only if no daemon runs with an earlier member list',
    flags: [...ringFlags, '--state-dir', '--output-format'],
    example: 'booth member accept "all hosts of the old ring are gone"',
    run: async (...call) =>
      (await import('../members/confirm-member.ts')).acceptPresentMembers(...call),
  },
];

const daemonCommands: readonly Command[] = [
  {
    name: 'booth reload',
    takes: '',
    does: 'load a changed configuration or key into the running daemon of this host; after an error the daemon keeps its current configuration and key',
    flags: [...ringFlags, '--dry-run', '--output-format', '--request-timeout', '--state-dir'],
    example: 'booth reload',
    run: async (...call) => (await import('../booth-conf/booth-reload.ts')).reloadConfig(...call),
  },
  {
    name: 'booth status|status booth',
    takes: '',
    does: 'print tickets, peers, the daemon and the worst problems of the ring; with --full all problems',
    flags: [...askFlags, '--full', '--state-dir'],
    example: 'booth status --output-format json',
    run: async (...call) => (await import('../daemon/booth-status.ts')).boothStatus(...call),
  },
  {
    name: 'booth health',
    takes: '',
    does: 'check the daemon of this host, for scripts and monitoring',
    flags: [...ringFlags, '--output-format', '--request-timeout', '--state-dir'],
    example: 'booth health',
    run: async (...call) => (await import('../daemon/booth-health.ts')).boothHealth(...call),
  },
  {
    name: 'history|booth history',
    takes: '[<ticket>]',
    does: 'show what happened to each service, when and why; also who requested it',
    flags: [
      '--site',
      '--since',
      '--limit',
      '--full',
      '--output-format',
      '--node',
      '--known-hosts',
      ...ringFlags,
      '--state-dir',
      '--request-timeout',
    ],
    formats: ['text', 'json', 'csv'],
    example: 'history ticket-a --since 7d --output-format csv',
    run: async (...call) => (await import('../history/booth-history.ts')).boothHistory(...call),
  },
];

const unitFlags = [...ringFlags, '--output-format'] as const;

const unitCommands: readonly Command[] = [
  {
    name: 'booth start',
    takes: '',
    does: 'start the daemon of this host (systemd unit booth@NAME)',
    flags: [...unitFlags, '--force'],
    example: 'booth start',
    run: async (...call) => (await daemon()).boothStart(...call),
  },
  {
    name: 'booth stop',
    takes: '',
    does: 'stop the daemon of this host (systemd unit booth@NAME)',
    flags: [...unitFlags, '--hand-over', '--force'],
    example: 'booth stop',
    run: async (...call) => (await daemon()).boothStop(...call),
  },
  {
    name: 'booth enable',
    takes: '',
    does: 'start the daemon when this host boots (systemd unit booth@NAME)',
    flags: [...unitFlags, '--force'],
    example: 'booth enable',
    run: async (...call) => (await daemon()).boothEnable(...call),
  },
  {
    name: 'booth disable',
    takes: '',
    does: 'do not start the daemon when this host boots (systemd unit booth@NAME)',
    flags: unitFlags,
    example: 'booth disable',
    run: async (...call) => (await daemon()).boothDisable(...call),
  },
  {
    name: 'booth restart',
    takes: '',
    does: 'restart the daemon of this host, through Pacemaker if Pacemaker runs it',
    flags: [...ringFlags, '--state-dir', '--force', '--output-format'],
    example: 'booth restart',
    run: async (...call) => (await daemon()).boothRestart(...call),
  },
];

/** All commands, in the order of the help. */
export const boothCommands: readonly Command[] = [
  ...fileCommands,
  ...ticketCommands,
  ...joinCommands,
  ...remoteCommands,
  ...memberCommands,
  ...witnessCommands,
  ...resourceCommands,
  ...unitCommands,
  ...daemonCommands,
];
