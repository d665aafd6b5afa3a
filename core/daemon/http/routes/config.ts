/** HTTP requests that read, compare and replace booth.conf and the key of this member. */
import { fileBytes } from '../../../base/file-text.ts';
import type { Caller } from '../../../api/caller-rights.ts';
import { routes } from '../../../api/routes.ts';
import type { Log } from '../../../ring/member/ports.ts';
import { readConfigBytes } from '../../../client/here/config-file.ts';
import { fileFingerprint, readRingKey } from '../../../client/here/ring-files.ts';
import { refusedStatus, sendFindings, sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';

const unquoted = (tag: string): string => tag.trim().replace(/^"(.*)"$/, '$1');

/** Caller and address for log lines; IPv4 without the prefix `::ffff:` of a dual-stack socket. */
export const callerText = (caller: Caller, address: string | undefined): string =>
  `${nameOf(caller)} (${address?.replace(/^::ffff:/, '') ?? 'local socket'})`;

export const nameOf = (caller: Caller): string => (caller.kind === 'token' ? caller.user : 'root');

/** Logs each transfer of the key, because its owner can act as a member of the ring. */
export function recordKeySent(log: Log, caller: Caller, address: string): void {
  const user = nameOf(caller);
  const message = `sent the shared key to ${callerText(caller, address)}`;
  log.write({ level: 'info', event: 'key-sent', message, fields: { user, address } });
}

/** null: the configuration names no key, or the key is not in its folder. */
async function keyPrint(path: string, text: string): Promise<string | null> {
  const key = await readRingKey(path, fileBytes(text));
  return key.ok && key.value !== null ? fileFingerprint(key.value.bytes) : null;
}

export function addConfigRoutes(app: RoutedApp, { config, log }: HostWorld): void {
  app.route({
    ...optionsOf(routes.config),
    handler: async (_, reply) => {
      const read = config.read();
      if (read.ok) {
        const keyFingerprint = await keyPrint(config.path, read.value.text);
        const { fingerprint } = read.value;
        return reply.header('etag', `"${fingerprint}"`).send({ ...read.value, keyFingerprint });
      }
      sendProblem(reply, 503, read.error.code, read.error.message);
      return reply;
    },
  });
  app.route({
    ...optionsOf(routes.fingerprint),
    handler: () => config.fingerprint(),
  });
  app.route({
    ...optionsOf(routes.key),
    handler: async ({ caller, ip }, reply) => {
      const file = readConfigBytes(config.path);
      const key = file.ok ? await readRingKey(config.path, file.value) : file;
      if (!key.ok) {
        sendProblem(reply, 503, key.error.code, key.error.message);
        return reply;
      }
      if (key.value !== null) recordKeySent(log, caller, ip);
      const { name = null, bytes } = key.value ?? {};
      return { name, data: bytes === undefined ? null : Buffer.from(bytes).toString('base64') };
    },
  });
  app.route({
    ...optionsOf(routes.pushConfig),
    handler: async (request, reply) => {
      const match = request.headers['if-match'];
      const ifMatch = match === undefined || match === '*' ? null : { file: unquoted(match) };
      const { text, key, expected } = request.body;
      const sent =
        key === undefined ? [] : [{ name: key.name, bytes: Buffer.from(key.data, 'base64') }];
      const pushed = await config.push(text, { ...expected, ...ifMatch }, ...sent);
      if (!pushed.ok) {
        sendFindings(reply, refusedStatus(pushed.error), pushed.error);
        return reply;
      }
      const { caller } = request;
      const user = nameOf(caller);
      const { fingerprint, isChanged } = pushed.value;
      log.write({
        level: 'info',
        event: 'config-pushed',
        message: `${callerText(caller, request.ip)} ${isChanged ? 'replaced' : 'sent, unchanged,'} the configuration${key === undefined ? '' : ' and the key'}: ${fingerprint}`,
        fields: { user, fingerprint, isChanged },
      });
      return reply.send(pushed.value);
    },
  });
}
