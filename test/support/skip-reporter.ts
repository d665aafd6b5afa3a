// Ends a run with the files that skipped tests, and the reasons. Vitest itself prints only their number.
import type { Reporter, TestModule } from 'vitest/node';

export default class SkipReporter implements Reporter {
  onTestRunEnd(modules: readonly TestModule[]): void {
    const filesByReason = new Map<string, Set<string>>();
    for (const { children, relativeModuleId } of modules) {
      for (const { fullName } of children.allTests('skipped')) {
        const reason = /\(skipped: (.*?)\)(?: > |$)/.exec(fullName)?.[1];
        if (reason === undefined) continue;
        filesByReason.set(reason, (filesByReason.get(reason) ?? new Set()).add(relativeModuleId));
      }
    }
    for (const [reason, files] of filesByReason)
      console.log([`Skipped, ${reason}`, ...[...files].sort()].join('\n    '));
  }
}
