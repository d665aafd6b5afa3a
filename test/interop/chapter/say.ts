// Waits until a command on a host prints what a test expects.
import { waitUntil } from '../../support/wait-until.ts';
import type { ChapterHosts, HostName } from './hosts.ts';

/** Returns the output on one line, because it is folded for a terminal. */
export const untilSaid = (
  hosts: ChapterHosts,
  host: HostName,
  line: string,
  expected: RegExp,
): Promise<string> =>
  waitUntil(
    `"${line}" on ${host} to say ${String(expected)}`,
    async () => {
      const { stdout, stderr } = await hosts.run(host, line);
      const text = `${stdout}${stderr}`.replaceAll(' \\\n', ' ').replaceAll(/\s+/g, ' ');
      if (expected.test(text)) return text;
      throw new Error(text);
    },
    { timeoutMs: 60_000, everyMs: 500 },
  );
