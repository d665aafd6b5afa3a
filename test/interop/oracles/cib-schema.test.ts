// Validates the CIBs that geo and the embedded cluster write against Pacemaker's schema.
import { readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { emptyCib } from '../../../core/cluster/cib/empty.ts';
import {
  type XmlElement,
  childNamed,
  withChildReplaced,
  writeXml,
} from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { boot, commit, pass } from '../../site/embedded/host.ts';
import { describeWith } from '../../support/requirements.ts';
import { noHurry, runCommand } from '../../support/run-command.ts';
import { folderForAllTests } from '../../support/test-folder.ts';
import { geoText } from '../../core/cli/geo/run-geo.ts';

const schema = '/usr/share/pacemaker/pacemaker-3.9.rng';

const base = readFileSync(join(import.meta.dirname, '../../core/cli/geo/pcs/base.xml'), 'utf8');
/** Groups of lines, each group worked on a CIB of its own. */
const scripts = readFileSync(
  join(import.meta.dirname, '../../core/cli/geo/pcs/equal-lines.txt'),
  'utf8',
)
  .split(/^== /m)
  .slice(1)
  .map((text) => {
    const [title = '', ...lines] = text.split('\n');
    return { title, lines: lines.filter((line) => /^[a-z]/.test(line)) };
  });

describeWith(['pacemaker-schemas', 'ocf-agents'], 'a CIB that geobooth writes', () => {
  const folder = folderForAllTests('schema');

  const complaints = async (path: string): Promise<string> => {
    const { code, stderr } = await runCommand(
      'xmllint',
      ['--noout', '--relaxng', schema, path],
      noHurry,
    );
    return code === 0 ? '' : stderr;
  };
  const fresh = (): XmlElement => emptyCib({ id: '1', name: 'alpha' }, 1_795_000_000_000);

  it.each(scripts.map(({ title, lines }) => [title, lines] as const))(
    'is valid after geo commands: %s',
    async (title, lines) => {
      const path = join(folder.path, `${title.replace(/[^a-z0-9]/gi, '-')}.xml`);
      await writeFile(path, base);
      let changes = 0;
      for (const line of lines) {
        const words = line.split(/\s+/).filter((word) => word !== '');
        if ((await geoText(['-f', path, ...words])).code === 0) changes += 1;
      }
      expect(changes).toBeGreaterThan(0);
      expect(await complaints(path)).toBe('');
    },
  );

  it('is valid in every state that an embedded cluster saves', async () => {
    const resources = readXml(
      `<resources><group id="web"><primitive id="ip" class="ocf" provider="geobooth" type="dummy"><operations><op id="ip-m" name="monitor" interval="10s"/></operations></primitive>
        <primitive id="httpd" class="ocf" provider="geobooth" type="dummy"/></group></resources>`,
    );
    const constraints = readXml(
      '<constraints><rsc_ticket id="c" rsc="web" ticket="T" loss-policy="stop"/></constraints>',
    );
    if (!resources.ok || !constraints.ok) throw new Error('not well-formed');
    const host = boot(
      withPart(withPart(fresh(), 'resources', resources.value), 'constraints', constraints.value),
    );
    commit(host, 'T', true, { owner: 42 });
    host.running.delete('ip');
    pass(host, 15_000);
    host.answers.set('stop httpd', 1);
    commit(host, 'T', false);
    pass(host, 15_000);
    expect(host.disk.length).toBeGreaterThan(2);
    for (const [index, document] of host.disk.entries()) {
      const path = join(folder.path, `state-${index}.xml`);
      await writeFile(path, writeXml(document));
      expect(await complaints(path)).toBe('');
    }
  });
});

function withPart(root: XmlElement, name: string, part: XmlElement): XmlElement {
  const configuration = childNamed(root, 'configuration');
  const old = configuration === null ? null : childNamed(configuration, name);
  if (configuration === null || old === null) throw new Error(`no ${name}`);
  return withChildReplaced(root, configuration, withChildReplaced(configuration, old, part));
}
