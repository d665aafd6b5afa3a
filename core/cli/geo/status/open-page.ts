/** Runs `geo ui`, which prints a link to the web page of this member. */
import { sudoUser } from '../../../host/sudo-user.ts';
import { LinkMade } from '../../../api/page-documents.ts';
import { problem } from '../../../base/problem.ts';
import { askApi } from '../../../client/ask-api.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { Call } from '../../terminal/command.ts';
import { valuesOf } from '../../terminal/options.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { peerOrHostService } from '../../../client/own-peer.ts';

/** What a session of the page can do; the page has no use for the other rights. */
const sessions = { read: ['read'], operate: ['read', 'operate'] } as const;

export async function openPage(call: Call, terminal: Terminal): Promise<ExitCode> {
  const wanted = valuesOf(call, '--right');
  const unknown = wanted.find((right) => !Object.hasOwn(sessions, right));
  if (unknown !== undefined) {
    const message = `--right must be read or operate, got "${unknown}"`;
    return tellErrors(terminal, [problem('usage', message)]);
  }
  const rights = wanted.includes('operate') ? sessions.operate : sessions.read;
  const body = { user: call.flags.get('--user') ?? sudoUser() ?? 'root', rights };
  const asked = { method: 'POST', path: '/ui-links', body, timeoutMs: REQUEST_MS } as const;
  const peer = await peerOrHostService(call.here);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const made = await askApi(peer.value, { ...asked, answer: LinkMade });
  if (!made.ok) return tellErrors(terminal, made.error.problems);
  const { url, fingerprint } = made.value;
  if (call.format === 'json') printJson(terminal, made.value);
  else {
    terminal.out(`${url}\n`);
    const certificate = fingerprint.toUpperCase().replaceAll(/..(?=.)/g, '$&:');
    terminal.err(
      `Open this link within 5 minutes; it works once. The browser warns of a certificate that it does not know; its SHA-256 fingerprint must be\n${certificate}\n`,
    );
  }
  return exitCode.success;
}
