/** A second kind of data, which exists only here, shows that reading, planning and exporting do not assume PostgreSQL. */
import * as Type from 'typebox';
import { expect, test } from 'vitest';
import { readRingDescription } from '../../../core/apply/file/read-file.ts';
import { wantedRing } from '../../../core/apply/file/wanted-ring.ts';
import { noValues } from '../../../core/apply/model.ts';
import { exportRing } from '../../../core/apply/ring/export-ring.ts';
import { dataAt, sitesOf } from '../../../core/apply/ring/plan.ts';
import { clusterSurvey, planSite } from '../../../core/apply/site/plan-site.ts';
import { wantedDatabases } from '../../../site/data/postgres/apply/databases.ts';
import { cibWith, kinds as shipped, MEMBERS, scene, surveyed, wanted } from './described.ts';

const disk = {
  name: 'disk',
  title: 'Disk',
  noun: 'disk',
  schema: Type.Object({ pgdata: Type.String() }),
  read: (parameters, { ticket }) => ({ ticket, parameters, settings: noValues, line: 1 }),
  comparedFacts: () => ({}),
  plannedResource: ({ ticket, parameters }) => ({
    parameters: { ...parameters, ticket, bindir: '/', config: '/' },
    meta: {},
    clone: { promotable: 'true', 'clone-max': '1' },
  }),
  plan: () => [],
  export: (ticket, { survey }) => ({
    pgdata: dataAt(sitesOf(survey)[0], ticket).parameters.pgdata,
  }),
};
const kinds = [...shipped, disk];

/** It borrows the metadata of a promotable agent. */
function agentNamed(text: string) {
  if (text !== 'ocf:geobooth:disk') return scene.agentNamed(text);
  const agent = scene.agentNamed('ocf:geobooth:postgres');
  return { ...agent, name: { ...agent.name, type: 'disk' } };
}

function read(ticket: string, known = kinds) {
  const file = readRingDescription(Buffer.from(`${MEMBERS}tickets: { db: ${ticket} }`), 'f', known);
  return file.ok ? wantedRing(file.value, { addressOf: (one) => one, kinds: known }) : file;
}

const TICKET = `{ disk: { pgdata: /d }, resources: [{ name: app, agent: 'ocf:geobooth:command', parameters: { command: /bin/true } }] }`;

test('a file can have only the kinds that the program knows, and one for each ticket', () => {
  expect(read(TICKET, shipped).error).toMatchObject([{ code: 'apply-unknown-key' }]);
  expect(read('{ disk: { pgdata: /d }, postgres: {} }').error).toMatchObject([
    { code: 'apply-value', message: expect.stringContaining('only one of') },
  ]);
});

test('the resources of a ticket start after its data, which other kinds ignore', () => {
  const [{ site }] = read(TICKET).value.members;
  expect(site.resources).toMatchObject([{ name: 'app', after: ['disk-db'] }]);
  expect(wantedDatabases(site)).toEqual([]);
});

test('data is found in a cluster, and exported under the key of its kind', () => {
  const context = { ...scene, kinds, agentNamed };
  const plan = planSite(cibWith(), read(TICKET).value.members[0].site, context, { nowEpochS: 0 });
  const cluster = clusterSurvey(plan.next, plan, context);
  expect(cluster.found.databases).toMatchObject([{ kind: 'disk', ticket: 'db', fault: null }]);
  const host = { cluster, config: 'ticket = db\n' };
  const survey = surveyed(wanted(MEMBERS), [host, host]);
  const { content } = exportRing({ ...survey, kinds }, () => false);
  expect(content.tickets.db).toMatchObject({
    disk: { pgdata: '/d' },
    resources: [{ name: 'app' }],
  });
  expect(exportRing(survey, () => false).content.ignore).toContain('disk-db');
});
