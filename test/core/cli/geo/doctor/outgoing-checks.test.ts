/** What `geo doctor` says of requests to a witness or a webhook that TLS does not protect. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, onTestFinished, test } from 'vitest';
import {
  outgoingChecks,
  outgoingFindings,
  type Outgoing,
} from '../../../../../core/cli/geo/doctor/outgoing-checks.ts';

const store = (url: string, proxy: string | null = null) => ({ witnesses: [{ url, proxy }] });
const [plain, secure] = ['http://store.example/b/ring', 'https://store.example/b/ring'];
const hook = 'https://hook.example/HIDDEN';
const unverified = { NODE_TLS_REJECT_UNAUTHORIZED: '0' };

test.each<[Partial<Outgoing>, string[]]>([
  [{ ...store(secure), webhook: hook }, []],
  [store(plain), ['witness-unencrypted']],
  [store('http://127.0.0.1:9000/b/ring'), []],
  [store('http://127.0.0.1.example/b/ring'), ['witness-unencrypted']],
  [store('http://localhost/b/ring', 'http://proxy.example'), ['witness-unencrypted']],
  [store(secure, 'http://proxy.example'), []],
  [store(secure, 'http://me:HIDDEN@proxy.example'), ['proxy-unencrypted']],
  [store(secure, 'https://me:HIDDEN@proxy.example'), []],
  [{ webhook: 'http://me:HIDDEN@hook.example/HIDDEN' }, ['webhook-unencrypted']],
  [{ webhook: 'http://[::1]:8080/HIDDEN' }, []],
  [{ webhook: hook, environment: { HTTPS_PROXY: 'me:HIDDEN@proxy:3128' } }, ['proxy-unencrypted']],
  [{ ...store(secure), environment: unverified }, ['certificates-unverified']],
  [{ environment: unverified }, []],
])('%j gives %j, without a secret', (outgoing, codes) => {
  const found = outgoingFindings({ witnesses: [], webhook: null, environment: {}, ...outgoing });
  expect(found.map(({ code }) => code)).toEqual(codes);
  expect(JSON.stringify(found)).not.toContain('HIDDEN');
});

test('the environment is that of the daemon', async () => {
  const daemon = spawn('/bin/cat', { env: { A: 'b=c', ...unverified } });
  onTestFinished(() => void daemon.kill());
  // The event "spawn" can come before the kernel shows the environment, so wait until the program answers.
  daemon.stdin.write('\n');
  await once(daemon.stdout, 'data');
  const here = { local: { webhook: hook }, daemonPid: () => Promise.resolve(daemon.pid) };
  expect(await outgoingChecks(here, { members: [], path: '' })).toMatchObject([
    { code: 'certificates-unverified' },
  ]);
});
