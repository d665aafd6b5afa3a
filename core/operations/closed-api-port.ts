/** Explains why a member that answers on the port of the ring cannot be managed from this host. */
import type { MemberHandle } from '../client/member-handle.ts';

export async function closedApiPortText(member: MemberHandle, name: string): Promise<string> {
  const peer = await member.peer();
  const port =
    peer.ok && peer.value.kind === 'remote'
      ? `TCP port ${String(peer.value.port)}`
      : 'the TCP port of HTTPS';
  return `${name} runs, but does not answer over HTTPS: allow incoming ${port} in its firewall, or check api-listen there`;
}
