/** PostgreSQL as `geo` sees it. Every start of `geo` loads this file, so the rest is imported when it is needed. */
import type { DataKind } from '../../../core/cli/geo/data-kind.ts';
import { postgresCommands, postgresOptions } from './commands/command-table.ts';

export const postgres: DataKind = {
  name: 'postgres',
  does: 'let a PostgreSQL server follow a ticket',
  commands: postgresCommands,
  options: postgresOptions,
  load: async () => (await import('./commands/data-operations.ts')).postgresOperations,
};
