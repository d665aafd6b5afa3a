/** Adds `--name` to suggested commands. Without it they would act on the ring `booth`, which the host may have too. */
import { configPath } from '../../../base/config-path.ts';
import type { Explanation, Readiness, ReportedFinding } from '../../../ring/view/explanation.ts';
import { SUGGESTED_COMMAND } from '../../terminal/advice-lines.ts';

/** These learn the name of the ring from the file or from the invitation. */
const KNOWS_ITS_RING = /^geo (?:apply|join)\b| (?:--name|-c) /;

/** `path`: booth.conf of this host. A file outside of /etc/booth may have another path on each host, so it is not named. */
export function withRingName(path: string, text: string): string {
  const [, name] = /([^/]+)\.conf$/.exec(path) ?? [];
  if (name === undefined || path === configPath() || path !== configPath(`${name}.conf`))
    return text;
  const named = (command: string): string =>
    command.startsWith('geo ') && !KNOWS_ITS_RING.test(command)
      ? `${command} --name ${name}`
      : command;
  const namedChain = (chain: string): string => chain.split(' && ').map(named).join(' && ');
  return /^(?:geo|rm) /.test(text)
    ? namedChain(text)
    : text.replaceAll(SUGGESTED_COMMAND, namedChain);
}

type Advised = Pick<Readiness['tickets'][number], 'next' | 'verdict'>;

export function ticketWithRingName<T extends Advised>(path: string, ticket: T): T {
  const { next = null, verdict }: Advised = ticket;
  const step: Explanation['next'] = next && { ...next, command: withRingName(path, next.command) };
  return {
    ...ticket,
    ...(step === null ? {} : { next: step }),
    ...(verdict === undefined
      ? {}
      : { verdict: { ...verdict, text: withRingName(path, verdict.text) } }),
  };
}

export const findingWithRingName = (path: string, found: ReportedFinding): ReportedFinding => ({
  ...found,
  message: withRingName(path, found.message),
  next: found.next && withRingName(path, found.next),
});
