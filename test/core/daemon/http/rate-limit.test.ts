/** How often one client may ask, and what becomes of an operator at the address of a flood. */
import { createServer } from 'node:http';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { credentialText } from '../../../../core/api/token.ts';
import { withinAllowance } from '../../../../core/daemon/http/rate-limit.ts';
import { askHttp } from '../../../processes/http-client.ts';
import { apiWorld, tokensIn } from './api-world.ts';

test('an address may ask so often, a good token as often again, and all anew in the next window', async () => {
  const world = apiWorld();
  const tokens = await tokensIn(world.folder, () => 0);
  const made = await tokens.make({ user: 'ops', rights: ['read'], lifetimeMs: null });
  if (!made.ok) throw new Error(made.error.message);
  const good = credentialText(made.value.credential);
  let now = 0;
  const limits = { requestsMax: 2, windowMs: 10_000, clientsMax: 10 };
  const allowance = { limits, tokens, trustedProxies: [], nowMs: () => now };
  const server = createServer(withinAllowance(allowance, (_, response) => response.end('{}')));
  const socketPath = join(world.folder, 'allowance.sock');
  await new Promise<void>((resolve) => server.listen(socketPath, resolve));
  const ask = async (token?: string, body?: string): Promise<number> => {
    const question = { path: '/ring', ...(token === undefined ? {} : { token }) };
    const reply = await askHttp(
      { socketPath },
      body === undefined ? question : { ...question, body },
    );
    if (reply.status !== 429) return reply.status;
    const secs = String(10 - now / 1000);
    expect(reply.headers).toMatchObject({ 'retry-after': secs, 'cache-control': 'no-store' });
    const message = `too many requests: try again in ${secs} s`;
    expect(reply.body).toEqual({ code: 'api-too-often', message });
    return 429;
  };
  try {
    expect([await ask(), await ask(good), await ask()]).toEqual([200, 200, 429]);
    now = 4000;
    const guessed = `${made.value.credential.id}.${'x'.repeat(43)}`;
    expect([await ask(guessed), await ask(good), await ask(good)]).toEqual([429, 200, 200]);
    expect([await ask(good), await ask(undefined, 'x')]).toEqual([429, 429]);
    now = 10_000;
    expect(await ask()).toBe(200);
  } finally {
    await new Promise((resolve) => server.close(resolve));
    world.close();
  }
});
