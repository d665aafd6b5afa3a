/**
 * The guarantee: the service of a ticket never runs at two sites. It runs from its start until its demotes and stops have
 * ended. Each overlap is counted under one exception of the manual for as long as that applies, or it is a violation.
 */
import type { ExceptionName } from '../exceptions.ts';
import type { CheckerKind } from './checker.ts';
import { createExcuses } from './excuses.ts';
import { createServiceRuns, type ServiceRun } from './service-runs.ts';

/** An exception can end without any event, so an overlap is judged again this often. */
const JUDGE_EVERY_MS = 200;

const violationText = (old: ServiceRun, next: ServiceRun, nowMs: number): string => {
  const state =
    old.stop === null
      ? `it still runs at ${old.site.name}`
      : `${old.site.name} is still stopping it, ${String(Math.round(nowMs - old.stop.beganAtMs))} ms into a stop that may take ${String(old.stop.timeoutMs)} ms`;
  return `${next.ticket} runs at ${next.site.name} while ${state}`;
};

export const mutualExclusion: CheckerKind = {
  name: 'mutual-exclusion',
  create: (scene) => {
    const { plan, nowMs, after, report, excuse } = scene;
    const runs = createServiceRuns(scene);
    const excuses = createExcuses(scene, runs);
    const reported = new WeakSet<ServiceRun>();
    /** One for each overlap that existed at the last judgement. */
    let applied: readonly ExceptionName[] = [];
    let judgedAtMs = 0;
    let isPlanned = false;
    const judgePair = (old: ServiceRun, next: ServiceRun): readonly ExceptionName[] => {
      const exception = excuses.find(old, next);
      if (exception !== null) return [exception];
      if (reported.has(next)) return [];
      reported.add(next);
      report(violationText(old, next, nowMs()));
      return [];
    };
    const judgeTicket = (ticket: string): readonly ExceptionName[] => {
      const awake = runs.of(ticket).filter(({ site }) => site.resource(ticket) !== 'stopped');
      return awake.flatMap((next, index) =>
        awake.slice(0, index).flatMap((old) => judgePair(old, next)),
      );
    };
    const judge = (): void => {
      for (const exception of applied) excuse(exception, nowMs() - judgedAtMs);
      judgedAtMs = nowMs();
      applied = plan.tickets.flatMap(({ name }) => judgeTicket(name));
      if (isPlanned || applied.every((exception) => exception === 'manual-ticket')) return;
      isPlanned = true;
      after(JUDGE_EVERY_MS, () => {
        isPlanned = false;
        judge();
      });
    };
    return {
      observe: (seen) => {
        runs.observe(seen);
        excuses.observe(seen);
        if (seen.kind === 'resource' || seen.kind === 'ended') judge();
        // A fault is observed before it takes effect.
        if (seen.kind === 'fault' && seen.item.kind === 'suspend') after(0, judge);
      },
    };
  },
};
