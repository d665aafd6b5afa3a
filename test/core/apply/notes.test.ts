/** What `geo apply` notes in a CIB for status, and for the comparison of sites. */
import { expect, test } from 'vitest';
import { clusterParts, differencesOf } from '../../../core/apply/parts.ts';
import { withoutOverrides } from '../../../core/apply/site-overrides.ts';
import { readCluster } from '../../../core/apply/site/read-cluster.ts';
import { ok } from '../../../core/base/problem.ts';
import { newFindings } from '../../../core/cluster/cib/check.ts';
import {
  siteOverridesIn,
  skippedSitesIn,
  withSiteOverrides,
  withSkippedSites,
} from '../../../core/cluster/cib/edit/apply-notes.ts';
import { withUncheckedProperties } from '../../../core/cluster/cib/edit/property.ts';
import { readCib } from '../../../core/cluster/cib/read/read.ts';
import { writeXml } from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { clusterReports } from '../../../site/io/cluster-report.ts';
import { snapshotOfCib } from '../../../site/pacemaker/snapshot.ts';
import { cibWith, LYON, MEMBERS, planned, scene, wanted } from './described.ts';

const text = `${MEMBERS}tickets:
  web:
    resources:
      - { name: backup, agent: ocf:geobooth:dummy, sites: paris }
      - name: app
        agent: ocf:geobooth:dummy
        parameters: { state: /a }
        at: { lyon: { parameters: { state: /b }, meta: { priority: 3 }, operations: { stop: { timeout: 9s } } } }
`;

function applied(site: number, source = text) {
  const file = wanted(source);
  return withSiteOverrides(planned(cibWith(), file, site).next, file.members[site].site.overrides);
}

test('each site notes what the file sets for it alone, and what it omits', () => {
  expect(siteOverridesIn(applied(0))).toEqual({});
  expect(siteOverridesIn(applied(1))).toEqual({
    web: {
      keys: { app: ['meta priority', 'operation stop', 'parameter state'] },
      omitted: ['backup'],
    },
  });
});

test('a comparison of sites skips exactly what the file asks for', () => {
  const compared = (...roots) => {
    const [one, other] = roots.map((root) => readCluster(root, scene));
    return withoutOverrides(differencesOf(clusterParts(one, []), clusterParts(other, [])), [
      one,
      other,
    ]);
  };
  expect(compared(applied(0), applied(1))).toEqual([]);
  expect(compared(applied(1), applied(0))).toEqual([]);
  const drifted = applied(0, text.replace('/a }', '/a }\n        meta: { failure-timeout: 9 }'));
  expect(compared(drifted, applied(1))).toMatchObject([
    { name: 'app', details: [{ key: 'meta failure-timeout' }] },
  ]);
});

test('notes are valid, outlast a restart, and are neither properties nor differences', () => {
  const root = applied(1);
  const marked = readXml(writeXml(withSkippedSites(root, { web: [LYON] }, 7)), 'cib').value;
  expect(skippedSitesIn(marked)).toEqual({ web: [LYON] });
  expect(newFindings(cibWith(), marked)).toEqual([]);
  expect(readCluster(marked, scene)).toEqual(readCluster(root, scene));
  expect(readCluster(marked, scene).properties).toEqual(readCluster(cibWith(), scene).properties);
  expect(planned(marked, wanted(text), 1)).toMatchObject({ differences: [], interruptions: [] });
});

test('an edit changes only the tickets that it names', () => {
  const empty = cibWith();
  const both = withSkippedSites(empty, { web: [LYON], db: [LYON] }, 7);
  expect(withSkippedSites(both, { web: [LYON] }, 7)).toBe(both);
  expect(withSkippedSites(empty, { web: [] }, 7)).toBe(empty);
  expect(skippedSitesIn(withSkippedSites(both, { web: [] }, 8))).toEqual({ db: [LYON] });
  expect(writeXml(withSkippedSites(both, { web: [], db: [] }, 8))).not.toContain('skipped');
});

test.each(['{', '[]', '{"web":3}', '{"web":{"sites":["a"]}}'])(
  'the damaged note %s is ignored',
  (note) => {
    const root = withUncheckedProperties(cibWith(), new Map([['geobooth-skipped-sites', note]]));
    expect(skippedSitesIn(root)).toEqual({});
  },
);

test('the report of a site carries both notes', async () => {
  const { cib } = readCib(withSkippedSites(applied(1), { web: [LYON] }, 7));
  const report = clusterReports(() => Promise.resolve(ok(snapshotOfCib(cib, '', 1))));
  expect((await report(['web'])).get('web')).toMatchObject({
    skipped: { sites: [LYON], epochMs: 7 },
    omitted: ['backup'],
    definitions: { app: { overrides: expect.arrayContaining(['parameter state']) } },
  });
});
