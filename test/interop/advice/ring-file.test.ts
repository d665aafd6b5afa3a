/** The advice for a ring that is managed with a file. Its arbitrator only votes. */
import { FORMER_TIE } from '../../../core/base/unfinished-apply.ts';
import type { Lab } from '../../lab/lab.ts';
import { RING_FILE } from '../../lab/ring.ts';
import { atLabAddresses, cloud, lyon, paris, ringFileOn } from '../apply/ring-file.ts';
import { addresses, hostNames, installedHosts, third } from '../chapter/hosts.ts';
import { type AdviceLab, declareTable } from './advice-table.ts';
import { followAdvice } from './follow-advice.ts';
import { CONF, hostOf, NEW_KEY, WRONG_KEY, serviceLabOf, withReset } from './service-lab.ts';

const fill = { FILE: RING_FILE };
const hostsByName = { paris, lyon, cloud };
const text = atLabAddresses(`sites:
  paris: 192.0.2.1
  lyon: 192.0.2.2
arbitrators:
  cloud: 192.0.2.3
tickets:
  db:
    failover: 30s
    start-at: paris
    resources:
      - { name: svc, agent: ocf:geobooth:dummy, parameters: { state: /run/svc }, operations: { stop: { timeout: 4s } } }
`);

/** The ring is set up by following the first lines of status. */
async function fileLab(register: (hosts: Lab) => void): Promise<AdviceLab> {
  const hosts = await installedHosts([...hostNames, third]);
  register(hosts);
  const lab = { ...serviceLabOf(hosts), hostOf: (member) => hostsByName[member] ?? hostOf(member) };
  const ring = ringFileOn(hosts);
  ring.save(text);
  const { invitations } = await ring.apply(paris, '', 4);
  for (const [index, host] of [lyon, cloud].entries())
    await followAdvice({ ...lab, members: [paris] }, paris, {
      problem: 'member-silent',
      runs: 'geo join',
      says: new RegExp(addresses[host]),
      input: invitations[index].invitation,
    });
  await followAdvice(lab, cloud, {
    problem: 'not-set-up',
    runs: 'geo apply',
    source: 'first lines',
    says: /geo apply/,
    fill,
  });
  return withReset(lab);
}

declareTable([], 'the advice for a ring with a file', fileLab, {
  'a site has missed a run': ({ hosts, say, holder, standby }) => ({
    problem: 'definitions-differ',
    runs: 'geo apply',
    fill,
    provoke: async () => {
      await say(standby, 'geo booth stop');
      ringFileOn(hosts).save(text.replace('timeout: 4s', 'timeout: 3s'));
      await say(holder, `geo apply ${RING_FILE} --skip-offline`);
      await say(standby, 'geo booth start');
    },
  }),
  'the key of the arbitrator is refused': ({ say, holder }) => ({
    problem: 'key-refused',
    runs: 'geo booth sync',
    at: holder,
    provoke: () => say(cloud, WRONG_KEY),
  }),
  'booth.conf was changed at the arbitrator': ({ say }) => ({
    problem: 'config-differs',
    runs: `geo booth pull ${addresses[cloud]}`,
    provoke: () => say(cloud, `echo '# edit' >>${CONF} && geo booth reload`),
  }),
  'the arbitrator has a new key by mistake': ({ say }) => ({
    problem: 'key-differs',
    runs: 'geo booth sync',
    provoke: () => say(cloud, `${NEW_KEY} && geo booth reload`),
  }),
  'the arbitrator has a new key': ({ say }) => ({
    problem: 'key-differs',
    runs: 'geo booth pull',
    provoke: () => say(cloud, `${NEW_KEY} && geo booth reload`),
  }),
  'a run was interrupted while a resource changed its ticket': ({
    hosts,
    say,
    sites,
    holder,
    standby,
  }) => ({
    problem: 'unfinished-apply',
    runs: 'geo apply',
    source: 'first lines',
    says: /needs two tickets/,
    fill,
    provoke: async () => {
      const start = standby === paris ? 'paris' : 'lyon';
      ringFileOn(hosts).save(
        `${text}  old:\n    failover: 30s\n    start-at: ${start}\n    resources:\n      - { name: other, agent: ocf:geobooth:dummy, operations: { stop: { timeout: 4s } } }\n`,
      );
      await say(holder, `geo apply ${RING_FILE}`);
      // No signal hits the moment reliably, so this adds the constraint that such a run leaves behind.
      for (const site of sites)
        await say(site, `geo constraint ticket add old svc id=${FORMER_TIE}old-svc --force`);
    },
    changesRing: true,
  }),
  'a new site has only joined': ({ hosts, say }) => ({
    problem: 'not-a-member',
    runs: 'geo apply',
    source: 'first lines',
    says: /not a member/,
    at: third,
    fill,
    provoke: async () => {
      const ring = ringFileOn(hosts);
      ring.save(text.replace('arbitrators:', `  nice: ${addresses[third]}\narbitrators:`));
      const { invitations } = await ring.apply(paris, '', 4);
      await say(third, 'geo join', invitations[0].invitation);
    },
    changesRing: true,
  }),
});
