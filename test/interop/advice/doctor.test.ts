/** The fixes that only `geo doctor` suggests, and problems that change the members. */
import { admitDuring } from '../../lab/ring.ts';
import { addresses, arbitrator, third } from '../chapter/hosts.ts';
import { TIMES } from '../chapter/service-ring.ts';
import { declareTable, type Situation } from './advice-table.ts';
import { followAdvice } from './follow-advice.ts';
import { CONF, serviceLab, STATE } from './service-lab.ts';

const KEY = '/etc/booth/booth.key';

const addSecondArbitrator = ({ hosts, holder }: Situation) =>
  admitDuring(hosts, [holder, `geo booth member add arbitrator ${addresses[third]}`], [third]);

declareTable(['faketime'], 'the fixes of geo doctor', serviceLab(TIMES, third), {
  'the daemon is stopped': ({ say }) => ({
    problem: 'daemon',
    runs: 'geo booth start',
    source: 'doctor',
    provoke: () => say(arbitrator, 'geo booth stop'),
  }),
  'the daemons of this host and of another one are stopped': ({ say, standby }) => ({
    problem: 'peer',
    runs: 'geo status',
    source: 'doctor',
    provoke: () => Promise.all([standby, arbitrator].map((host) => say(host, 'geo booth stop'))),
    shows: /daemon of this host does not answer.*geo booth start/,
    restore: () => Promise.all([standby, arbitrator].map((host) => say(host, 'geo booth start'))),
  }),
  'other users can open the state directory': ({ say }) => ({
    problem: 'state',
    runs: 'chmod',
    source: 'doctor',
    provoke: () => say(arbitrator, `chmod 755 ${STATE}`),
  }),
  'the journal is damaged': ({ say }) => ({
    problem: 'journal',
    runs: 'geo booth restart',
    source: 'doctor',
    provoke: () => say(arbitrator, `printf XXXX | dd of=${STATE}/journal conv=notrunc`),
  }),
  'the history is damaged': ({ say, holder }) => ({
    problem: 'history',
    runs: 'geo history',
    source: 'doctor',
    fill: { NODE: holder },
    provoke: () =>
      say(arbitrator, `printf XXXX | dd of=${STATE}/history seek=40 bs=1 conv=notrunc`),
    shows: /db: granted|db .*grant/,
    restore: () => say(arbitrator, `geo booth stop && rm ${STATE}/history* && geo booth start`),
  }),
  'the certificate has expired': ({ say, sites, holder }) => ({
    problem: 'certificate',
    runs: 'rm',
    source: 'doctor',
    provoke: () =>
      say(
        arbitrator,
        `cd ${STATE} && openssl pkey -in api-identity.pem -out /run/key.pem &&
        faketime '3 days ago' openssl req -x509 -key /run/key.pem -days 1 -subj /CN=old -addext subjectAltName=IP:${addresses[arbitrator]} -out /run/old.pem &&
        cat /run/key.pem /run/old.pem >api-identity.pem`,
      ),
    afterwards: [
      /geo token create --right administer": geo host auth/,
      async () => {
        for (const site of sites)
          await say(
            site,
            `geo host auth ${addresses[arbitrator]}`,
            await say(arbitrator, 'geo token create --right administer 2>/dev/null'),
          );
      },
    ],
    restore: () => say(holder, 'geo booth sync --activate'),
  }),
  'the arbitrator can run programs on the sites': ({ say, follow, holder }) => ({
    problem: 'rights',
    runs: 'geo booth member restrict',
    source: 'doctor',
    restore: async () => {
      await say(
        arbitrator,
        `geo host auth ${addresses[holder]}`,
        await say(holder, 'geo token create --right administer 2>/dev/null'),
      );
      await follow(arbitrator, { problem: 'rights', runs: 'geo token delete', source: 'doctor' });
    },
    changesRing: true,
  }),
  'a member was removed by hand, and knows the key': (ring) => ({
    problem: 'security',
    runs: 'geo booth secure',
    source: 'doctor',
    at: ring.holder,
    provoke: async () => {
      await addSecondArbitrator(ring);
      await ring.say(
        ring.holder,
        `sed -i /${addresses[third]}/d ${CONF} && geo booth sync --activate`,
      );
    },
    changesRing: true,
  }),
  'the ring has no key': ({ hosts, say, holder, members }) => ({
    problem: 'key',
    runs: 'booth-keygen',
    source: 'doctor',
    provoke: async () => {
      for (const host of members)
        await say(host, `geo booth stop && sed -i /authfile/d ${CONF} && rm ${KEY}`);
      await Promise.all(members.map((host) => say(host, 'geo booth start')));
    },
    at: holder,
    fill: { FILE: KEY },
    afterwards: [
      /copy FILE to all members, add "authfile = FILE" to their booth.conf, and restart all daemons/,
      async () => {
        const key = `${hosts.folderOf(holder)}/etc-booth/booth.key`;
        for (const host of members)
          await say(host, `cp -pn ${key} ${KEY}; sed -i '1i authfile = ${KEY}' ${CONF}`);
        await Promise.all(members.map((host) => say(host, 'geo booth restart')));
      },
    ],
  }),
  'the number of members is even': (ring) => ({
    problem: 'even-members',
    runs: 'geo booth member remove',
    at: ring.holder,
    left: [...ring.sites, third],
    provoke: () => addSecondArbitrator(ring),
    restore: () =>
      followAdvice({ ...ring, members: [] }, arbitrator, {
        problem: 'key-refused',
        runs: 'geo booth stop',
      }),
    changesRing: true,
  }),
});
