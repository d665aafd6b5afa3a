/** Defines the commands `geo postgres …`, which let a PostgreSQL server follow a ticket. */
import { ringFlags, type Command } from '../../../../core/cli/terminal/command.ts';
import type { FlagName, OptionFacts } from '../../../../core/cli/terminal/options.ts';

/** The options that only these commands have. */
export const postgresOptions = {
  '--pgdata': { value: 'FOLDER', help: 'data directory; default: that of the only cluster here' },
  '--waldir': {
    value: 'FOLDER',
    help: 'folder for the WAL of the copy; default: where this host has it now',
  },
  '--restored': { value: null, help: 'continue from restored data, and discard all later commits' },
  '--undo': { value: null, help: 'stop accepting these differences' },
  '--forget': {
    value: null,
    help: 'keep no option for the next setup, and delete those that are kept',
  },
  '--keep-poolers': {
    value: null,
    help: 'leave the poolers of this host in the list, because it will be set up again',
  },
  '--async': { value: null, help: 'commits do not wait for a standby; needs --max-lag' },
  '--replication': {
    value: 'KIND',
    help: 'everywhere (default), or nearby: commits wait only for the standbys in the same location; nearby needs --max-lag',
  },
  '--admin-user': {
    value: 'USER',
    help: 'one of the admin_users of PgBouncer; default: pgbouncer',
  },
  '--password-file': { value: 'FILE', help: 'the file with the password of that user' },
  '--include': {
    value: 'FILE',
    help: 'the file on this host that pgbouncer.ini includes, whose hosts follow the primary',
  },
  '--tls-ca': {
    value: 'FILE',
    help: "the authority that must have issued the server's certificate; each site needs the file",
  },
  '--tls-cert': { value: 'FILE', help: 'a client certificate; each site needs the file' },
  '--tls-key': { value: 'FILE', help: 'the key of the client certificate' },
  '--allow-from': {
    value: 'NETWORKS',
    help: 'further addresses from which sites connect, as behind NAT, with commas between them',
  },
  '--allow-weak-login': {
    value: null,
    help: 'give the password to a console that asks for it in clear text or with MD5',
  },
  '--max-lag': {
    value: 'SIZE',
    help: 'a standby that lags by more, such as 64MB, does not take over',
  },
} as const satisfies Readonly<Record<string, OptionFacts>>;

declare module '../../../../core/cli/terminal/options.ts' {
  interface OptionsOfKinds extends Record<keyof typeof postgresOptions, true> {}
}

const flags: readonly FlagName[] = [...ringFlags, '--state-dir', '--dry-run', '--output-format'];

const tlsFlags: readonly FlagName[] = ['--tls-ca', '--tls-cert', '--tls-key'];

export const postgresCommands: readonly Command[] = [
  {
    name: 'postgres primary',
    takes: '<ticket>',
    does: 'make the running PostgreSQL server of this host the primary, tie it to the ticket, and grant the ticket here; the server restarts once',
    flags: [
      ...flags,
      '--pgdata',
      '--async',
      '--replication',
      '--max-lag',
      '--restored',
      '--force',
      ...tlsFlags,
      '--allow-from',
    ],
    example: 'postgres primary db',
    run: async (...call) => (await import('./server.ts')).postgresPrimary(...call),
  },
  {
    name: 'postgres standby',
    takes: '<ticket>',
    does: 'follow the site that holds the ticket, with a new copy of its data or with the standby or restored backup that is here',
    flags: [...flags, '--pgdata', '--replace-data', '--waldir', '--known-hosts'],
    example: 'postgres standby db --replace-data',
    run: async (...call) => (await import('./server.ts')).postgresStandby(...call),
  },
  {
    name: 'postgres status',
    takes: '<ticket>',
    does: 'show the role, version, timeline, lag, archiver, slots and pending restart of the server at each site',
    flags,
    example: 'postgres status db',
    run: async (...call) => (await import('./status.ts')).postgresStatus(...call),
  },
  {
    name: 'postgres config',
    takes: '<ticket> [<name>=<value>]...',
    does: 'show how the configurations of the sites differ, or check new settings and make them at all sites, also min-copies and slots; the value DEFAULT removes one',
    flags: [...flags, '--force'],
    example: 'postgres config db work_mem=16MB',
    run: async (...call) => (await import('./config.ts')).postgresConfig(...call),
  },
  {
    name: 'postgres restart',
    takes: '<ticket>',
    does: 'restart the servers of all sites for new settings or programs, the standbys first; clients pause once',
    flags,
    example: 'postgres restart db',
    run: async (...call) => (await import('./config.ts')).postgresRestart(...call),
  },
  {
    name: 'postgres rotate-password',
    takes: '<ticket>',
    does: 'give all sites a new replication password and a new key for their keepers, without a restart',
    flags,
    example: 'postgres rotate-password db',
    run: async (...call) => (await import('./server.ts')).postgresRotatePassword(...call),
  },
  {
    name: 'postgres secure',
    takes: '<ticket>',
    does: 'make the sites replicate only over TLS and only with each other, without a restart; an option stays until it gets the value none',
    flags: [...flags, ...tlsFlags, '--allow-from'],
    example: 'postgres secure db --tls-ca /etc/ssl/db/ca.crt',
    run: async (...call) => (await import('./config.ts')).postgresSecure(...call),
  },
  {
    name: 'postgres accept',
    takes: '<ticket> [<id>]...',
    does: 'list how this host differs from that of the primary, or accept differences, so that they no longer keep this site from being ready',
    flags: [...flags, '--undo'],
    example: 'postgres accept db 5f3a9c1e',
    run: async (...call) => (await import('./server.ts')).postgresAccept(...call),
  },
  {
    name: 'postgres pooler add',
    takes: '<ticket> <host>[:<port>] [<database>]...',
    does: 'let moves and restarts pause a PgBouncer, so that its clients only wait; it follows the primary through --include or a balancer',
    flags: [
      ...flags,
      '--admin-user',
      '--password-file',
      '--include',
      ...tlsFlags,
      '--allow-weak-login',
    ],
    example: 'postgres pooler add db 192.0.2.9 --password-file /root/secret',
    run: async (...call) => (await import('./pooler.ts')).poolerAdd(...call),
  },
  {
    name: 'postgres pooler remove|postgres pooler delete',
    takes: '<ticket> <host>[:<port>] [<site>]',
    does: 'stop controlling a PgBouncer; a loopback address means this site, unless another one follows',
    memberAt: 2,
    flags,
    example: 'postgres pooler remove db 192.0.2.9',
    run: async (...call) => (await import('./pooler.ts')).poolerRemove(...call),
  },
  {
    name: 'postgres pooler list',
    takes: '<ticket>',
    does: 'show the PgBouncer instances that moves and restarts pause',
    flags,
    example: 'postgres pooler list db',
    run: async (...call) => (await import('./pooler.ts')).poolerList(...call),
  },
  {
    name: 'postgres release',
    takes: '<ticket>',
    does: 'hand the server of this host back to systemd: writable at the holder of the ticket, read-only elsewhere; the next setup takes over its options',
    flags: [...flags, '--forget', '--keep-poolers'],
    example: 'postgres release db',
    run: async (...call) => (await import('./server.ts')).postgresRelease(...call),
  },
];
