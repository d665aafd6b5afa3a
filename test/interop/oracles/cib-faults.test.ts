// Compares geobooth's CIB validation with Pacemaker's schemas and crm_verify. Every CIB of the tests is checked
// unchanged and with injected mistakes.
import { readdirSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import type { Problem } from '../../../core/base/problem.ts';
import { checkCib } from '../../../core/cluster/cib/check.ts';
import { leftOut } from '../../../core/cluster/scheduler/explain/not-considered.ts';
import { setProperties } from '../../../core/cluster/cib/edit/property.ts';
import { sectionOf } from '../../../core/cluster/cib/edit/document.ts';
import { broughtForward } from '../../../core/cluster/cib/read/old-versions.ts';
import { faultsIn } from '../../../core/cluster/cib/schema/faults.ts';
import { schemaOf } from '../../../core/cluster/cib/schema/facts.ts';
import {
  type XmlElement,
  attribute,
  withAttribute,
  withoutFormatting,
  writeXml,
} from '../../../core/cluster/xml/element.ts';
import { xml } from '../../core/cluster/cib/cib-text.ts';
import { describeWith, testWith } from '../../support/requirements.ts';
import { noHurry, runCommand } from '../../support/run-command.ts';
import { type NamedCib, cibsIn, cibsOfTests } from '../cibs-of-tests.ts';
import { withMistake } from '../mistake.ts';
import { drawFrom } from '../random-cib/draw.ts';
import { moreCibs } from '../../support/machine.ts';
import { casePath } from '../../support/pacemaker-cases.ts';
import { folderForAllTests } from '../../support/test-folder.ts';

const SEED = Number(process.env['GEOBOOTH_SEED'] ?? 20_270_104);
const MISTAKES = 3;
/** One document in so many is shown to crm_verify, which takes a process and 0.1 s for each. */
const VERIFIED = 8;

/** What we refuse although Pacemaker loads it, and why. */
const refusedOnPurpose: Readonly<Record<string, string>> = {
  'cib-bad-agent': 'a path in the name of an agent runs a program outside of the folder of agents',
  'cib-bad-rule': 'a rule with an invalid value never applies',
  'cib-duplicate-id': 'of two nodes with one name, constraints mean either',
  'cib-missing-attribute': 'a value without a name has no effect',
  'cib-missing-reference': 'an option that is not found has no effect',
  'cib-order-cycle': 'resources that wait for each other never start',
  'cib-ticket-constraint':
    'a constraint without the name of its ticket leaves resources running without it',
};

const schemas = '/usr/share/pacemaker';
const schemaNames = (): readonly string[] =>
  readdirSync(schemas).flatMap((name) => /^(pacemaker-\d+\.\d+)\.rng$/.exec(name)?.[1] ?? []);
const schemaIn = (root: XmlElement): string => attribute(root, 'validate-with') ?? '';

const errorsIn = (root: XmlElement): readonly Problem[] =>
  checkCib(root).problems.filter(({ severity }) => severity === 'error');

/** Pacemaker refuses to fence without a device, and few of the documents have one. */
function withoutFencing(root: XmlElement): XmlElement {
  const names = ['stonith-enabled', 'fencing-enabled'];
  const edit = setProperties(root, new Map(names.map((name) => [name, 'false'])), true);
  return edit.ok ? edit.value.root : root;
}

describeWith(['pacemaker-schemas', 'crm-simulate'], 'Pacemaker and geobooth', () => {
  let documents: readonly NamedCib[] = [];
  const folder = folderForAllTests('faults');
  beforeAll(() => {
    documents = cibsOfTests();
  });

  /** The documents that their schemas allow. */
  async function allowed(of: readonly NamedCib[]): Promise<ReadonlySet<NamedCib>> {
    const paths = new Map(of.map((one, index) => [join(folder.path, `${index}.xml`), one]));
    await Promise.all([...paths].map(([path, { root }]) => writeFile(path, writeXml(root))));
    const found = new Set<NamedCib>();
    for (const schema of new Set(of.map(({ root }) => schemaIn(root)))) {
      const its = [...paths].filter(([, { root }]) => schemaIn(root) === schema);
      const rules = ['--noout', '--relaxng', join(schemas, `${schema}.rng`)];
      const { stderr } = await runCommand(
        'xmllint',
        [...rules, ...its.map(([path]) => path)],
        noHurry,
      );
      for (const [path, one] of its) if (stderr.includes(`${path} validates\n`)) found.add(one);
    }
    return found;
  }

  /** What crm_verify says against a document; nothing when it only warns. */
  async function complaintsOf(root: XmlElement): Promise<string> {
    const path = join(folder.path, 'verified.xml');
    await writeFile(path, writeXml(root));
    const { stderr } = await runCommand('crm_verify', ['-V', '-x', path], noHurry);
    return /Errors found|validity error/.test(stderr) ? stderr : '';
  }

  it('accept and refuse the same documents, with and without a mistake', () =>
    expectSameVerdicts([...documents, ...(moreCibs === null ? [] : cibsIn(moreCibs))]));

  testWith(
    ['pacemaker-cases'],
    "accept and refuse the same documents among Pacemaker's cases",
    () => expectSameVerdicts(cibsIn(casePath('xml'))),
  );

  async function expectSameVerdicts(cibs: readonly NamedCib[]): Promise<void> {
    const draw = drawFrom(SEED, []);
    const known = schemaNames();
    const judged = cibs.filter(({ root }) => known.includes(schemaIn(root)));
    const cases = judged.flatMap(({ name, root }) => {
      const own = known.filter((schema) => faultsIn(root, schemaOf(schema) ?? 0).length === 0);
      const mistaken = Array.from({ length: MISTAKES }, () => ({
        name,
        root: withAttribute(
          withMistake(root, draw),
          'validate-with',
          draw.one(own) ?? schemaIn(root),
        ),
      }));
      return [{ name, root }, ...mistaken];
    });
    const theirs = await allowed(cases);
    expect(theirs.size).toBeGreaterThan(cases.length / 5);
    const different: string[] = [];
    for (const one of cases) {
      const ours = errorsIn(one.root);
      if ((ours.length === 0) === theirs.has(one)) continue;
      const [first] = ours;
      if (ours.some(({ code }) => code in refusedOnPurpose)) continue;
      if (first && (await complaintsOf(withoutFencing(one.root))) !== '') continue;
      different.push(`${one.name}: ${first?.message ?? 'taken'}\n${writeXml(one.root)}`);
    }
    expect(different).toEqual([]);
  }

  const oldCib = (resources: string, more = ''): string =>
    `<cib validate-with="pacemaker-1.2" epoch="1" num_updates="0" admin_epoch="0"><configuration>
      <crm_config/><nodes/><resources>${resources}</resources><constraints/>${more}</configuration><status/></cib>`;

  async function upgraded(text: string): Promise<XmlElement> {
    const path = join(folder.path, 'old.xml');
    await writeFile(path, text);
    await runCommand('cibadmin', ['--upgrade', '--force'], { ...noHurry, env: { CIB_file: path } });
    const root = xml(await readFile(path, 'utf8'));
    expect(schemaIn(root)).not.toBe('pacemaker-1.2');
    return root;
  }

  it('upgrade old access rules in the same way', async () => {
    const text = oldCib(
      '',
      `<acls><acl_role id="look"><read id="all" xpath="/cib"/><deny id="no" xpath="//op" attribute="timeout"/></acl_role>
      <acl_user id="ann"><role_ref id="look"/></acl_user>
      <acl_user id="bob"><write id="w" tag="nvpair" attribute="value"/><read id="r" ref="look"/></acl_user></acls>`,
    );
    const acls = (root: XmlElement): string => writeXml(withoutFormatting(sectionOf(root, 'acls')));
    const { root, changes } = broughtForward(xml(text));
    expect(acls(root)).toBe(acls(await upgraded(text)));
    expect(changes).toEqual([expect.stringContaining('role_ref is role')]);
  });

  const pair = (block: string, name: string, value: string): string =>
    `<${block}_attributes id="b-${name}"><nvpair id="p-${name}" name="${name}" value="${value}"/></${block}_attributes>`;
  const op = (name: string, attributes: string, inside = ''): string =>
    `<operations><op id="o" name="${name}" interval="0" ${attributes}>${inside}</op></operations>`;

  it.each([
    op('start', 'requires="nothing"'),
    op('stop', 'requires="nothing"'),
    op('start', '', pair('meta', 'requires', 'quorum')),
    op('start', 'requires="nothing"') + pair('meta', 'requires', 'fencing'),
    op('start', '', pair('instance', 'timeout', '77s')),
    pair('meta', 'isolation-wrapper', 'docker-wrapper'),
    pair('instance', 'pcmk_off_cmd', 'halt'),
  ])('interpret the Pacemaker 1 syntax %s in the same way', async (inside) => {
    const text = oldCib(`<primitive id="a" class="lsb" type="x">${inside}</primitive>`);
    const { cib, problems } = checkCib(xml(text));
    expect(cib.resources).toEqual(checkCib(await upgraded(text)).cib.resources);
    expect(problems.map(({ code }) => code)).toContain('cib-older-words');
  });

  it('both report a problem if crm_verify rejects a CIB', async () => {
    const silent: string[] = [];
    for (const { name, root: found } of documents.filter((_, index) => index % VERIFIED === 0)) {
      const root = withoutFencing(found);
      const { cib, problems } = checkCib(root);
      const theirs = problems.length + leftOut(cib).length > 0 ? '' : await complaintsOf(root);
      if (theirs !== '') silent.push(`${name}: ${theirs}`);
    }
    expect(silent).toEqual([]);
  });
});
