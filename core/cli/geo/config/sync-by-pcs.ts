/** Lets pcs copy booth.conf and the key to the other nodes of this cluster, which it may trust where geo does not. */
import { remotePeer } from '../../../client/find-peer.ts';
import { configNameOf } from '../../../ring/config/config-name.ts';
import type { Call } from '../../terminal/command.ts';
import { askTool } from '../../../host/system-tool.ts';
import { tell, type Terminal } from '../../terminal/terminal.ts';

const SYNC_MS = 120_000;

/** True: geo trusts none of the nodes, and pcs has updated them all. */
export async function isSyncedByPcs(
  nodes: readonly string[],
  { here, flags }: Call,
  terminal: Terminal,
): Promise<boolean> {
  const name = configNameOf(here.configPath);
  // pcs knows no other place for the file.
  const isUsualFile = here.configPath === `/etc/booth/${name}.conf` && !flags.has('--booth-conf');
  const peers = await Promise.all(
    nodes.map((node) => remotePeer(node, flags.get('--known-hosts'))),
  );
  if (nodes.length === 0 || !isUsualFile || peers.some(({ ok }) => ok)) return false;
  const { code, isInstalled, said } = askTool('pcs', ['booth', 'sync', '--name', name], {
    timeoutMs: SYNC_MS,
  });
  if (code !== 0 && isInstalled) tell(terminal, 'info', `"pcs booth sync" has failed: ${said}`);
  return code === 0;
}
