/** Runs `geo booth reload`: the daemon of this host loads changed files without a restart. */
import { ConfigReloaded, FingerprintDocument } from '../../../api/documents.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { askApi, type RemotePeer } from '../../../client/ask-api.ts';
import type { Here } from '../../../client/here/here.ts';
import type { Call } from '../../terminal/command.ts';
import { receivedProblem, type Problem, problem } from '../../../base/problem.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { configFingerprint } from '../../../client/here/replace-config.ts';
import { reloadedText } from '../../../operations/config/config-report.ts';
import { RELOAD_MS } from '../../../operations/config/send-config.ts';
import { predictReload } from '../fetch/predict-ring.ts';

/** After an error the daemon continues with its old configuration. */
export async function reloadConfig(call: Call, terminal: Terminal): Promise<ExitCode> {
  const timeoutMs = call.requestTimeoutMs ?? RELOAD_MS;
  const peer = await peerOfSite(call.here);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const other = peer.value.kind === 'remote' ? await otherFileAt(peer.value, call.here) : [];
  if (other.length > 0) return tellErrors(terminal, other);
  tellErrors(terminal, await predictReload(call.here));
  const body = { isTrial: call.flags.has('--dry-run') };
  const asked = { method: 'POST', path: '/config/reload', body, timeoutMs } as const;
  const done = await askApi(peer.value, { ...asked, answer: ConfigReloaded });
  if (!done.ok) return tellErrors(terminal, done.error.problems);
  if (call.format === 'json') printJson(terminal, done.value);
  else terminal.err(`${reloadedText(done.value)}\n`);
  tellErrors(terminal, done.value.findings.map(receivedProblem));
  return exitCode.success;
}

/** The daemon reads the file of its own node. If this passive node has another one, it is unknown which is meant. */
async function otherFileAt(peer: RemotePeer, { bytes }: Here): Promise<readonly Problem[]> {
  if (!bytes.ok) return [bytes.error];
  const question = { method: 'GET', path: '/config/fingerprint', timeoutMs: REQUEST_MS } as const;
  const there = await askApi(peer, { ...question, answer: FingerprintDocument });
  if (!there.ok) return there.error.problems;
  if (there.value.file === configFingerprint(bytes.value)) return [];
  const message = `not reloaded, because ${peer.name} has another booth.conf than this node: run "geo booth sync" on the node that has the right one`;
  return [problem('config-of-other-nodes', message)];
}
