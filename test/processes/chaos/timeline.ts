// What happened, in order, for people who look into a failure.
import type { Daemon } from '../../support/ring-daemon.ts';
import { clockText } from './span-text.ts';
import type { Evidence } from './evidence.ts';

interface Entry {
  readonly atMs: number;
  readonly text: string;
}

/** One line an event: what was done, what was stored, what agents did, and what daemons logged. */
export const printTimeline = (
  evidence: Pick<Evidence, 'sites' | 'requests'>,
  daemons: readonly Daemon[],
): readonly string[] => {
  const seen = evidence.sites.flatMap(({ site, stored, life, ledger }): readonly Entry[] => [
    ...stored.map(({ atMs, text }) => ({ atMs, text: `${site}: stored ${text}` })),
    ...ledger.map(({ atMs, action, edge, resource }) => ({
      atMs,
      text: `${site}: ${action} of ${resource} ${edge}s`,
    })),
    ...life.map(({ atMs, kind }) => ({ atMs, text: `${site}: ${kind}` })),
  ]);
  const asked = evidence.requests.flatMap(({ verb, site, beganAtMs, endedAtMs, outcome, text }) => [
    { atMs: beganAtMs, text: `operator: ${verb} ${site}` },
    { atMs: endedAtMs, text: `operator: ${verb} ${site} ended: ${outcome}, ${text}` },
  ]);
  // The clock of a daemon may have been stepped.
  const logged = daemons.flatMap(({ name, log }) =>
    log()
      .filter(({ message }) => message !== undefined)
      .map(({ time, message }) => ({
        atMs: Date.parse(String(time)),
        text: `${name} says: ${message}`,
      })),
  );
  return [...seen, ...asked, ...logged]
    .toSorted((a, b) => a.atMs - b.atMs)
    .map(({ atMs, text }) => `${clockText(atMs)} ${text}`);
};
