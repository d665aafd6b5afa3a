/** HTTPS at an address that another program has at first, over both families. */
import { createServer, type Server } from 'node:net';
import { expect } from 'vitest';
import { parseAddress } from '../../../../core/base/address.ts';
import { assert } from '../../../../core/base/assert.ts';
import { connectionGate } from '../../../../core/daemon/http/connection-limit.ts';
import { openIdentity } from '../../../../core/daemon/http/load-certificate.ts';
import { apiLimits } from '../../../../core/daemon/http/limits.ts';
import { listenAgain } from '../../../../core/daemon/http/listen-again.ts';
import { listenRemotely } from '../../../../core/daemon/http/listen.ts';
import { askHttp } from '../../../processes/http-client.ts';
import { freePort } from '../../../support/free-port.ts';
import { makeTemporaryDirectory } from '../../../support/temporary-directory.ts';
import { waitUntil } from '../../../support/wait-until.ts';
import { testWith } from '../../../support/requirements.ts';

const occupy = (host: string, port: number): Promise<Server> =>
  new Promise((resolve, reject) => {
    const server = createServer().once('error', reject);
    server.listen(port, host, () => resolve(server));
  });

for (const host of ['127.0.0.1', '::1']) {
  testWith(
    host === '::1' ? ['ipv6'] : [],
    `is tried again until it can be had: ${host}`,
    async () => {
      const folder = await makeTemporaryDirectory('listen-again');
      const address = parseAddress(host);
      assert(address !== null, 'an address');
      const identity = await openIdentity(folder.path, address.text);
      assert(identity.ok, 'a certificate');
      const port = await freePort(host);
      const other = await occupy(host, port);
      const told: string[] = [];
      const gate = connectionGate(apiLimits, () => performance.now());
      const listening = await listenAgain({
        open: () =>
          listenRemotely({ address: host, port }, { pem: identity.value.pem, gate }, (_, reply) => {
            reply.end('here');
          }),
        onFailure: ({ message }) => told.push(message),
        onSuccess: () => told.push('served'),
        firstMs: 10,
        longestMs: 20,
      });
      try {
        expect(told).toEqual([expect.stringContaining(String(port))]);
        await new Promise((resolve) => other.close(resolve));
        await waitUntil('HTTPS to be served', () => told.includes('served'));
        expect(told).toHaveLength(2);
        expect(await askHttp({ host, port }, { path: '/' })).toMatchObject({ text: 'here' });
      } finally {
        await listening.close();
        await folder.remove();
      }
      await expect(askHttp({ host, port }, { path: '/' })).rejects.toThrow('ECONNREFUSED');
    },
  );
}
