/** Runs `geo postgres primary`, `standby` and `release`, which put the server of this host under geobooth, or hand it back. */
import { PostgresFailure } from '../server/failure.ts';
import { setUpPrimary } from '../operations/primary.ts';
import { releaseServer } from '../operations/release.ts';
import { rotatePassword } from '../operations/rotate-password.ts';
import { setUpStandby } from '../operations/standby.ts';
import type { Terminal } from '../../../../core/cli/terminal/terminal.ts';
import { postgresCommand, runAndReport } from './postgres-command.ts';
import { acceptDifferences } from '../operations/accept.ts';
import { accessWishIn } from './access-options.ts';

export const postgresPrimary = postgresCommand(async (command) => {
  const { flags } = command.call;
  const replication = flags.get('--replication');
  if (replication !== undefined && !['everywhere', 'nearby'].includes(replication))
    throw new PostgresFailure(`--replication must be everywhere or nearby, found "${replication}"`);
  if (replication !== undefined && flags.has('--async'))
    throw new PostgresFailure('with --async, commits wait for no standby, so omit --replication');
  if ((flags.has('--async') || replication === 'nearby') !== flags.has('--max-lag'))
    throw new PostgresFailure(
      '--max-lag goes together with --async or with --replication nearby, for example: --async --max-lag 64MB',
    );
  await runAndReport(command, (context) =>
    setUpPrimary(context, {
      ticket: command.ticket,
      pgdata: flags.get('--pgdata'),
      [replication === 'nearby' ? 'distantLag' : 'maxLag']: flags.get('--max-lag'),
      isEverywhere: replication === 'everywhere',
      isRestored: flags.has('--restored'),
      isForced: flags.has('--force'),
      access: accessWishIn(flags),
    }),
  );
});

export const postgresStandby = postgresCommand(async (command) => {
  const { flags } = command.call;
  await runAndReport(command, (context) =>
    setUpStandby(context, {
      ticket: command.ticket,
      pgdata: flags.get('--pgdata'),
      waldir: flags.get('--waldir'),
      replacesData: flags.has('--replace-data'),
      onProgress: progressBar(command.terminal),
    }),
  );
});

export const postgresRelease = postgresCommand(async (command) => {
  const { ticket, call } = command;
  const [forgets, keepsPoolers] = [call.flags.has('--forget'), call.flags.has('--keep-poolers')];
  if (forgets && keepsPoolers)
    throw new PostgresFailure('--forget also drops the poolers, so omit --keep-poolers');
  await runAndReport(command, (context) =>
    releaseServer(context, { ticket, forgets, keepsPoolers }),
  );
});

export const postgresRotatePassword = postgresCommand(async (command) => {
  await runAndReport(command, (context) => rotatePassword(context, command.ticket));
});

export const postgresAccept = postgresCommand(
  async (command) => {
    const { ticket, call } = command;
    const [ids, isUndo] = [call.words.slice(1), call.flags.has('--undo')];
    if (isUndo && ids.length === 0)
      throw new PostgresFailure(
        `--undo needs the id of a difference; to list them: geo postgres accept ${ticket}`,
      );
    await runAndReport(command, (context) => acceptDifferences(context, { ticket, ids, isUndo }));
  },
  { takesMore: true },
);

const BAR_WIDTH = 40;

/** pg_basebackup prints lines such as `1234/5678 kB (21%), 0/1 tablespace`. */
const progressBar =
  (terminal: Terminal) =>
  (text: string): void => {
    const [, done, all, percent] = [...text.matchAll(/(\d+)\/(\d+) kB \((\d+)%\)/g)].at(-1) ?? [];
    if (percent === undefined || !terminal.isWatched) return;
    const bar = '#'.repeat((Number(percent) * BAR_WIDTH) / 100).padEnd(BAR_WIDTH, '.');
    const megabytes = [done, all].map((kilobytes) => String(Math.round(Number(kilobytes) / 1024)));
    terminal.draw?.(
      `\r[${bar}] ${percent} %, ${megabytes.join(' of ')} MB${/ (\d+)\/\1 tablespace/.test(text) ? '\n' : ''}`,
      'err',
    );
  };
