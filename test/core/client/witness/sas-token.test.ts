/** When a SAS token ends, when status warns of that, and how a site renews it with `credential_process`. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { memberIdOfAddress, parseAddress } from '../../../../core/base/address.ts';
import { credentialProgram } from '../../../../core/client/witness/credential-program.ts';
import { sasTokenOf, warningTimeOf } from '../../../../core/client/witness/sas-token.ts';
import { keepStore } from '../../../../core/daemon/witness/store-keeper.ts';
import { makeTemporaryDirectory } from '../../../support/temporary-directory.ts';

const HOUR_MS = 3_600_000;
const START = Date.UTC(2030, 0, 1);
const day = (days: number): number => START + days * 24 * HOUR_MS;
const tokenWith = (days: Record<string, number>, sig = 'HIDDEN'): string => {
  const times = Object.entries(days).map(([name, at]) => [name, new Date(day(at)).toISOString()]);
  return new URLSearchParams([...times, ['sig', sig]]).toString();
};

test.each([
  ['for a year', { st: 0, se: 365 }, 365, 351],
  ['for a month', { st: 0, se: 30 }, 30, 20],
  ['without a start', { se: 30 }, 30, 16],
  ['of a user, which outlasts its key', { skt: 0, ske: 6, se: 365 }, 6, 4],
  ['of a user, which is shorter than its key', { skt: 0, ske: 7, st: 1, se: 4 }, 4, 3],
  ['of a user, without a start', { ske: 7, se: 6 }, 6, 4],
])('a token %s', (_, days, endDay, warningDay) => {
  const token = sasTokenOf(tokenWith(days));
  expect(token?.expiresEpochMs).toBe(day(endDay));
  expect(token && warningTimeOf(token)).toBe(day(warningDay));
});

test('a token of a stored access policy has no known end', () => {
  const token = sasTokenOf('si=policy&sig=a');
  expect(token && [token.expiresEpochMs, warningTimeOf(token)]).toEqual([null, null]);
});

test.each([
  [`"${tokenWith({ se: 9000 })}"`, { value: { kind: 'sas', query: tokenWith({ se: 9000 }) } }],
  ['{"AccessKeyId":"a","SecretAccessKey":"b&sig=c"}', { value: { kind: 'keys' } }],
  [tokenWith({ se: 9000, ske: -9000 }), { error: { code: 'witness-expired' } }],
  [`https://store.example/ring?${tokenWith({ se: 9000 })}`, { error: { code: 'witness-denied' } }],
])('output %# of a program is read, and no message repeats it', async (output, expected) => {
  const found = await credentialProgram(['echo', output]).credentials();
  expect(found).toMatchObject(expected);
  expect(found.ok ? '' : found.error.message).not.toContain('HIDDEN');
});

/** A site's connection to a store that answers "not modified", and that tells with which signature it was last asked. */
async function siteWith(settingIn: (tokenFile: string) => string) {
  const folder = await makeTemporaryDirectory('sas');
  let signature: string | null = null;
  const server = createServer(({ url = '' }, response) => {
    signature = new URLSearchParams(url.split('?')[1]).get('sig');
    response.writeHead(304).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${String((server.address() as AddressInfo).port)}/ring/key`;
  const [path, tokenFile] = [join(folder.path, 'booth.witness'), join(folder.path, 'token')];
  writeFileSync(path, `[100::1]\nurl = ${url}\n${settingIn(tokenFile)}\n`, { mode: 0o600 });
  vi.useFakeTimers({ now: START, toFake: ['Date', 'performance'] });
  const address = parseAddress('100::1') ?? expect.unreachable();
  const options = { path, stateDir: folder.path, log: { write: () => undefined } };
  const keeper = keepStore(options, { id: memberIdOfAddress(address), address });
  onTestFinished(async () => {
    vi.useRealTimers();
    await keeper.close();
    server.close();
    await folder.remove();
  });
  return {
    expiry: keeper.expiry,
    print: (text: string) => writeFileSync(tokenFile, text),
    /** A write, because a read would start the daily probe. */
    ask: () =>
      new Promise((resolve) => {
        signature = null;
        keeper.store.write({ text: '', version: '1', limitMs: 30_000 }, () => resolve(signature));
      }),
  };
}

test('a site reports the end of the key of its token, and when to warn', async () => {
  const site = await siteWith(() => `sas_token = ${tokenWith({ skt: 0, ske: 6, se: 365 })}`);
  await site.ask();
  expect(site.expiry()).toEqual({ expiresEpochMs: day(6), warnEpochMs: day(4) });
});

test('a site renews its token, keeps it while the program fails, and reports that in time', async () => {
  const site = await siteWith((file) => `credential_process = cat ${file}`);
  site.print(tokenWith({ ske: 6 }, 'first'));
  expect(await site.ask()).toBe('first');

  site.print(tokenWith({ ske: 7 }, 'second'));
  vi.advanceTimersByTime(24 * HOUR_MS);
  await expect.poll(site.ask).toBe('second');
  expect(site.expiry()).toEqual({ expiresEpochMs: null });

  site.print('please log in');
  vi.advanceTimersByTime(5 * 24 * HOUR_MS);
  expect(await site.ask()).toBe('second');
  expect(site.expiry()).toMatchObject({ expiresEpochMs: day(7), isRenewalOverdue: true });

  site.print(tokenWith({ ske: 13 }, 'third'));
  await expect
    .poll(
      () => {
        vi.advanceTimersByTime(HOUR_MS / 60);
        return site.ask();
      },
      { interval: 1 },
    )
    .toBe('third');
  expect(site.expiry()).toEqual({ expiresEpochMs: null });
});

test('a program that keeps printing the same token does not postpone the warning', async () => {
  const seen = vi.fn();
  vi.useFakeTimers({ now: START, toFake: ['Date', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const program = credentialProgram(['echo', tokenWith({ se: 6 })], seen);
  const first = await program.credentials();
  vi.advanceTimersByTime(5 * 24 * HOUR_MS);
  const isPrintedAgain = async () => (await program.credentials()).value !== first.value;
  await expect.poll(isPrintedAgain).toBe(true);
  expect(seen.mock.calls).toMatchObject([[{ startsEpochMs: START }]]);
});
