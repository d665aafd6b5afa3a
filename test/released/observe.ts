/** What people, scripts and programs see of a ring that runs: the same questions for a release and for today's daemons. */
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { waitUntil } from '../support/wait-until.ts';
import { factsOf, formatOf } from './facts.ts';
import { apiOf, type Api } from './http.ts';
import type { OpenedRing } from './opened-ring.ts';
import { runLines, type Answer, type Line } from './run-lines.ts';
import { addressOf } from './ring.ts';
import { linesIn } from './sandbox.ts';
import { routesOf, type Route } from './schema.ts';
import { shapeOf } from './shape.ts';
import type { Entry } from './transcript.ts';

export interface Observed {
  /** Lines with their answers; of a request over HTTP the status is the exit code. */
  readonly entries: readonly Entry[];
  readonly routes: readonly Route[];
}

/** A route is open to a token with this right alone; `-`: to strangers. */
const rights = ['-', 'read', 'operate', 'administer', 'key'] as const;

const answersTo = (ring: OpenedRing, dist: string, lines: readonly Line[]) =>
  runLines({ dist, lines, sandbox: { folder: ring.folder, files: null, place: '1' } });

/** The lines and requests that are asked of every ring. */
export const questions = (file: 'ring-lines.txt' | 'requests.txt'): readonly string[] =>
  linesIn(join(import.meta.dirname, file));

interface Asked {
  readonly lines: readonly string[];
  readonly requests: readonly string[];
  /** The recorded reports have a shortcoming: the webhook, which counts as failing only after several attempts. */
  readonly awaitsFailingWebhook?: boolean;
}

/** Waits until the ring has settled, and then runs command lines in their order. */
export async function observeLines(
  ring: OpenedRing,
  dist: string,
  lines: readonly string[],
): Promise<readonly Entry[]> {
  await untilReported(ring, dist);
  await untilStarted(ring, dist);
  await untilMovable(ring, dist);
  const own = (line: string): Line =>
    line.replaceAll('@api-port@', String(ring.ports.api)).split(' ');
  // Earlier lines have stopped and started the resource, which must run when it is restarted.
  const restart = lines.findIndex((line) => line.startsWith('geo resource restart'));
  const settled = 'geo resource enable web -c ./ring.conf --wait';
  const all = restart === -1 ? lines : lines.toSpliced(restart, 0, settled);
  const answers = (await answersTo(ring, dist, all.map(own))).filter(
    (_, index) => index !== restart,
  );
  return lines.map((line, index): Entry => {
    const answer: Answer = answers[index] ?? { exit: -1, out: '', err: '' };
    const facts = factsOf(answer);
    return { ...facts, line: line.split(' '), told: [...facts.told, ...formatOf(line, answer)] };
  });
}

export async function observe(ring: OpenedRing, dist: string, asked: Asked): Promise<Observed> {
  // This comes first, because the daemon waits twice as long after each post that has failed.
  const posted = await firstPost(ring);
  const lines = await observeLines(ring, dist, asked.lines);
  const create = (words: string): Line => [
    'geo',
    'token',
    'create',
    '-c',
    './ring.conf',
    ...words.split(' '),
  ];
  const made = await answersTo(ring, dist, [
    create('--right read,operate,administer,key'),
    ...rights.slice(1).map((right) => create(`--right ${right}`)),
  ]);
  const [all = '', ...single] = made.map(({ out }) => out.trim().split('.').slice(-2).join('.'));
  const api = apiOf(addressOf(1), ring.ports.api);
  try {
    if (asked.awaitsFailingWebhook === true) await untilWebhookFails(api, all);
    const requests: Entry[] = [];
    for (const request of asked.requests) requests.push(await entryOf(api, request, all));
    const routes = await servedRoutes(
      api,
      new Map(rights.map((right, index) => [right, single[index - 1] ?? null])),
    );
    return { entries: [...lines, ...requests, await eventEntry(ring, posted)], routes };
  } finally {
    api.close();
  }
}

const untilWebhookFails = (api: Api, token: string): Promise<boolean> =>
  waitUntil(
    'the report to name the failing webhook',
    async () => (await api.ask('GET /reports', token)).text.includes('"webhook-failing"'),
    { timeoutMs: 120_000, everyMs: 500 },
  );

