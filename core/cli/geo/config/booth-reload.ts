/** Runs `geo booth reload`: the daemon of this host loads changed files without a restart. */
import { ConfigReloaded } from '../../../api/documents.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { askApi } from '../../../client/ask-api.ts';
import type { Call } from '../../terminal/command.ts';
import { ownPeer } from '../../terminal/selected-peer.ts';
import { receivedProblem } from '../../../base/problem.ts';

/** Long, because the daemon asks its cluster about every new ticket. */
export const RELOAD_MS = 60_000;

/** After an error the daemon continues with its old configuration. */
export async function reloadConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const timeoutMs = call.requestTimeoutMs ?? RELOAD_MS;
  const body = { isTrial: call.flags.has('--dry-run') };
  const asked = { method: 'POST', path: '/config/reload', body, timeoutMs } as const;
  const peer = ownPeer(call.here);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const done = await askApi(peer.value, { ...asked, answer: ConfigReloaded });
  if (!done.ok) return tellErrors(terminal, done.error.problems);
  if (call.format === 'json') printJson(terminal, done.value);
  else terminal.err(`${reloadedText(done.value)}\n`);
  tellErrors(terminal, done.value.findings.map(receivedProblem));
  return exitCode.success;
}

/** Describes what has changed, or would change. */
export function reloadedText(reloaded: ConfigReloaded): string {
  const { isActive, added, removed, changed, isKeyNew } = reloaded;
  const parts = [
    ...added.map((name) => `ticket ${name} added`),
    ...removed.map((name) => `ticket ${name} removed`),
    ...changed.map(({ ticket, settings }) => `ticket ${ticket}: ${settings.join(', ')}`),
    ...(isKeyNew
      ? ['new key (the old key is accepted too, until all members have the new one)']
      : []),
  ];
  const what = parts.length === 0 ? 'tickets and key are unchanged' : parts.join('; ');
  return `${isActive ? 'active' : 'valid, not active yet'}: ${what}`;
}
