/** Defines the commands `geo postgres …`, which let a PostgreSQL server follow a ticket. */
import { ringFlags, type Command } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';

const flags: readonly FlagName[] = [...ringFlags, '--state-dir', '--dry-run', '--output-format'];

export const postgresCommands: readonly Command[] = [
  {
    name: 'postgres primary',
    takes: '<ticket>',
    does: 'make the running PostgreSQL server of this host the primary, tie it to the ticket, and grant the ticket here; the server restarts once',
    flags: [...flags, '--pgdata', '--async', '--max-lag'],
    example: 'postgres primary db',
    run: async (...call) => (await import('../postgres/primary.ts')).postgresPrimary(...call),
  },
  {
    name: 'postgres standby',
    takes: '<ticket>',
    does: 'copy the data from the site that holds the ticket, and follow it',
    flags: [...flags, '--pgdata', '--replace-data', '--known-hosts'],
    example: 'postgres standby db --replace-data',
    run: async (...call) => (await import('../postgres/standby.ts')).postgresStandby(...call),
  },
  {
    name: 'postgres release',
    takes: '<ticket>',
    does: 'hand the server of this host back to systemd: writable at the holder of the ticket, read-only elsewhere',
    flags,
    example: 'postgres release db',
    run: async (...call) => (await import('../postgres/release.ts')).postgresRelease(...call),
  },
];
