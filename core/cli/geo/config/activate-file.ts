/** Activates a booth.conf that a command has made. It reaches the disk of this host only together with those of all members. */
import { fileText } from '../../../base/file-text.ts';
import { type ExitCode, exitCode } from '../../../client/exit-code.ts';
import { configNameOf } from '../../../ring/config/config-name.ts';
import type { Call } from '../../terminal/command.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { activateEverywhere } from './activate-config.ts';
import { ASK_MS, nodeSender, nodesOfSite, peersIn } from './pull-and-sync.ts';

/** `without`: the addresses of members that cannot reload. */
export async function activateFile(
  { bytes, without }: { readonly bytes: Uint8Array; readonly without: readonly string[] },
  call: Call,
  terminal: Terminal,
): Promise<ExitCode> {
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const { config, likely } = ring.value;
  if (!likely.ok) return tellErrors(terminal, [likely.error]);
  const nodes = await nodesOfSite(likely.value, call, terminal);
  if (nodes === null) return exitCode.failure;
  const sent = {
    ring: configNameOf(call.here.configPath),
    text: fileText(bytes),
    key: null,
    timeoutMs: call.requestTimeoutMs ?? ASK_MS,
  };
  const members = (await peersIn(config, likely.value, call)).filter(
    ({ member }) => !without.includes(member.address.text),
  );
  return activateEverywhere(
    {
      ...sent,
      members,
      skipOffline: false,
      isJson: false,
      sendToNodes: nodeSender(nodes, sent, call, terminal),
    },
    terminal,
  );
}