/** Members that have just started do not know yet what the others say of themselves. */
const untilReported = (ring: OpenedRing, dist: string): Promise<boolean> => {
  const lines = ['./ring.conf', '../3/ring.conf'].map((path) =>
    `geo status -c ${path} --output-format json`.split(' '),
  );
  return waitUntil(
    'the members to know each other',
    async () =>
      (await answersTo(ring, dist, lines)).every(
        ({ out }) => out.includes('"version": "') && !out.includes('"version": null'),
      ),
    { timeoutMs: 120_000, everyMs: 500 },
  );
};

/** `geo simulate` reads `cib.xml`, which gets the results of probes and starts with a delay. */
const untilStarted = (ring: OpenedRing, dist: string): Promise<boolean> => {
  const line = 'geo simulate -c ./ring.conf --ticket-revoke ticket-a --output-format json';
  return waitUntil(
    'cib.xml to show the resources of ticket-a as running',
    async () =>
      (await answersTo(ring, dist, [line.split(' ')])).every(({ out }) =>
        out.includes('"from": "'),
      ),
    { timeoutMs: 120_000, everyMs: 500 },
  );
};

/** A move is refused until the other site has said that it is ready. */
const untilMovable = (ring: OpenedRing, dist: string): Promise<boolean> => {
  const line = 'geo booth ticket move ticket-a --to 127.0.213.2 -c ./ring.conf --dry-run';
  return waitUntil(
    'the other site to be ready for ticket-a',
    async () => (await answersTo(ring, dist, [line.split(' ')])).every(({ exit }) => exit === 0),
    { timeoutMs: 120_000, everyMs: 500 },
  );
};

async function entryOf(api: Api, line: string, token: string): Promise<Entry> {
  const { status, text } = await api.ask(line, token);
  const { told, document } = factsOf({ exit: status, out: text, err: 'Usage:' });
  const code = /^\{"code":"([^"]+)"/.exec(text)?.[1];
  const codes = code === undefined ? [] : [`!${code}`];
  return { line: line.split(' '), exit: status, told: [...new Set([...told, ...codes])], document };
}

/** Status of requests that come too quickly one after the other. */
const TOO_MANY = 429;

async function servedRoutes(
  api: Api,
  tokens: ReadonlyMap<string, string | null>,
): Promise<readonly Route[]> {
  const { text } = await api.ask('GET /openapi.json', null);
  const openapi: unknown = JSON.parse(text);
  const open = new Map<string, string[]>();
  for (const { name } of routesOf(openapi, () => [])) {
    const path = name.replace('{ticket}', 'ticket-x').replace('{id}', 'none');
    const body = path.includes('/remote/') ? 'any=thing' : '{}';
    const line = /^(?:POST|PUT)/.test(name) ? `${path} ${body}` : path;
    for (const [right, token] of tokens) {
      const { status } = await waitUntil(
        'the daemon to take another request of this host',
        async () => {
          const reply = await api.ask(line, token);
          return reply.status !== TOO_MANY && reply;
        },
        { timeoutMs: 30_000, everyMs: 500 },
      );
      if (status !== 401 && status !== 403) open.set(name, [...(open.get(name) ?? []), right]);
    }
  }
  return routesOf(openapi, (name) => open.get(name) ?? []);
}

/** What the program of `event-agent` is told, and what is posted to the webhook. */
async function eventEntry(ring: OpenedRing, posted: unknown): Promise<Entry> {
  const path = join(ring.folder, '1', 'told');
  const text = await waitUntil(
    'an event to be told',
    () => existsSync(path) && readFileSync(path, 'utf8'),
    { timeoutMs: 120_000 },
  );
  const names = text.split('\n').map((line) => line.split('=')[0] ?? '');
  return {
    line: ['events'],
    exit: 0,
    told: [...new Set(names)].filter((name) => name !== '').sort(),
    document: shapeOf(posted),
  };
}

/** The oldest event that the webhook has not received. How many others follow at once depends on timing. */
async function firstPost({ ports }: OpenedRing): Promise<unknown> {
  const posted: unknown[] = [];
  const server = createServer((request, reply) => {
    let text = '';
    request.setEncoding('utf8').on('data', (part: string) => (text += part));
    request.on('end', () => {
      const headers = Object.keys(request.headers).filter((name) => name.startsWith('x-'));
      posted.push({
        headers: Object.fromEntries(headers.map((name) => [name, ''])),
        body: JSON.parse(text),
      });
      reply.end();
    });
  });
  server.listen(ports.hook, addressOf(1));
  try {
    await waitUntil('an event to be posted', () => posted.length > 0, { timeoutMs: 120_000 });
    return posted[0];
  } finally {
    server.closeAllConnections();
    server.close();
  }
}
