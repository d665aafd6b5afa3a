/** What is taken out of a text before somebody else sees it. */
import { expect, test } from 'vitest';
import { secretRemover } from '../../../../../core/host/without-secrets.ts';
import { secretsOfCib } from '../../../../../core/cli/geo/support-bundle/cib-secrets.ts';
import { xml } from '../../../cluster/cib/cib-text.ts';

const rows: readonly (readonly [string, string])[] = [
  ['it said s3cret!, twice: s3cret!', 'it said (removed), twice: (removed)'],
  ['{"said":"a \\"b\\" c"}', '{"said":"(removed)"}'],
  ['value="a &quot;b&quot; c"', 'value="(removed)"'],
  ['db_password=x1 user=me', 'db_password=(removed) user=me'],
  ['  secret = x1', '  secret = (removed)'],
  ['check --token x1 --level 3', 'check --token (removed) --level 3'],
  ['https://me:x1@db.example/a', 'https://me:(removed)@db.example/a'],
  ['webhook = https://x.example/a?t=x1', 'webhook = https://x.example/(removed)'],
  ['webhook = "https://x.example?t=x1"', 'webhook = "https://x.example?(removed)"'],
  ['webhook = https://x.example', 'webhook = https://x.example'],
  ['authfile = /etc/booth/booth.key', 'authfile = /etc/booth/booth.key'],
  ['password="x y" user=me', 'password="(removed)" user=me'],
  ['{"message":"password=\\"x y\\""}', '{"message":"password=\\"(removed)\\""}'],
  ['url=https://db/a?password=x,y', 'url=https://db/a?password=(removed)'],
  ['postgres://me:x@y/z@db', 'postgres://me:(removed)@db'],
  ['sent a%20%22b%22%20c', 'sent (removed)'],
  ['passphrase=x1', '(removed)=(removed)'],
  ['password=a "b" c', 'password=(removed)'],
  ["alter role a password 'x''y';", "alter role a password '(removed)';"],
  [
    'curl -u me:x1 -H "Authorization: Bearer x2"',
    'curl -u me:(removed) -H "Authorization: Bearer (removed)"',
  ],
  [`got ${'i'.repeat(12)}.${'s'.repeat(43)}`, `got ${'i'.repeat(12)}.(removed)`],
  ['-----BEGIN EC PRIVATE KEY-----\nAAAA', '-----BEGIN EC PRIVATE KEY-----(removed)'],
  ['AAAA\n-----END PRIVATE KEY-----', '(removed)-----END PRIVATE KEY-----'],
  [
    '{"token":7,"secret":"x1","isHeldHere":true}',
    '{"token":7,"secret":"(removed)","isHeldHere":true}',
  ],
  ['said gru\u0308n and gr\ufffdn', 'said (removed) and (removed)'],
  ['password: x1', 'password: (removed)'],
  ['<nvpair name="passwd" id="a" value="x1"/>', '<nvpair name="passwd" id="a" value="(removed)"/>'],
  ['https://x1@git.example/a', 'https://(removed)@git.example/a'],
  ['mysql -uroot -P3306 -px1 shop', 'mysql -uroot -P3306 -p(removed) shop'],
  ['run --passive start --token-timeout 5000', 'run --passive start --token-timeout 5000'],
  ['sent 4711 in {"ms": 147110}', 'sent (removed) in {"ms": 147110}'],
  ['former-key is gone', 'former-key is gone'],
  ['expire = 30', 'expire = 30'],
];

test.each(rows)('%s', (text, clean) => {
  expect(secretRemover(['s3cret!', 'a "b" c', 'passphrase', 'true', '4711', 'grün'])(text)).toBe(
    clean,
  );
});

test.each([
  ['master-passbolt', []],
  ['fail-count-token-service#start_0', []],
  ['master-password', ['1000']],
])('the secrets of %s=1000 in a CIB are %j', (name, secrets) => {
  expect(secretsOfCib(xml(`<nvpair name="${name}" value="1000"/>`))).toEqual(secrets);
});
