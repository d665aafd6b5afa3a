/** What is taken out of a text before somebody else sees it. */
import { expect, test } from 'vitest';
import { withoutSecrets } from '../../../../../core/cli/geo/report/without-secrets.ts';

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
  ['expire = 30', 'expire = 30'],
];

test.each(rows)('%s', (text, clean) => {
  expect(withoutSecrets(text, ['s3cret!', 'a "b" c'])).toBe(clean);
});
