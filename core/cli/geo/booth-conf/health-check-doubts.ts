/** Warns of a `health-check` that cannot pass as written, which would show only when a failover does not happen. */
import { accessSync, constants, statSync } from 'node:fs';
import { warning, type Problem } from '../../../base/problem.ts';
import type { HealthCheck } from '../../../ring/config/health-check.ts';

/** Only warnings: the program may be installed later, or the file may be meant for another host. */
export function healthCheckDoubts({ program, args }: HealthCheck): readonly Problem[] {
  const fault = faultOf(program);
  const quoted = args.find((word) => /(?:^|=)["']/.test(word));
  const doubts = [
    fault === null ? [] : `cannot run: the program ${fault}`,
    quoted === undefined
      ? []
      : `gets ${quoted} as one argument: the line is split at spaces, and quotes are not removed. Put the command into a script, and name the script`,
  ];
  return doubts
    .flat()
    .map((doubt) => warning('health-check-unusable', `health-check ${program} ${doubt}`));
}

function faultOf(program: string): string | null {
  try {
    const found = statSync(program, { throwIfNoEntry: false });
    if (found === undefined) return 'does not exist on this host. Install it, or correct the path';
    if (!found.isFile()) return 'is not a file. Correct the path';
    accessSync(program, constants.X_OK);
    return null;
  } catch {
    return 'is not executable for this user. Unless the daemon runs as another user, correct its permissions';
  }
}
