/**
 * Answers pcs as a pcsd does, so that `pcs host auth`, `pcs booth pull`, `pcs booth config NODE` and
 * `pcs booth sync` work with a host of geobooth.
 */
import type { FastifyReply, FastifyRequest } from 'fastify';
import { basename } from 'node:path';
import {
  pcsText,
  readForm,
  readSecret,
  readSentConfig,
  readSentFiles,
  type Form,
  type PcsdConfig,
  type SentFiles,
} from '../../../api/pcsd.ts';
import { judge, type Need } from '../../../api/caller-rights.ts';
import { credentialText } from '../../../api/token.ts';
import type { Problem } from '../../../base/problem.ts';
import { readConfigBytes } from '../../../client/here/config-file.ts';
import {
  readRingKey,
  replaceRing,
  type KeyFile,
  type RingFiles,
} from '../../../client/here/ring-files.ts';
import { recordAccess } from '../record-access.ts';
import { needText, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';

/** Enough for all files of a ring: in a form each byte of JSON may take three bytes. */
const FILES_BYTES_MAX = 1 << 20;

/** Refuses a request with the answers that pcs recognizes. */
export function refusePcs(reply: FastifyReply, verdict: 'denied' | 'unknown'): void {
  if (verdict === 'unknown') void reply.code(401).send({ notauthorized: 'true' });
  else void reply.code(403).type('text/plain').send('Permission denied');
}

/** In a scope of their own, because only these routes accept forms. */
export async function addPcsdRoutes(app: RoutedApp, world: HostWorld): Promise<void> {
  await app.register((scope, _, done) => {
    const asForm = { parseAs: 'string' } as const;
    scope.addContentTypeParser('application/x-www-form-urlencoded', asForm, (_, body, parsed) => {
      parsed(null, readForm(String(body)));
    });
    for (const { name, need, summary, handler, bodyLimit } of requests) {
      scope.route<{ Body: Form | undefined }>({
        method: 'POST',
        url: `/remote/${name}`,
        config: { need },
        ...(bodyLimit === undefined ? {} : { bodyLimit }),
        // No schema for body and answer: pcsd defines them, and the handlers check them.
        schema: {
          summary,
          description: `${needText(need)} The body is a form, as pcs sends it to pcsd.`,
        },
        handler: (request, reply) => {
          return handler({ world, request, form: request.body ?? {} }, reply);
        },
      });
    }
    done();
  });
}

interface PcsRequest {
  readonly name: string;
  readonly need: Need;
  readonly summary: string;
  readonly handler: Handler;
  readonly bodyLimit?: number;
}

const requests: readonly PcsRequest[] = [
  {
    name: 'auth',
    need: 'none',
    handler: logIn,
    summary: 'For pcs host auth: log in with a token as password',
  },
  {
    name: 'check_auth',
    need: 'known',
    handler: (_, reply) => reply.send({ success: true }),
    summary: 'For pcs: check that the token is valid',
  },
  {
    name: 'booth_get_config',
    need: 'read',
    handler: getConfig,
    summary: 'For pcs booth pull and config: booth.conf, and with the right `key` the shared key',
  },
  {
    name: 'booth_set_config',
    need: 'administer',
    handler: setConfig,
    bodyLimit: FILES_BYTES_MAX,
    summary: 'For pcs booth sync: replace booth.conf and the key if both are valid',
  },
  {
    name: 'booth_save_files',
    need: 'administer',
    handler: saveFiles,
    bodyLimit: FILES_BYTES_MAX,
    summary: 'For pcs: replace booth.conf and the key, sent with all booth files of a host',
  },
];

interface Asked {
  readonly world: HostWorld;
  readonly request: FastifyRequest;
  readonly form: Form;
}

type Handler = (asked: Asked, reply: FastifyReply) => FastifyReply | Promise<FastifyReply>;

const say = (reply: FastifyReply, status: number, text: string): FastifyReply =>
  reply.code(status).type('text/plain; charset=utf-8').send(text);

/**
 * The password is a token, and the user name must be that of the token. Answers with the token for later
 * cookies, or with an empty text, which pcs reports as a wrong password.
 */
function logIn({ world: { tokens }, form }: Asked, reply: FastifyReply): FastifyReply {
  const { username, password } = form;
  if (username === undefined || password === undefined)
    return say(reply, 400, 'username and password are missing');
  const credential = readSecret(password);
  const found = tokens.find(credential);
  const isGood = credential !== null && found?.user === username;
  return say(reply, 200, isGood ? credentialText(credential) : '');
}

/** Sends the key only to callers with the right `key`; others get the configuration alone. */
async function getConfig(asked: Asked, reply: FastifyReply): Promise<FastifyReply> {
  const { world, request, form } = asked;
  const { path } = world.config;
  if (!isOurs(path, `${form['name'] ?? 'booth'}.conf`)) return say(reply, 400, onlyOurs(path));
  const file = readConfigBytes(path);
  if (!file.ok) return say(reply, 400, file.error.message);
  const text = pcsText(file.value);
  if (!text.ok) return say(reply, 400, text.error.message);
  const mayHaveKey = judge(request.caller, 'key') === 'allowed';
  const key = mayHaveKey ? await readRingKey(path, file.value) : null;
  if (key?.ok === false) return say(reply, 400, key.error.message);
  const sent = key?.value ?? null;
  if (sent !== null)
    recordAccess(world, request, 'key-sent', { text: "sent the ring's key to pcs" });
  const answer: PcsdConfig = {
    config: { name: basename(path), data: text.value },
    authfile: {
      name: sent?.name ?? null,
      data: sent === null ? null : Buffer.from(sent.bytes).toString('base64'),
    },
  };
  return reply.send(answer);
}

async function setConfig(asked: Asked, reply: FastifyReply): Promise<FastifyReply> {
  const { path } = asked.world.config;
  const sent = readSentConfig(asked.form);
  if (typeof sent === 'string') return say(reply, 400, sent);
  const { config, authfile } = sent;
  if (!isOurs(path, config.name)) return say(reply, 400, onlyOurs(path));
  const key = authfile === undefined ? null : keyFile(authfile);
  const failure = await replace(asked, { config: Buffer.from(config.data), key });
  return failure === null ? say(reply, 200, 'Booth configuration saved') : say(reply, 400, failure);
}

/** Saves configuration and key of this ring; files of other rings are refused. */
async function saveFiles(asked: Asked, reply: FastifyReply): Promise<FastifyReply> {
  const { path } = asked.world.config;
  const sent = readSentFiles(asked.form);
  if (typeof sent === 'string') return say(reply, 400, sent);
  const config = sent.find((file) => !file.is_authfile && isOurs(path, file.name));
  const keys = sent.filter((file) => file.is_authfile);
  const failed = Object.fromEntries(
    sent
      .filter((file) => !file.is_authfile && file !== config)
      .map((file) => [file.name, onlyOurs(path)]),
  );
  if (config === undefined) return reply.send({ existing: [], saved: [], failed });
  const own = keyOf(config, keys);
  const names = [config.name, ...(own === null ? [] : [own.name])];
  const isThere = readConfigBytes(path).ok;
  if (isThere && asked.form['rewrite_existing'] === undefined)
    return reply.send({ existing: names, saved: [], failed });
  const failure = await replace(asked, { config: Buffer.from(config.data), key: own });
  if (failure !== null)
    return reply.send({ existing: [], saved: [], failed: { ...failed, [config.name]: failure } });
  return reply.send({ existing: isThere ? names : [], saved: isThere ? [] : names, failed });
}

/** Of the keys sent along, the one that the configuration names. */
function keyOf(config: SentFiles[number], keys: SentFiles): KeyFile | null {
  const named = keys.find(({ name }) => config.data.includes(`/${name}`));
  return named === undefined ? null : keyFile(named);
}

const keyFile = ({ name, data }: { readonly name: string; readonly data: string }): KeyFile => ({
  name,
  bytes: Buffer.from(data, 'base64'),
});

const isOurs = (path: string, name: string): boolean => name === basename(path);

const onlyOurs = (path: string): string =>
  `this host serves only the configuration ${basename(path)}`;

/** null: the files are on disk; else the reason why nothing has changed. */
async function replace({ world, request }: Asked, files: RingFiles): Promise<string | null> {
  const replaced = await replaceRing(world.config.path, files);
  if (!replaced.ok) return replaced.error.map(lineOf).join('\n');
  const { isChanged } = replaced.value;
  const sent = files.key === null ? 'booth.conf' : 'booth.conf and the key';
  const text = `${isChanged ? 'stored' : 'already had'} ${sent} from pcs`;
  recordAccess(world, request, 'config-pushed', { text, isChanged });
  return null;
}

const lineOf = ({ message, where }: Problem): string =>
  where?.line === undefined ? message : `line ${String(where.line)}: ${message}`;
