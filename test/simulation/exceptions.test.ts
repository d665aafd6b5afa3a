import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { EXCEPTIONS } from './exceptions.ts';

test('the checkers know the same exceptions as the manual', () => {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/guarantee.md'), 'utf8');
  const section = manual.split('\n## ').find((text) => text.startsWith('Exceptions'));
  const names = [...(section ?? '').matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, name]) => name);
  expect(names.toSorted()).toEqual(Object.keys(EXCEPTIONS).toSorted());
});
