/** HTTP requests that read, compare and replace booth.conf and the key of this member. */
import { fileBytes } from '../../../base/file-text.ts';
import { routes } from '../../../api/routes.ts';
import { readConfigBytes } from '../../../client/here/config-file.ts';
import { fileFingerprint, readRingKey } from '../../../client/here/ring-files.ts';
import { refusedStatus, sendFindings, sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';
import { recordAccess } from '../record-access.ts';

const unquoted = (tag: string): string => tag.trim().replace(/^"(.*)"$/, '$1');

/** null: the configuration names no key, or the key is not in its folder. */
async function keyPrint(path: string, text: string): Promise<string | null> {
  const key = await readRingKey(path, fileBytes(text));
  return key.ok && key.value !== null ? fileFingerprint(key.value.bytes) : null;
}

export function addConfigRoutes(app: RoutedApp, world: HostWorld): void {
  const { config } = world;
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
    handler: async (request, reply) => {
      const file = readConfigBytes(config.path);
      const key = file.ok ? await readRingKey(config.path, file.value) : file;
      if (!key.ok) {
        sendProblem(reply, 503, key.error.code, key.error.message);
        return reply;
      }
      if (key.value !== null)
        recordAccess(world, request, 'key-sent', { text: "sent the ring's key" });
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
      const { fingerprint, isChanged } = pushed.value;
      const files = key === undefined ? 'booth.conf' : 'booth.conf and the key';
      const what = `${isChanged ? 'stored' : 'already had'} ${files}: ${fingerprint}`;
      recordAccess(world, request, 'config-pushed', { text: what, fingerprint, isChanged });
      return reply.send(pushed.value);
    },
  });
}
