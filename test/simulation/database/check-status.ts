/** Checks that no member shows a good status for 30 s while commits fail. It asks the shipped code, as `geo status` does. */
import { ringDocument } from '../../../core/ring/report/ring-snapshot.ts';
import { readiness } from '../../../core/ring/view/explain.ts';
import type { Readiness } from '../../../core/ring/view/explanation.ts';
import type { Host } from '../../../site/simulation/engine/host.ts';
import type { Ring } from '../../../site/simulation/engine/ring.ts';
import type { CheckScene } from '../checkers/checker.ts';
import { reportsOf } from '../control/control-plane.ts';
import { momentAt } from '../control/own-report.ts';

const UNTRUE_MS = 30_000;
const ASK_EVERY_MS = 5000;

type Status = Readiness['tickets'][number];

/** With `geo status --check`, this exits with 0. */
const isGreen = ({ level, verdict }: Status): boolean =>
  level === 'protected' && verdict?.weight !== 'warning' && verdict?.weight !== 'error';

/** A service that is only unprotected is said to work as well. */
const saysUp = ({ level, verdict }: Status): boolean =>
  level !== 'unknown' && verdict?.state === 'up' && verdict.text.startsWith('up at');

/** undefined: the member does not answer. */
async function statusAt(ring: Ring, host: Host): Promise<Status | undefined> {
  const { running } = host;
  const reports = running !== null && host.paused === null ? await reportsOf(running) : undefined;
  if (running === null || reports === undefined) return undefined;
  const { member } = running;
  const document = ringDocument(member, momentAt(ring, host));
  return readiness({ config: member.setup.config, ring: document, reports }).tickets[0];
}

export async function isCheckOk(ring: Ring, host: Host): Promise<boolean> {
  const status = await statusAt(ring, host);
  return status !== undefined && isGreen(status);
}

/**
 * Returns the function to call regularly. `servedMs`: when the last of the ways to the database has carried a commit. `partly` says what
 * has failed if only that time is old.
 */
export function checkStatus(
  { ring, ledger }: { ring: Ring; ledger: { book: { acknowledgedMs: number } } },
  scene: CheckScene,
  partly = 'through a pooler',
) {
  /** By member: since when all of its answers have been untrue. */
  const untrueSinceMs = new Map<Host, number>();
  let [askedMs, outageMs] = [0, 0];
  const ask = async (host: Host, servedMs: number): Promise<void> => {
    const before = untrueSinceMs.get(host);
    untrueSinceMs.delete(host);
    const status = await statusAt(ring, host);
    if (status === undefined || outageMs !== servedMs) return;
    // The first answer stands for the time since the last commit.
    const sinceMs = before ?? (askedMs - servedMs < 2 * ASK_EVERY_MS ? servedMs : scene.nowMs());
    const isDown = ledger.book.acknowledgedMs <= sinceMs;
    if (!(isDown ? saysUp(status) : isGreen(status))) return;
    untrueSinceMs.set(host, sinceMs);
    if (scene.nowMs() - sinceMs >= UNTRUE_MS)
      scene.report(
        `commits${isDown ? '' : ` ${partly}`} have failed for 30 s, but ${host.name} says: ${status.verdict?.text ?? ''}`,
      );
  };
  return (servedMs: number): void => {
    if (servedMs !== outageMs) untrueSinceMs.clear();
    outageMs = servedMs;
    if (scene.nowMs() - Math.max(askedMs, servedMs) < ASK_EVERY_MS) return;
    askedMs = scene.nowMs();
    ring.isSettling = true;
    for (const host of ring.hosts.values()) void ask(host, servedMs);
  };
}
