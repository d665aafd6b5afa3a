/** What the SQL client gives to a server that may be an impostor. The servers are mocks on the loopback interface. */
import { createHash, createHmac, pbkdf2Sync, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { expect, onTestFinished, test } from 'vitest';
import { makePem } from '../../../../core/host/make-certificate.ts';
import { basicPolicy } from '../../../../site/data/postgres/decide/access-policy.ts';
import { adminConsole } from '../../../../site/data/postgres/poolers/admin-console.ts';
import { faultOfOwnLogin } from '../../../../site/data/postgres/server/check-certificates.ts';
import { connectToSite } from '../../../../site/data/postgres/server/connection.ts';
import { folderForThisTest } from '../../../support/test-folder.ts';

const PASSWORD = 'the secret';
const pem = makePem('127.0.0.1');
const owner = { uid: process.getuid(), gid: process.getgid() };

const number = (value: number) => Buffer.from(value.toString(16).padStart(8, '0'), 'hex');
const message = (type: string, body: Buffer) =>
  Buffer.concat([Buffer.from(type), number(body.length + 4), body]);
const request = (code: number, text = '') =>
  message('R', Buffer.concat([number(code), Buffer.from(text)]));
const READY = message('Z', Buffer.from('I'));
const WELCOME = Buffer.concat([request(0), READY]);

interface Peer {
  readonly send: (bytes: Buffer) => void;
  readonly next: () => Promise<string>;
}

const scram =
  ({ offers = 'SCRAM-SHA-256-PLUS\0SCRAM-SHA-256', knows = PASSWORD, proves = true } = {}) =>
  async ({ send, next }: Peer) => {
    send(request(10, `${offers}\0\0`));
    const first = /n=\*,r=.*/.exec(await next())[0];
    const challenge = `${first.slice(4)}more,s=c2FsdA==,i=2`;
    send(request(11, challenge));
    const final = /(c=[\w+/=]+,r=.*),p=/.exec(await next())[1];
    const salted = pbkdf2Sync(knows, 'salt', 2, 32, 'sha256');
    const key = createHmac('sha256', salted).update('Server Key').digest();
    const signature = createHmac('sha256', key).update([first, challenge, final].join());
    const proof = proves ? [request(12, `v=${signature.digest('base64')}`)] : [];
    send(Buffer.concat([...proof, WELCOME]));
  };

const asking =
  (bytes: Buffer) =>
  async ({ send, next }: Peer) => {
    send(bytes);
    await next();
    send(WELCOME);
  };

const servers = {
  'is genuine': scram(),
  'offers no channel binding': scram({ offers: 'SCRAM-SHA-256' }),
  'has another password': scram({ knows: 'a guess' }),
  'skips its proof': scram({ proves: false }),
  'asks for clear text': asking(request(3)),
  'asks for MD5': asking(request(5, 'salt')),
  'asks for nothing': async ({ send }: Peer) => send(WELCOME),
};

/** `answers`: what it has received after the first packet of each login. */
async function mock(kind: keyof typeof servers, hasTls: boolean) {
  const answers: string[] = [];
  const serve = async (plain: Socket) => {
    let socket = plain.on('error', () => undefined);
    onTestFinished(() => void socket.destroy());
    const read = () => new Promise<Buffer>((resolve) => socket.once('data', resolve));
    if ((await read()).length === 8) {
      socket.write(hasTls ? 'S' : 'N');
      if (hasTls) socket = new TLSSocket(plain, { isServer: true, key: pem, cert: pem });
      socket.on('error', () => undefined);
      await read();
    }
    socket.on('data', (bytes) => {
      if (bytes[0] === 0x70) answers.push(bytes.toString('latin1'));
      if (bytes[0] === 0x51)
        socket.write(Buffer.concat([message('C', Buffer.from('SHOW\0')), READY]));
    });
    await servers[kind]({
      send: (bytes) => socket.write(bytes),
      next: async () => String(await read()),
    });
  };
  const server = createServer((socket) => void serve(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return { port: server.address().port, answers };
}

const accessOf = {
  secured: { policy: basicPolicy, sites: {} },
  earlier: { sites: {} },
  lenient: { sites: {}, allowsWeakLogin: true },
};

const logInToSite = (port: number, access: keyof typeof accessOf) =>
  connectToSite(
    { owner, port, version: 15, password: PASSWORD, access: accessOf[access] },
    '127.0.0.1',
  ).then(
    ({ close }) => (close(), true),
    () => false,
  );

test.each([
  // The database, the server, whether it has TLS, whether the login succeeds, and how many answers the server gets.
  ['secured', 'is genuine', true, true, 2],
  ['secured', 'is genuine', false, false, 0],
  ['secured', 'offers no channel binding', true, false, 0],
  ['secured', 'has another password', true, false, 2],
  ['secured', 'skips its proof', true, false, 2],
  ['secured', 'asks for clear text', true, false, 0],
  ['secured', 'asks for MD5', true, false, 0],
  ['secured', 'asks for nothing', true, false, 0],
  ['earlier', 'offers no channel binding', false, true, 2],
  ['earlier', 'skips its proof', false, false, 2],
  ['earlier', 'asks for clear text', false, false, 0],
  ['earlier', 'asks for MD5', true, false, 0],
  ['earlier', 'asks for nothing', false, false, 0],
  ['lenient', 'asks for clear text', false, true, 1],
  ['lenient', 'asks for nothing', false, true, 0],
] as const)('%s: a site that %s (TLS: %s)', async (access, kind, hasTls, ...expected) => {
  const { port, answers } = await mock(kind, hasTls);
  expect([await logInToSite(port, access), answers.length]).toEqual(expected);
});

test('the login is bound to the certificate that the client has seen', async () => {
  const { port, answers } = await mock('is genuine', true);
  await logInToSite(port, 'secured');
  const hash = createHash('sha256').update(new X509Certificate(pem).raw).digest();
  const binding = Buffer.concat([Buffer.from('p=tls-server-end-point,,'), hash]);
  expect(answers[1]).toContain(`c=${binding.toString('base64')},`);
});

const END_MS = Date.parse(new X509Certificate(pem).validTo);

test.each([
  ['is genuine', pem, Date.now(), null],
  ['is genuine', pem, END_MS - 1000, { isFatal: false }],
  ['is genuine', makePem('127.0.0.1'), Date.now(), { isFatal: true }],
  ['has another password', pem, Date.now(), null],
] as const)(
  'a site checks the certificate that its server has loaded (%#)',
  async (kind, authority, nowMs, fault) => {
    const folder = await folderForThisTest('login');
    const ca = join(folder.path, 'ca.crt');
    writeFileSync(ca, authority);
    const { port } = await mock(kind, true);
    const access = { policy: { ...basicPolicy, tls: { ca } }, sites: {} };
    const server = { owner, port, version: 15, password: PASSWORD, access };
    expect(await faultOfOwnLogin(server, '127.0.0.1', nowMs)).toEqual(
      fault && expect.objectContaining(fault),
    );
  },
);

test.each([
  ['scram', 'offers no channel binding', true, 2],
  ['scram', 'asks for nothing', true, 0],
  ['scram', 'skips its proof', false, 2],
  ['scram', 'asks for clear text', false, 0],
  ['scram', 'asks for MD5', false, 0],
  ['any', 'asks for MD5', true, 1],
  [undefined, 'asks for clear text', true, 1],
] as const)('login %s: a console that %s', async (login, kind, isAccepted, count) => {
  const { port, answers } = await mock(kind, false);
  const pooler = { host: '127.0.0.1', port, user: 'admin', password: PASSWORD, login };
  const { run, close } = adminConsole(pooler, owner);
  const hasWorked = await run('SHOW VERSION').then(
    () => true,
    () => false,
  );
  close();
  expect([hasWorked, answers.length]).toEqual([isAccepted, count]);
});
