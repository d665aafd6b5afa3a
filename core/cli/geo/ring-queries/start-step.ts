/** Says how to start the daemon of this host: through Pacemaker if that runs it. */
import type { Call } from '../../terminal/command.ts';
import { ringWords } from '../../terminal/terminal.ts';

/** `node`: where to type the command; null: on this host. */
export async function startStep({ here, flags }: Pick<Call, 'here' | 'flags'>): Promise<{
  readonly node: string | null;
  readonly command: string;
}> {
  const own = { node: null, command: `geo booth start${ringWords(flags)}` };
  if (!here.cluster.ok || here.cluster.value.kind !== 'pacemaker') return own;
  const ring = await here.ring();
  if (ring.ok && ring.value.self.ok && ring.value.self.value.role === 'arbitrator') return own;
  const { stepThroughPacemaker } = await import('../cib-access/daemon-resource.ts');
  return stepThroughPacemaker(here) ?? own;
}
