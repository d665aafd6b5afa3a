// Grants and revokes with the client `booth`, and records what it answered.
import { TICKET } from '../member-process.ts';
import type { Ring } from '../ring.ts';
import type { OperatorRequest } from './evidence.ts';

export function operatorOf(ring: Ring) {
  const requests: OperatorRequest[] = [];
  /** The client is killed after `limitMs`. */
  const operate = async (
    verb: OperatorRequest['verb'],
    site: number,
    { limitMs = 90_000, isForced = false } = {},
  ): Promise<OperatorRequest> => {
    const beganAtMs = Date.now();
    const flags = verb === 'revoke' ? '-w' : isForced ? '-C -F' : '-C';
    const { code, stdout, stderr } = await ring
      .booth(site, `${verb} ${flags} --output-format json ${TICKET}`, { timeoutMs: limitMs })
      .catch((error: unknown) => ({ code: null, stdout: '', stderr: String(error).slice(0, 80) }));
    if (stderr.includes('[usage]')) throw new Error(`booth refused its arguments: ${stderr}`);
    const said = /"outcome": *"([^"]*)"/.exec(stdout)?.[1] ?? '';
    const isOpen =
      /outcome of the \w+ is unknown/.test(stdout + stderr) || (code !== 0 && code !== 1);
    // That nobody held it is the answer of one member, which may know less than the ring.
    const isDone = code === 0 && said === 'succeeded';
    const request: OperatorRequest = {
      verb,
      isForced,
      site: ring.nameOf(site),
      beganAtMs,
      endedAtMs: Date.now(),
      outcome: isDone ? 'done' : isOpen ? 'unknown' : 'refused',
      text: `${said} ${stderr.trim()}`,
    };
    requests.push(request);
    return request;
  };
  return { operate, requests: requests as readonly OperatorRequest[] };
}
