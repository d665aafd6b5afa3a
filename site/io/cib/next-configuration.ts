/** Waits for the embedded cluster to put a configuration in force. */
import type { ClusterChange } from '../../cluster/port.ts';

/** Resolves when these listeners hear of a new configuration, or after the limit. */
export const nextConfiguration = (
  listeners: Set<(change: ClusterChange) => void>,
  limitMs: number,
): Promise<void> =>
  new Promise((resolve) => {
    const finish = (): void => {
      clearTimeout(timer);
      listeners.delete(listener);
      resolve();
    };
    const listener = ({ kind }: ClusterChange): void => {
      if (kind === 'configuration') finish();
    };
    const timer = setTimeout(finish, limitMs).unref();
    listeners.add(listener);
  });
