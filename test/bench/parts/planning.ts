// How the planning of `geo apply` grows with the ring file: reading it, the survey of two sites, and the plan of the ring.
import { readRingDescription } from '../../../core/apply/file/read-file.ts';
import { wantedRing, type WantedRing } from '../../../core/apply/file/wanted-ring.ts';
import { planRing } from '../../../core/apply/ring/plan-ring.ts';
import { clusterSurvey, planSite } from '../../../core/apply/site/plan-site.ts';
import { hasErrors, ok } from '../../../core/base/problem.ts';
import { readAgentMetadata } from '../../../core/cluster/cib/agent-metadata.ts';
import { operationDigest } from '../../../core/cluster/cib/digest.ts';
import { emptyCib } from '../../../core/cluster/cib/empty.ts';
import { readXml } from '../../../core/cluster/xml/read.ts';
import { writeXml } from '../../../core/cluster/xml/element.ts';
import { compareAt } from '../measure.ts';
import type { Part } from '../part.ts';

const [SMALL, LARGE] = [250, 1000];

export const planningPart: Part = {
  name: 'planning',
  title: 'Processor time to plan geo apply for 1,000 resources',
  needs: [],
  limitSecs: { full: 1200, quick: 600 },
  run: async ({ isQuick, report }) => {
    for (const [shape, perTicket] of [
      ['one ticket', LARGE],
      ['a ticket for each resource', 1],
    ] as const) {
      const [small, large] = [casesOf(SMALL, perTicket), casesOf(LARGE, perTicket)];
      for (const name of ['first apply', 'no change', 'one changed parameter'] as const) {
        const rounds = Array.from({ length: isQuick ? 2 : 5 }, () => ({
          // Four small plans in a row collect as much garbage as a large one.
          small: processorMs(small[name], LARGE / SMALL),
          large: processorMs(large[name], 1),
        }));
        const reference = { what: '250 resources', samples: rounds.map((one) => one.small) };
        const geobooth = rounds.map((one) => one.large);
        report(compareAt({ what: `${shape}: ${name}`, unit: 'ms', geobooth, reference }, 0));
      }
    }
  },
};

function processorMs(run: () => unknown, times: number): number {
  const before = process.cpuUsage();
  for (let count = 0; count < times; count += 1) run();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000 / times;
}

const MEMBERS = 'site = 10.0.0.1\nsite = 10.0.0.2\narbitrator = 10.0.0.3\n';

export function casesOf(count: number, perTicket: number) {
  const text = ringFile(count, perTicket);
  const blank = { cib: writeXml(emptyCib({ id: '1', name: 'host' }, 0)), config: MEMBERS };
  const { sites, steps } = plan(text, [blank, blank]);
  const config = steps.flatMap(({ action }) => (action.kind === 'activate' ? action.to : []))[0];
  const applied = sites.map(({ next }, index) => ({
    cib: index === 0 ? running(writeXml(next)) : writeXml(next),
    config,
  }));
  return {
    'first apply': () => plan(text, [blank, blank]),
    'no change': () => plan(text, applied),
    'one changed parameter': () => plan(text.replace('/run/r7 ', '/run/other '), applied),
  };
}

function ringFile(count: number, perTicket: number): string {
  const resources = Array.from(
    { length: count },
    (_, n) =>
      `${n % perTicket === 0 ? `  t${n}:\n    start-at: a\n    resources:\n` : ''}      - { name: r${n}, agent: "ocf:bench:service", parameters: { state: /run/r${n} } }\n`,
  );
  return `sites: { a: 10.0.0.1, b: 10.0.0.2 }\narbitrators: { c: 10.0.0.3 }\ntickets:\n${resources.join('')}`;
}

/** The CIB of a holder, at which every resource runs. */
function running(cib: string): string {
  const tickets = new Set([...cib.matchAll(/ ticket="(\w+)"/g)].map(([, name]) => name));
  const resources = [...cib.matchAll(/<primitive id="(\w+)"/g)].map(
    ([, id], n) =>
      `<lrm_resource id="${id}" class="ocf" provider="bench" type="service"><lrm_rsc_op id="${id}_last_0" operation="start" call-id="${n + 1}" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" op-digest="${operationDigest(new Map([['state', `/run/${id}`]]))}"/></lrm_resource>`,
  );
  const status = `<status><node_state id="1" uname="host" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>${resources.join('')}</lrm_resources></lrm></node_state><tickets>${[...tickets].map((id) => `<ticket_state id="${id}" granted="true"/>`).join('')}</tickets></status>`;
  return cib.replace(/<status.*(?=<\/cib>)/, status);
}

const agent = {
  name: { standard: 'ocf', provider: 'bench', type: 'service' },
  metadata: readAgentMetadata(
    '<resource-agent name="service"><parameters><parameter name="state" unique="1" required="1"/></parameters><actions><action name="start" timeout="20s"/><action name="stop" timeout="1s"/><action name="monitor" timeout="20s" interval="10s"/></actions></resource-agent>',
    'service',
  ).value,
  trouble: '',
};

function read(text: string): WantedRing {
  const file = readRingDescription(Buffer.from(text), 'ring.yaml', []);
  const around = {
    addressOf: (one: string) => one,
    readSecret: () => ok(''),
    prunes: false,
    kinds: [],
  };
  const wanted = file.ok ? wantedRing(file.value, around) : file;
  if (!wanted.ok) throw new Error(wanted.error[0]?.message);
  return wanted.value;
}

function plan(text: string, hosts: readonly { cib: string; config: string }[]) {
  const file = read(text);
  const tickets = new Set(file.tickets.map(({ name }) => name));
  const scene = { tickets, isPacemaker: false, agentNamed: () => agent, kinds: [] };
  const sites = hosts.map(({ cib }, index) => {
    const root = readXml(cib).value;
    const planned = planSite(root, file.members[index].site, scene, { nowEpochS: 0 });
    return { ...planned, ...clusterSurvey(root, planned, scene), runningOutside: [] };
  });
  const { config } = hosts[0];
  const held = config === MEMBERS ? [] : [...tickets];
  const { steps, problems } = planRing({
    file,
    kinds: [],
    reference: '10.0.0.1',
    behind: new Map(),
    witness: null,
    holders: new Map(held.map((name) => [name, '10.0.0.1'])),
    granted: new Set(held),
    members: file.members.map(({ site, ...member }, index) => ({
      ...member,
      wanted: site,
      access: 'trusted',
      usesItsFile: true,
      missedNodes: [],
      hosts: [{ ...HOST, config, memberName: member.label, cluster: sites[index] ?? null }],
    })),
    factsFor: () => ({ rivals: 0, hasWitness: false, roundTripMs: 1, flushMs: 1, limit: null }),
  });
  const all = [...problems, ...sites.flatMap((one) => one.problems)];
  if (hasErrors(all)) throw new Error(all[0]?.message);
  return { sites, steps };
}

const HOST = {
  hasTypedTasks: true,
  node: null,
  settings: {},
  ownSettings: [],
  settingChanges: {},
  activation: 'none',
  witness: null,
  servers: [],
};
