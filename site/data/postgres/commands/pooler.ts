/** Runs `geo postgres pooler add|remove|list`, which manage the PgBouncer instances that hold the clients during a move. */
import { resolve } from 'node:path';
import { faultOfTlsFiles } from '../decide/access-policy.ts';
import { tlsOptionsIn } from './access-options.ts';
import { poolerName, type Pooler } from '../documents/poolers.ts';
import { readBounded } from '../../../../core/host/owned-files.ts';
import { keepersOf } from '../operations/keepers.ts';
import {
  addPooler,
  placeOfPooler,
  poolerFailure,
  poolersAt,
  removePooler,
} from '../operations/poolers.ts';
import { printable, printJson } from '../../../../core/cli/terminal/terminal.ts';
import { tableOf } from '../../../../core/cli/geo/status/status-table.ts';
import { postgresCommand, runAndReport, type PostgresCall } from './postgres-command.ts';

const PASSWORD_BYTES_MAX = 1024;

/** A console may know its client by a certificate or by the user of the socket. */
function passwordInFile(path: string | undefined, isOptional: boolean): string {
  if (path === undefined && isOptional) return '';
  if (path === undefined)
    throw poolerFailure('name the file with the password of the console: --password-file FILE');
  const bytes = readBounded(path, {
    bytesMax: PASSWORD_BYTES_MAX,
    isSecret: true,
    mayBePipe: true,
  });
  if (!bytes.ok) throw poolerFailure(`the password file ${bytes.error.message}`);
  const text = new TextDecoder().decode(bytes.value).replace(/[\r\n]+$/, '');
  if (text === '' || /[\r\n\0\uFFFD]/.test(text))
    throw poolerFailure(`${path} must have only the password, as one line of UTF-8 text`);
  return text;
}

function tlsFilesIn({ flags }: PostgresCall['call'], host: string): Pick<Pooler, 'tls'> {
  const tls = tlsOptionsIn(flags);
  if (Object.keys(tls).length === 0) return {};
  const fault = host.startsWith('/')
    ? 'a socket needs no TLS'
    : tls.ca === undefined
      ? 'name the authority of its certificate too: --tls-ca FILE'
      : faultOfTlsFiles(tls);
  if (fault !== null) throw poolerFailure(fault);
  return { tls };
}

export const poolerAdd = postgresCommand(
  async (command) => {
    const { call, context, ticket } = command;
    const [, word, ...databases] = call.words;
    const include = call.flags.get('--include');
    const keepers = keepersOf(context, ticket);
    // A missing ring or database is reported before a mistake in the options.
    await keepers();
    const place = placeOfPooler(word);
    const operation = addPooler(keepers, {
      ...place,
      ...tlsFilesIn(call, place.host),
      login: call.flags.has('--allow-weak-login') ? 'any' : 'scram',
      user: call.flags.get('--admin-user') ?? 'pgbouncer',
      password: passwordInFile(
        call.flags.get('--password-file'),
        call.flags.has('--tls-cert') || place.host.startsWith('/'),
      ),
      databases,
      ...(include === undefined ? {} : { include: resolve(include) }),
    });
    if (await runAndReport(command, () => operation)) await showPoolers(command);
  },
  { takesMore: true },
);

export const poolerRemove = postgresCommand(
  async (command) => {
    const { call, context, ticket } = command;
    const [, word, site, surplus] = call.words;
    if (surplus !== undefined) throw poolerFailure('name one PgBouncer');
    const place = { ...placeOfPooler(word), ...(site === undefined ? {} : { site }) };
    if (await runAndReport(command, () => removePooler(keepersOf(context, ticket), place)))
      await showPoolers(command);
  },
  { takesMore: true },
);

export const poolerList = postgresCommand(showPoolers);

async function showPoolers({ call, terminal, context, ticket }: PostgresCall): Promise<void> {
  const keepers = await keepersOf(context, ticket)();
  const { poolers } = await poolersAt(keepers, keepers.self);
  if (call.format === 'json')
    return printJson(terminal, {
      ticket,
      poolers: poolers.map(({ password: _password, listed: _listed, ...shown }) => shown),
    });
  const rows = poolers.map((one) => [
    poolerName(one),
    one.user,
    one.databases.join(', ') || 'all',
    one.include ?? 'its balancer',
  ]);
  terminal.out(
    printable(
      rows.length === 0
        ? `Ticket "${ticket}" has no PgBouncer.\n`
        : tableOf(['PgBouncer', 'User', 'Databases', 'Follows through'], rows),
    ),
  );
}
