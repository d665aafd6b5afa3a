// What somebody gives for a CIB by mistake is called by its name.
import { expect, test } from 'vitest';
import { readCibText } from '../../../../../core/client/cluster/read-cib.ts';

test.each([
  ['# Notes\n', 'xml-text-outside-root', 'found other text'],
  ['totem {\n version: 2\n}\n', 'xml-text-outside-root', 'found a corosync.conf'],
  ['<lrm/>', 'cib-wrong-root', 'the root element is "lrm"'],
])('%j is no CIB', (text, code, message) => {
  const read = readCibText(text, 'saved');
  expect(read).toMatchObject({
    ok: false,
    error: { code, message: expect.stringContaining(message) },
  });
});
