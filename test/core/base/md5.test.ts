import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { md5 } from '../../../core/base/md5.ts';

test("it agrees with OpenSSL at every length around a block's end", () => {
  for (const length of [...Array.from({ length: 200 }, (_, index) => index), 70_000]) {
    const bytes = Uint8Array.from({ length }, (_, index) => index * 131 + length);
    expect(md5(bytes)).toBe(createHash('md5').update(bytes).digest('hex'));
  }
});
