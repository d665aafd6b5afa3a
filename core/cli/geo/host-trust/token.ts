/** Runs `geo token create|list|delete`, which manage access to this host's daemon over HTTPS. */
import {
  faultOfLimits,
  rightNamed,
  rightsText,
  type OperateLimits,
  rights,
  type Right,
} from '../../../api/caller-rights.ts';
import { TokenMade, LIMITED_TICKETS_MAX, TokenListDocument } from '../../../api/token-documents.ts';
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { localTimeText } from '../../../host/local-time.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { askApi } from '../../../client/ask-api.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { spanWithUnitMs } from '../../../base/span.ts';
import { valuesOf } from '../../terminal/options.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { peerOrHostService } from '../../../client/own-peer.ts';
import { unknownTicket } from '../../../ring/config/unknown-ticket.ts';

/** Default user of a token, as in the manuals of pcs; a name for the log, not an account. */
const USER = 'hacluster';

/** Prints only the token on stdout, so that it can be piped. */
export async function createToken(call: Call, terminal: Terminal): Promise<ExitCode> {
  const wanted = readRights(call.flags.has('--right') ? valuesOf(call, '--right') : ['read']);
  const lifetimeMs = readLifetime(call.flags.get('--lifetime'));
  if (!wanted.ok) return tellErrors(terminal, [wanted.error]);
  if (!lifetimeMs.ok) return tellErrors(terminal, [lifetimeMs.error]);
  const limits = await limitsIn(call, wanted.value);
  if (!limits.ok) return tellErrors(terminal, [limits.error]);
  const body = {
    ...(limits.value && { limits: limits.value }),
    user: call.flags.get('--user') ?? USER,
    rights: wanted.value,
    ...(lifetimeMs.value === null ? {} : { lifetimeMs: lifetimeMs.value }),
  };
  const asked = { method: 'POST', path: '/tokens', body, timeoutMs: REQUEST_MS } as const;
  const peer = await peerOrHostService(call.here);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const made = await askApi(peer.value, { ...asked, answer: TokenMade });
  if (!made.ok) return tellErrors(terminal, made.error.problems);
  if (call.format === 'json') printJson(terminal, made.value);
  else {
    terminal.out(`${made.value.token}\n`);
    const { id, user } = made.value;
    const who = `token ${id} for ${user} (${rightsText(made.value, ', ')})`;
    terminal.err(
      `${who}: keep it secret, it is never shown again. On the other host, run: geo host auth NODE (NODE: name or address of this host)\n`,
    );
  }
  return exitCode.success;
}

/** Prints one line per token, without secrets. */
export async function listTokens(call: Call, terminal: Terminal): Promise<ExitCode> {
  const asked = { method: 'GET', path: '/tokens', timeoutMs: REQUEST_MS } as const;
  const peer = await peerOrHostService(call.here);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const list = await askApi(peer.value, { ...asked, answer: TokenListDocument });
  if (!list.ok) return tellErrors(terminal, list.error.problems);
  if (call.format === 'json') printJson(terminal, list.value);
  else
    for (const token of list.value.tokens) {
      const { id, user, rights: held, expiresEpochMs: end, purpose } = token;
      const until = end === null ? '' : `, until ${localTimeText(end)}`;
      const invitation = held.length === 0 ? 'invitation, used' : 'invitation';
      const what = purpose === 'invitation' ? invitation : rightsText(token);
      terminal.out(`${id}: ${user}, ${what}${until}\n`);
    }
  return exitCode.success;
}

/** The daemon refuses the token at once. */
export async function deleteToken(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, surplus] = call.words;
  if (id === undefined || surplus !== undefined) {
    return misusedBecause(
      call,
      terminal,
      'name one token by its id; "geo token list" prints the ids',
    );
  }
  const path = `/tokens/${encodeURIComponent(id)}`;
  const asked = { method: 'DELETE', path, timeoutMs: REQUEST_MS } as const;
  const peer = await peerOrHostService(call.here);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const left = await askApi(peer.value, { ...asked, answer: TokenListDocument });
  return left.ok ? exitCode.success : tellErrors(terminal, left.error.problems);
}

function readRights(words: readonly string[]): Result<Right[], Problem> {
  const names = words.flatMap((word) => word.split(',')).filter((word) => word !== '');
  const unknown = names.find((name) => rightNamed(name) === null);
  if (unknown !== undefined || names.length === 0) {
    const message = `--right must be one or more of ${rights.join(', ')}, got "${unknown ?? ''}"`;
    return err(problem('usage', message));
  }
  return ok(rights.filter((right) => names.includes(right)));
}

/** null: there are none. */
async function limitsIn(
  call: Call,
  held: readonly Right[],
): Promise<Result<OperateLimits | null, Problem>> {
  const tickets = [...new Set(valuesOf(call, '--ticket').flatMap((word) => word.split(',')))];
  const mayForce = !call.flags.has('--no-force');
  if (mayForce && tickets.length === 0) return ok(null);
  const limits = { mayForce, ...(tickets.length === 0 ? {} : { tickets }) };
  const fault =
    tickets.length > LIMITED_TICKETS_MAX
      ? `a token can be limited to at most ${String(LIMITED_TICKETS_MAX)} tickets`
      : faultOfLimits({ rights: held, limits });
  if (fault !== null) return err(problem('usage', fault));
  const known = (await call.here.usableFile()).config?.tickets.map(({ name }) => name);
  const unknown = tickets.find((one) => known?.includes(one) === false);
  return unknown === undefined ? ok(limits) : err(unknownTicket(unknown, known ?? []));
}

function readLifetime(text: string | undefined): Result<number | null, Problem> {
  if (text === undefined) return ok(null);
  const lifetimeMs = spanWithUnitMs(text) ?? 0;
  if (lifetimeMs >= 1000 && lifetimeMs <= 3650 * 86_400_000) return ok(lifetimeMs);
  return err(
    problem(
      'usage',
      `--lifetime must be a span like 30d, 12h, 15m or 90s, at most 3650d, got "${text}"`,
    ),
  );
}
