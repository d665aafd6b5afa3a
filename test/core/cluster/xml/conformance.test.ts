import { spawnSync } from 'node:child_process';
import { expect } from 'vitest';
import {
  type XmlElement,
  formatXml,
  withoutFormatting,
  writeXml,
} from '../../../../core/cluster/xml/element.ts';
import { readXml } from '../../../../core/cluster/xml/read.ts';
import { readCib } from '../../../../core/cluster/cib/read/read.ts';
import { caseCibs } from '../../../support/pacemaker-cases.ts';
import { testWith } from '../../../support/requirements.ts';

testWith(['pacemaker-cases'], "Pacemaker's CIBs are read without errors", () => {
  const errors = documents().flatMap(([name, , root]) =>
    readCib(root)
      .problems // A few name agents by their path, which is refused.
      .filter(({ severity, code }) => severity === 'error' && code !== 'cib-bad-agent')
      .map(({ message }) => `${name}: ${message}`),
  );
  expect(errors).toEqual([]);
});

testWith(['pacemaker-cases'], "Pacemaker's CIBs are written as they were read", () => {
  const changed = documents().filter(([, text, root]) => writeXml(root) !== onLines(text));
  expect(changed.map(([name]) => name)).toEqual([]);
});

testWith(
  ['pacemaker-cases', 'xmllint'],
  "Pacemaker's CIBs are formatted as libxml2 formats them",
  () => {
    const differing = documents().filter(([, text, root]) => {
      const pretty = formatXml(withoutFormatting(root));
      if (pretty === text) return false;
      const { stdout } = spawnSync('xmllint', ['--format', '--encode', 'utf-8', '-'], {
        input: text,
        encoding: 'utf8',
        maxBuffer: 1 << 26,
      });
      return stdout.replace(/^<\?xml.*\?>\n/, '') !== pretty;
    });
    expect(differing.map(([name]) => name)).toEqual([]);
  },
);

function documents(): readonly (readonly [string, string, XmlElement])[] {
  return caseCibs().map(({ name, text }) => {
    const read = readXml(text, name);
    if (!read.ok) throw new Error(`${name}: ${read.error.message}`);
    return [name, text, read.value];
  });
}

/** White space inside a tag is no part of the tree: one file breaks a tag over two lines. */
const onLines = (text: string): string => text.trim().replace(/\n\s*(?=[a-z-]+=")/g, ' ');
