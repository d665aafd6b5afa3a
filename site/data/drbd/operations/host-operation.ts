/** Turns steps at this host into an operation. They need no lock of the ring, because the holder checks what they ask of it. */
import type { Code } from '../../../../core/base/codes.ts';
import { err, ok, problem, type Problem, type Result } from '../../../../core/base/problem.ts';
import { askKeeperDesk } from '../../../../core/client/ask-copies.ts';
import type { OwnRing } from '../../../../core/client/here/own-ring.ts';
import { pollUntil, type OperationContext } from '../../../../core/operations/context.ts';
import { interrupted, type Operation } from '../../../../core/operations/runner.ts';
import type { KeeperView } from '../../../../core/ring/member/keeper-requests.ts';
import type { DatabasePlan } from '../../any-kind/outcome.ts';
import { ownSite } from '../../any-kind/own-site.ts';
import { messageOf, reasonOf, type Refusal } from '../../any-kind/reason.ts';

export interface OwnSite {
  readonly context: OperationContext;
  readonly ring: OwnRing;
  readonly ticket: string;
  readonly self: string;
  /** At the time of the survey. */
  readonly view: KeeperView;
}

type Work = (signal: AbortSignal) => unknown;

export interface HostStep {
  readonly what: string;
  readonly action: Work;
  readonly undo?: Work;
  readonly commits?: true;
}

export interface HostWork {
  readonly steps: readonly HostStep[];
  readonly results: readonly string[];
  readonly warnings?: readonly Problem[];
}

/** It throws the reason of a refusal, and so do its steps. */
export type WorkFor = (site: OwnSite) => Promise<HostWork>;

export class UnsafeSettings extends Error {}

export function must<T>(result: Result<T, Refusal | readonly Refusal[]>): T {
  if (result.ok) return result.value;
  throw new Error(messageOf(result.error));
}

export const viewAt = async (site: Pick<OwnSite, 'ring' | 'ticket'>): Promise<KeeperView> =>
  must(await askKeeperDesk(site, {}));

export const WAIT_MS = 180_000;

export async function waitFor(
  { context, ticket }: OwnSite,
  what: string,
  signal: AbortSignal,
  isDone: () => boolean | Promise<boolean>,
): Promise<void> {
  const isInTime = await pollUntil(context, { limitMs: WAIT_MS, signal }, (leftMs) => {
    context.waitFor(what, leftMs);
    return Promise.resolve(isDone());
  });
  if (!isInTime) throw new Error(`waited in vain for ${what}; see "geo status ${ticket}"`);
}

const failureOf = (thrown: unknown): readonly Problem[] => {
  const code: Code = thrown instanceof UnsafeSettings ? 'drbd-settings' : 'drbd-failed';
  return [problem(code, reasonOf(thrown))];
};

export function hostOperation(
  context: OperationContext,
  { name, ticket }: { readonly name: string; readonly ticket: string },
  workFor: WorkFor,
): Operation<HostWork, Work, DatabasePlan<Work>> {
  const survey = async (): Promise<HostWork> => {
    const ring = must(await context.here().ring());
    const self = must(ownSite(ring, ticket));
    return workFor({ context, ring, ticket, self, view: await viewAt({ ring, ticket }) });
  };
  return {
    name: `drbd ${name}`,
    needsNoLock: true,
    survey: () => survey().then(ok, (thrown: unknown) => err(failureOf(thrown))),
    plan: ({ steps, results, warnings = [] }) => ({
      steps: steps.map((step) => ({ ...step, member: null })),
      problems: warnings,
      tickets: [ticket],
      results,
    }),
    perform: async (work, signal) => {
      try {
        await work(signal);
        return [];
      } catch (thrown) {
        return signal.aborted ? [interrupted] : failureOf(thrown);
      }
    },
  };
}
