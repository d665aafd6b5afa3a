/** DRBD as `geo` sees it. Every start of `geo` loads this file, so the rest is imported when it is needed. */
import type { DataKind } from '../../../core/cli/geo/data-kind.ts';
import { ringFlags } from '../../../core/cli/terminal/command.ts';
import type { FlagName } from '../../../core/cli/terminal/options.ts';

const flags: readonly FlagName[] = [...ringFlags, '--state-dir', '--dry-run', '--output-format'];

export const drbd: DataKind = {
  name: 'drbd',
  does: 'let a DRBD resource follow a ticket',
  commands: [
    {
      name: 'drbd protect',
      takes: '<ticket> <drbd resource>',
      does: 'tie a DRBD resource of this host to the ticket, so that a failover loses no acknowledged write; a service on it keeps running',
      flags,
      example: 'drbd protect shop r0',
      run: async (...call) => (await import('./commands/commands.ts')).drbdProtect(...call),
    },
    {
      name: 'drbd status',
      takes: '<ticket>',
      does: 'show the role, disk, link and resynchronisation of DRBD at each site',
      flags,
      example: 'drbd status shop',
      run: async (...call) => (await import('./commands/commands.ts')).drbdStatus(...call),
    },
    {
      name: 'drbd standby',
      takes: '<ticket>',
      does: 'settle a split brain: with --replace-data, discard the writes that only this site has',
      flags: [...flags, '--replace-data'],
      example: 'drbd standby shop --replace-data',
      run: async (...call) => (await import('./commands/commands.ts')).drbdStandby(...call),
    },
    {
      name: 'drbd release',
      takes: '<ticket>',
      does: 'stop managing the DRBD resource of this host, and leave it running in the role that it has',
      flags,
      example: 'drbd release shop',
      run: async (...call) => (await import('./commands/commands.ts')).drbdRelease(...call),
    },
  ],
  options: {},
  load: async () => (await import('./commands/data-operations.ts')).drbdOperations,
};
