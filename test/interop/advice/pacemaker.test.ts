/** The advice for a site that runs Pacemaker on two nodes. The other site is an embedded one. */
import type { Lab } from '../../lab/lab.ts';
import { startPacemakerSite } from '../../lab/pacemaker-site.ts';
import { buildRing } from '../../lab/ring.ts';
import { untilSaid } from '../../lab/until.ts';
import { distDirectory } from '../../support/requirements.ts';
import { arbitrator, hostNames, installedHosts, sites } from '../chapter/hosts.ts';
import { CREATE } from '../chapter/service-ring.ts';
import { type AdviceLab, declareTable, type Situation } from './advice-table.ts';
import { hostOf, serviceLabOf } from './service-lab.ts';

const [embedded, node] = sites;
const SPARE = 'cluster2-node2';
const SITE = '192.168.22.200';
const GROUP = 'booth-booth-group';

async function pacemakerLab(register: (hosts: Lab) => void): Promise<AdviceLab> {
  const hosts = await installedHosts([...hostNames, SPARE]);
  register(hosts);
  const nodes = [node, SPARE].map(hosts.host);
  for (const { name } of nodes)
    await hosts.say(name, `ln -s ${distDirectory}/agents /usr/lib/ocf/resource.d/geobooth`);
  await startPacemakerSite('lyon', nodes);
  // These hosts have no systemd that would start it.
  for (const { name } of nodes) {
    await hosts.say(name, 'geo host serve >/dev/null 2>&1 </dev/null &');
    await untilSaid(hosts, name, 'ss -Hltn sport 19929 | grep LISTEN');
  }
  await hosts.say(
    node,
    `geo host auth ${SPARE}`,
    await hosts.say(SPARE, 'geo token create --right administer 2>/dev/null'),
  );
  await buildRing(hosts, {
    sites: [embedded, { host: node, address: SITE }],
    arbitrators: [arbitrator],
    tickets: 'db expire=60 renewal-freq=5 timeout=1 retries=3 acquire-after=200',
  });
  await hosts.say(SPARE, `cp -a ${hosts.folderOf(node)}/etc-booth/. /etc/booth`);
  await hosts.say(
    node,
    `set -e; geo node standby ${SPARE}; geo booth create ip ${SITE}; ${CREATE}
    geo constraint location svc avoids ${SPARE}; geo constraint location ${GROUP} avoids ${SPARE}; geo node unstandby ${SPARE}`,
  );
  await hosts.say(embedded, CREATE);
  await untilSaid(hosts, node, 'ss -Hltn sport 9929 | grep LISTEN');
  await hosts.say(embedded, 'geo grant db -w');
  return {
    ...serviceLabOf(hosts),
    hostOf: (member) => (['lyon', SITE].includes(member) ? node : hostOf(member)),
  };
}

const moveTo = async ({ say, holder }: Situation, site: string) =>
  holder === site || say(holder, `geo move db ${site === node ? SITE : site}`);

async function revokeInCluster(ring: Situation): Promise<void> {
  await moveTo(ring, node);
  await ring.say(node, 'crm_ticket --ticket db --revoke --force');
}

declareTable(['pacemaker', 'ocf-agents'], 'the advice for a Pacemaker site', pacemakerLab, {
  'the ticket was granted in the cluster': (ring) => ({
    problem: 'granted-in-cluster',
    runs: 'crm_ticket',
    overlaps: true,
    provoke: async () => {
      await moveTo(ring, embedded);
      await ring.say(node, 'crm_ticket --ticket db --grant --force');
    },
    endsAt: embedded,
  }),
  'the resource of the daemon is disabled': (ring) => ({
    problem: 'member-silent',
    runs: 'geo status',
    provoke: async () => {
      await moveTo(ring, embedded);
      await ring.say(node, `geo resource disable ${GROUP}`);
    },
    shows: /geo resource enable/,
    restore: () =>
      ring.follow(node, {
        problem: 'no-daemon',
        runs: 'geo resource enable',
        source: 'first lines',
        says: /daemon of this host/,
      }),
  }),
  'the daemon has failed to start': (ring) => ({
    problem: 'no-daemon',
    runs: 'geo resource cleanup',
    source: 'first lines',
    says: /daemon of this host/,
    at: node,
    provoke: async () => {
      await moveTo(ring, embedded);
      await ring.say(
        node,
        `crm_attribute -l reboot -n 'fail-count-booth-booth-service#start_0' -v INFINITY`,
      );
    },
  }),
  'the ticket was revoked in the cluster by mistake': (ring) => ({
    problem: 'revoked-in-cluster',
    runs: 'crm_ticket',
    provoke: () => revokeInCluster(ring),
    endsAt: node,
  }),
  'the ticket was revoked in the cluster, and is to go to another site': (ring) => ({
    problem: 'revoked-in-cluster',
    runs: 'geo revoke',
    described: node,
    provoke: () => revokeInCluster(ring),
    afterwards: [/another site/, () => ring.say(arbitrator, `geo grant db ${embedded}`)],
    endsAt: embedded,
  }),
  'no monitor would notice a start by hand': ({ say }) => ({
    problem: 'stop-monitor',
    runs: 'geo resource op add',
    source: 'doctor',
    at: node,
    provoke: () =>
      say(node, `cibadmin --delete --xpath '//primitive[@id="svc"]//op[@role="Stopped"]'`),
  }),
  'the daemon has no stickiness': ({ say }) => ({
    problem: 'stickiness',
    runs: 'geo resource meta',
    source: 'doctor',
    at: node,
    provoke: () => say(node, `geo resource meta ${GROUP} resource-stickiness=`),
  }),
  'the daemon has little time to start': ({ say }) => ({
    problem: 'daemon-start',
    runs: 'geo resource update',
    source: 'doctor',
    at: node,
    provoke: () => say(node, 'geo resource update booth-booth-service op start timeout=10s'),
  }),
  'the daemon was left in maintenance': ({ say }) => ({
    problem: 'daemon-restart',
    runs: 'geo resource meta',
    source: 'doctor',
    at: node,
    provoke: () => say(node, 'geo resource meta booth-booth-service maintenance=true'),
  }),
  // The arbitrator has joined while the address of this site was down, so the sync has to exchange tokens with it first.
  'a long start would delay the end of a lease': ({ say }) => ({
    problem: 'lease-end',
    runs: 'geo booth ticket update',
    source: 'doctor',
    at: node,
    provoke: () => say(node, 'geo resource update svc op start timeout=300s'),
  }),
  'the cluster never checks for the end of a lease': ({ say }) => ({
    problem: 'lease-end',
    runs: 'geo property set',
    source: 'doctor',
    at: node,
    provoke: () => say(node, 'geo property set cluster-recheck-interval=0'),
  }),
});
