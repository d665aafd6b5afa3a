/** Runs `geo postgres status TICKET`, which works on every member. */
import type { Call } from '../../../../core/cli/terminal/command.ts';
import type { Terminal } from '../../../../core/cli/terminal/terminal.ts';
import type { ExitCode } from '../../../../core/client/exit-code.ts';
import { showStatus } from '../../any-kind/status.ts';
import { detailsOf } from '../documents/details.ts';

export const postgresStatus = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showStatus(call, terminal, {
    name: 'postgres',
    what: 'a PostgreSQL server',
    setUp: (ticket) => `geo postgres primary ${ticket}`,
    detailsOf,
  });
