/** The advice for problems of the resources at an embedded site. */
import { PATIENCE } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import {} from '../chapter/hosts.ts';
import { TIMES } from '../chapter/service-ring.ts';
import { declareTable, type Situation, untilLeaseEnds, untilUpOnce } from './advice-table.ts';
import { followAdvice } from './follow-advice.ts';
import { LOCAL_CONF, replaceProgram, serviceLab, STATE } from './service-lab.ts';

async function failTwice({ say, holder, serving }: Situation): Promise<void> {
  for (let count = 0; count < 2; count += 1) {
    await say(holder, 'rm /run/svc');
    await waitUntil('a restart', () => serving().length > 0, PATIENCE);
  }
}

declareTable([], 'the advice for resources', serviceLab(), {
  'the site is in standby': ({ say, standby }) => ({
    problem: 'site-standby',
    runs: 'geo unstandby',
    provoke: () => say(standby, 'geo standby'),
  }),
  'a resource that is not tied at the standby runs at both sites': ({ say, sites, standby }) => ({
    problem: 'resources-differ',
    runs: 'geo resource disable',
    says: /runs at/,
    provoke: async () => {
      for (const site of sites)
        await say(
          site,
          'geo resource create extra ocf:geobooth:dummy state=/run/extra op stop timeout=1s --ticket db',
        );
      await say(standby, 'geo constraint ticket remove db extra --force');
    },
    restore: async () => {
      for (const site of sites) await say(site, 'geo resource delete extra');
    },
  }),
  'the ticket is in standby': ({ say, holder }) => ({
    problem: 'ticket-standby',
    runs: 'geo booth ticket unstandby',
    provoke: () => say(holder, 'geo booth ticket standby db'),
  }),
  'the node is in standby': ({ say, standby }) => ({
    problem: 'resource-held-back',
    runs: 'geo node unstandby',
    provoke: () => say(standby, 'geo node standby'),
  }),
  'the other site is in maintenance mode': ({ say, standby }) => ({
    problem: 'resource-held-back',
    runs: 'geo property set',
    provoke: () => say(standby, 'geo property set maintenance-mode=true'),
  }),
  'the holder is in maintenance mode': ({ say, holder }) => ({
    problem: 'resource-unmanaged',
    runs: 'geo property set',
    provoke: () => say(holder, 'geo property set maintenance-mode=true'),
  }),
  'the node of the holder is in maintenance': ({ say, holder }) => ({
    problem: 'resource-unmanaged',
    runs: 'geo node unmaintenance',
    provoke: () => say(holder, 'geo node maintenance'),
  }),
  'a resource is unmanaged': ({ say, holder }) => ({
    problem: 'resource-unmanaged',
    runs: 'geo resource manage',
    provoke: () => say(holder, 'geo resource unmanage svc'),
  }),
  'an unmanaged resource was stopped by hand': ({ say, holder }) => ({
    problem: 'resource-held-back',
    runs: 'geo resource manage',
    provoke: () => say(holder, 'geo resource unmanage svc && rm /run/svc'),
    restore: () => say(holder, 'geo resource cleanup'),
  }),
  'a resource has no monitor': ({ say, holder }) => ({
    problem: 'not-monitored',
    runs: 'geo resource op add',
    provoke: () => say(holder, 'geo resource op remove svc monitor'),
    restore: () =>
      say(
        holder,
        'geo resource op remove svc monitor && geo resource op add svc monitor interval=2s',
      ),
  }),
  'a resource does not start': ({ say, holder }) => ({
    problem: 'resource-failed',
    runs: 'geo resource cleanup',
    provoke: () => say(holder, 'echo start >/run/fail && rm /run/svc'),
    says: /cannot run/,
    first: [/fix/, () => say(holder, 'rm /run/fail')],
  }),
  'the service keeps failing, and the other site can run it': (ring) => ({
    problem: 'service-failing',
    runs: 'geo move',
    source: 'first lines',
    says: /but svc has failed/,
    provoke: () => failTwice(ring),
    endsAt: ring.standby,
    restore: () => ring.say(ring.holder, 'geo resource cleanup'),
  }),
  'a resource has failed repeatedly at the former holder': (ring) => ({
    problem: 'resource-failed',
    runs: 'geo resource cleanup',
    says: /has failed \d+ times/,
    provoke: async () => {
      await failTwice(ring);
      await ring.say(ring.holder, `geo move db ${ring.standby}`);
    },
  }),
  'a resource does not stop': ({ say, holder }) => ({
    problem: 'resource-blocked',
    runs: 'geo resource cleanup',
    provoke: () => say(holder, 'echo stop >/run/fail && rm /run/svc'),
    first: [/fix/, () => say(holder, 'rm /run/fail')],
  }),
  'an agent sets no promotion score': ({ say, holder }) => ({
    problem: 'resource-held-back',
    runs: 'geo resource debug-monitor',
    provoke: () =>
      say(
        holder,
        'geo resource create data ocf:geobooth:dummy promotable --force && geo constraint ticket add db promoted data-clone loss-policy=demote',
      ),
    shows: /instead: env .*dummy monitor/,
    restore: () => say(holder, 'geo resource delete data'),
  }),
  'the agent refuses a parameter at the other site': ({ say, standby }) => ({
    problem: 'resource-invalid',
    runs: 'geo resource meta',
    provoke: () => say(standby, 'geo resource update svc op_sleep=soon --force'),
    restore: () => say(standby, 'geo resource update svc op_sleep= meta validate-at-standby='),
  }),
  'no resource is tied to the ticket at any site': ({ say, sites }) => ({
    problem: 'nothing-tied',
    runs: 'geo constraint ticket add',
    fill: { RESOURCE: 'svc' },
    isForEach: true,
    provoke: () =>
      Promise.all(
        sites.map((site) =>
          say(
            site,
            'geo resource disable svc --wait && geo constraint ticket remove db svc --force',
          ),
        ),
      ),
    afterwards: [/./, () => Promise.all(sites.map((site) => say(site, 'geo resource enable svc')))],
  }),
  'a site has lost its resources': ({ say, standby }) => ({
    problem: 'nothing-tied',
    runs: 'geo resource config',
    provoke: () => say(standby, 'geo resource delete svc'),
    afterwards: [/commands/, (commands) => say(standby, `set -e\n${commands}`)],
  }),
  'the stops are slower than the lease': ({ say, standby }) => ({
    problem: 'slow-stops',
    runs: 'geo simulate ring',
    provoke: () => say(standby, 'geo resource update svc op stop timeout=40s'),
    shows: /40 s/,
    restore: () => say(standby, 'geo resource update svc op stop timeout=4s'),
  }),
  'acquire-after is too short for the stops': ({ say, holder, standby }) => ({
    problem: 'stops-too-long',
    runs: ['geo booth ticket update'],
    provoke: async () => {
      await say(holder, 'geo booth ticket update db acquire-after=1 && geo booth sync --activate');
      await say(standby, 'geo resource update svc op stop timeout=20s');
    },
    restore: async () => {
      await say(standby, 'geo resource update svc op stop timeout=4s');
      await say(
        holder,
        `geo booth ticket update db acquire-after= ${TIMES} && geo booth sync --activate`,
      );
    },
  }),
  'a handler cannot be tried in advance': ({ say, holder, standby }) => ({
    problem: 'handler-unknown',
    runs: 'geo booth reload',
    provoke: () =>
      say(
        holder,
        'geo booth ticket update db before-acquire-handler=/bin/true && geo booth sync --activate',
      ),
    first: [
      new RegExp(`add "handler-dry-run = db" to \\S+ on ${standby}`),
      () => say(standby, `echo 'handler-dry-run = db' >>${LOCAL_CONF}`),
    ],
    restore: () =>
      say(
        holder,
        'geo booth ticket update db before-acquire-handler= && geo booth sync --activate',
      ),
  }),
  'the disk of a site is full': ({ say, standby }) => ({
    problem: 'cib-not-written',
    runs: 'df',
    provoke: () =>
      say(
        standby,
        `set -e; geo booth stop; cp -a ${STATE} /run/kept; mount -t tmpfs -o size=4m,mode=700 tmpfs ${STATE}; cp -a /run/kept/. ${STATE}
        geo booth start; cat /dev/zero >${STATE}/ballast || geo resource meta svc priority=1 || true`,
      ),
    shows: /100%/,
    restore: () =>
      say(
        standby,
        `set -e; rm ${STATE}/ballast; geo booth stop; cp -a ${STATE} /run/used; umount -l ${STATE}; cp -a /run/used/. ${STATE}; geo booth start`,
      ),
  }),
  'the host cannot be fenced': (ring) => {
    const { say, hosts, holder, standby, members } = ring;
    const left = members.filter((host) => host !== standby);
    return {
      problem: 'host-fenced',
      runs: 'poweroff',
      provoke: async () => {
        await replaceProgram(ring, standby, 'poweroff', '[ "$*" = -f ]');
        await say(standby, `echo 'self-fence = /bin/false' >>${LOCAL_CONF} && geo booth restart`);
        await untilUpOnce(ring, members, true);
        await say(holder, `geo move db ${standby}`);
        await say(
          standby,
          'geo property set stonith-enabled=true && geo resource update svc op stop timeout=4s on-fail=fence --force && echo stop >/run/fail && rm /run/svc',
        );
      },
      afterwards: [
        /switch this host off/,
        async () => {
          await hosts.cutPower(standby);
          await untilLeaseEnds(ring, holder);
          // No member can know that the host is off, so status asks for a forced grant next.
          await followAdvice({ ...ring, members: left }, holder, {
            problem: 'failover-paused',
            runs: 'geo grant',
          });
        },
      ],
      left,
      changesRing: true,
    };
  },
});
