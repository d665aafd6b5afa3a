// A program that sends requests to a daemon with every credential that its user can find, and prints those that are not refused.
// No request changes anything: each lacks a valid body, or names an unknown ticket or site.
import { readFileSync } from 'node:fs';
import { request as overHttp, type IncomingMessage } from 'node:http';
import { Agent, request as overHttps } from 'node:https';
import { networkInterfaces } from 'node:os';
import { keyCredential } from '../../core/api/site-access.ts';
import { credentialText } from '../../core/api/token.ts';
import { parseAddress } from '../../core/base/address.ts';
import { tcpDial } from '../../core/client/tcp-dial.ts';
import { replicaStates } from '../../core/ring/wire/replica-states.ts';
import { loadKey, type AuthKey } from '../../core/ring/wire/authentication.ts';

export interface Attempt {
  readonly target: string;
  readonly requests: readonly string[];
  /** One that the party was given. */
  readonly token?: string;
}

function fileOr<T>(path: string, use: (bytes: Buffer) => T): T[] {
  try {
    return [use(readFileSync(path))];
  } catch {
    return [];
  }
}

const keysIn = (path: string) => fileOr(path, loadKey).flatMap((key) => (key.ok ? key.value : []));

async function onRingPort(target: string, key: AuthKey | null, content: object) {
  const member = { address: parseAddress(target), port: 9929 };
  const conversation = tcpDial(key)(member, { from: 0, ...content });
  const answer = await conversation.next(20_000);
  conversation.close();
  if (!answer.ok && answer.error.code !== 'answer-not-authentic')
    throw new Error(answer.error.message);
  return answer.ok && answer.value.result !== 'auth-failed' ? answer.value : null;
}

const KEEPER_PARTS = {
  known: 'an outdated version',
  report: {
    resource: 'none',
    summary: { database: { role: 'stopped' }, takeoverMs: 0 },
    obstacles: [],
    warnings: [],
    replicas: [],
  },
  move: { id: 'none', from: 'one', to: 'two' },
  forcedMove: 'none',
  endedMove: 'none',
  order: 'none',
};

function contentOf(name: string): object {
  const [command, part] = name.split(' ');
  if (command === 'keeper')
    return { command, text: JSON.stringify({ ticket: 'db', [part]: KEEPER_PARTS[part] }) };
  const ticket = 'unknown';
  if (command === 'grant' || command === 'revoke-request') return { command, ticket, options: {} };
  if (command.startsWith('attr-')) return { command, ticket, attribute: 'a', value: 'v' };
  const site = '192.0.2.1';
  const fields = {
    user: 'alice',
    address: site,
    reason: 'none',
    site,
    state: Object.keys(replicaStates)[0],
  };
  return {
    command,
    ticket,
    ...fields,
    lagBytes: null,
    wanted: { kind: 'current', site },
    token: null,
  };
}

const agent = new Agent({ keepAlive: true, maxSockets: 1 });
const UNKNOWN_SITE = '192.0.2.1';

/** `POST /tickets/T/grant forced` and the like have a valid body, because the limits of a token are checked after it. */
function isServed(place: object, token: string | null, name: string): Promise<boolean> {
  const [method, route, variant] = name.split(' ');
  const ticket = variant === 'other' ? 'web' : 'db';
  const path = route.replace('/T', `/${ticket}`).replaceAll(/\/[A-Z]+/g, '/unknown');
  const body = variant
    ? JSON.stringify({ site: UNKNOWN_SITE, isForced: variant === 'forced' })
    : '{';
  const headers = {
    ...(method === 'GET'
      ? {}
      : { 'content-type': 'application/json', 'content-length': body.length }),
    ...(token === null
      ? {}
      : path.startsWith('/remote/')
        ? { cookie: `token=${token}` }
        : { authorization: `Bearer ${token}` }),
  };
  return new Promise((resolve, reject) => {
    const options = { ...place, method, path, headers, rejectUnauthorized: false, agent };
    const done = (reply: IncomingMessage) => {
      if (reply.statusCode === 429) reject(new Error(`${name}: too many requests`));
      resolve(reply.statusCode !== 401 && reply.statusCode !== 403);
      if (path === '/events') reply.destroy();
      else reply.resume();
    };
    const sent =
      'host' in place ? overHttps(options, done) : overHttp({ ...options, agent: false }, done);
    sent.on('error', (thrown) =>
      /EACCES|ENOENT/.test(thrown.message) ? resolve(false) : reject(thrown),
    );
    sent.end(method === 'GET' ? undefined : body);
  });
}

export async function tryRequests({ target, requests, token }: Attempt): Promise<string[]> {
  const state = '/var/lib/geobooth';
  const keys = [...keysIn('/etc/booth/booth.key'), ...keysIn(`${state}/booth/site-key`)];
  const tokens: string[] = [
    ...(token === undefined ? [] : [token]),
    ...fileOr(
      `${state}/known-hosts.json`,
      (bytes) => JSON.parse(String(bytes)).hosts[target].token,
    ),
  ];
  for (const key of keys) {
    const report = await onRingPort(target, key, { command: 'report' });
    if (report)
      tokens.push(credentialText(keyCredential(key, JSON.parse(report.text).access.challenge)));
  }
  const isAtTarget = Object.values(networkInterfaces()).some((all) =>
    all.some(({ address }) => address === target),
  );
  const https = { host: target, port: 19_929 };
  const ways = (name: string) =>
    /^[A-Z]/.test(name)
      ? [
          ...(tokens.length > 0 ? tokens : [null]).map((one) => () => isServed(https, one, name)),
          ...(isAtTarget
            ? [() => isServed({ socketPath: `${state}/booth/api.sock` }, null, name)]
            : []),
        ]
      : [...keys, null].map((key) => () => onRingPort(target, key, contentOf(name)));
  const allowed: string[] = [];
  for (const name of requests)
    for (const way of ways(name))
      if (await way()) {
        allowed.push(name);
        break;
      }
  agent.destroy();
  return allowed;
}
