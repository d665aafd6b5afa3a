// Ring files for tests, and sites that exist only as their CIB and booth.conf.
import { execFileSync } from 'node:child_process';
import { expect } from 'vitest';
import { readRingDescription } from '../../../core/apply/file/read-file.ts';
import { wantedRing } from '../../../core/apply/file/wanted-ring.ts';
import { planRing } from '../../../core/apply/ring/plan-ring.ts';
import { clusterSurvey, planSite } from '../../../core/apply/site/plan-site.ts';
import { parseAddress } from '../../../core/base/address.ts';
import { err, ok } from '../../../core/base/problem.ts';
import { parseAgentName, readAgentMetadata } from '../../../core/cluster/cib/agent-metadata.ts';
import { emptyCib } from '../../../core/cluster/cib/empty.ts';
import { writeXml } from '../../../core/cluster/xml/element.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { drbdInRingFile } from '../../../site/data/drbd/apply/ring-file.ts';
import { postgresInRingFile } from '../../../site/data/postgres/apply/ring-file.ts';

export const kinds = [postgresInRingFile, drbdInRingFile];

export const [PARIS, LYON] = ['10.0.0.1', '10.0.0.2'];

/** Two lines, so that what follows begins on line 3. */
export const MEMBERS = `sites: { paris: ${PARIS}, lyon: ${LYON} }\narbitrators: { cloud: 10.0.0.3 }\n`;

export function read(text: string | Uint8Array, prunes = false) {
  const file = readRingDescription(Buffer.from(text), 'ring.yaml', kinds);
  const readSecret = (path) => (path === 'secret' ? ok('planted') : err('missing'));
  return file.ok
    ? wantedRing(file.value, {
        addressOf: (one) => parseAddress(one)?.text ?? null,
        readSecret,
        prunes,
        kinds,
      })
    : file;
}

export function wanted(text: string | Uint8Array, prunes = false) {
  const file = read(text, prunes);
  expect(file.error).toBeUndefined();
  return file.value;
}

const agents = new Map();

function agentNamed(text: string) {
  const name = parseAgentName(text.includes(':') ? text : `ocf:geobooth:${text}`);
  if (!agents.has(text)) {
    const { value: metadata } = readAgentMetadata(
      execFileSync(`site/agents/${name.type}`, ['meta-data'], { encoding: 'utf8' }),
      text,
    );
    agents.set(text, { name, metadata, trouble: '' });
  }
  return agents.get(text);
}

export const scene = { tickets: new Set(['web', 'db']), isPacemaker: false, agentNamed, kinds };

export const cibWith = (resources = '', constraints = '') =>
  readXml(
    writeXml(emptyCib({ id: '1', name: 'host' }, 0))
      .replace('<resources/>', `<resources>${resources}</resources>`)
      .replace('<constraints/>', `<constraints>${constraints}</constraints>`),
    'cib',
  ).value;

export const planned = (root, file, site = 0, isPacemaker = false) =>
  planSite(root, file.members[site].site, { ...scene, isPacemaker }, { nowEpochS: 0 });

export const CONFIG = `site = ${PARIS}\nsite = ${LYON}\narbitrator = 10.0.0.3\nticket = web\n`;

/** `hosts`: what differs from a blank host, for each member. */
export function surveyed(file, hosts = [], holders = {}) {
  const members = file.members.map(({ site, ...member }, index) => {
    const { root = cibWith(), runningOutside = [], isSilent = false, ...own } = { ...hosts[index] };
    const cluster =
      member.role === 'site'
        ? {
            ...clusterSurvey(root, planned(root, file, index), scene),
            runningOutside,
            ...(own.hasTypedTasks === false ? { notes: undefined } : {}),
          }
        : null;
    const host = {
      hasTypedTasks: true,
      node: null,
      config: CONFIG,
      memberName: member.label,
      settings: {},
      ownSettings: [],
      settingChanges: {},
      activation: 'none',
      witness: null,
      servers: [],
      cluster,
      ...own,
    };
    return {
      ...member,
      wanted: site,
      access: isSilent ? 'silent' : 'trusted',
      usesItsFile: true,
      hosts: isSilent ? [] : [host],
      missedNodes: [],
    };
  });
  return {
    kinds,
    reference: PARIS,
    behind: new Map(),
    members,
    witness: null,
    holders: new Map(Object.entries(holders)),
    granted: new Set(Object.keys(holders)),
  };
}

export function ringPlan(
  text: string,
  hosts = [],
  { holders = {}, flushMs = 1, prunes = false, ...consents } = {},
) {
  const file = wanted(text, prunes);
  const facts = () => ({ ...factsFor(), flushMs });
  const plan = planRing({
    ...surveyed(file, hosts, holders),
    file,
    factsFor: facts,
    prunes,
    ...consents,
  });
  return {
    ...plan,
    codes: plan.problems.map(({ code }) => code),
    what: plan.steps.map(({ what }) => what),
  };
}

export const factsFor = () => ({
  rivals: 0,
  hasWitness: false,
  roundTripMs: 1,
  flushMs: 1,
  limit: null,
});
