/** The advice for members that do not answer, or whose booth.conf, key or clock differs. */
import { invitationIn } from '../../lab/ring.ts';
import { arbitrator } from '../chapter/hosts.ts';
import { DAEMON_PID } from '../chapter/service-ring.ts';
import { declareTable, type Situation } from './advice-table.ts';
import { CONF, NEW_KEY, WRONG_KEY, replaceProgram, serviceLab, setClock } from './service-lab.ts';

let edits = 0;
/** Each call makes a version that no member has yet. */
const edit = () => `echo '# edit ${(edits += 1)}' >>${CONF}`;

/** The host loses its disk, and somebody creates the same ring on it again. */
async function rebuild({ say }: Situation): Promise<void> {
  await say(
    arbitrator,
    `geo booth stop && rm -r /var/lib/geobooth/* && ${NEW_KEY} && geo booth start`,
  );
}

declareTable(['faketime', 'nft'], 'the advice for members', serviceLab(), {
  'the daemon of another member is stopped': ({ say, standby }) => ({
    problem: 'member-silent',
    runs: 'geo booth start',
    provoke: () => say(standby, 'geo booth stop'),
  }),
  'the daemon of this host is stopped': ({ say, standby }) => ({
    problem: 'no-daemon',
    runs: 'geo booth start',
    source: 'first lines',
    says: /daemon of this host/,
    at: standby,
    provoke: () => say(standby, 'geo booth stop'),
  }),
  'the holder has booted without its daemon': ({ hosts, say, holder }) => ({
    problem: 'no-daemon',
    runs: 'geo booth start',
    source: 'first lines',
    says: /not started here/,
    at: holder,
    provoke: async () => {
      await say(holder, 'geo booth disable');
      await hosts.cutPower(holder);
      await hosts.restorePower(holder);
      // The hosts share one kernel, whose id of the boot stays the same.
      await say(
        holder,
        'cd /proc/sys/kernel/random && cat uuid >/run/boot_id && mount --bind /run/boot_id boot_id',
      );
    },
    restore: () => say(holder, 'geo booth enable'),
  }),
  'the daemon of this host is suspended': ({ say, standby }) => ({
    problem: 'daemon-suspended',
    runs: 'kill',
    source: 'first lines',
    says: /SIGSTOP/,
    at: standby,
    provoke: () => say(standby, `kill -STOP ${DAEMON_PID}`),
  }),
  'the operator is not root': (ring) => ({
    problem: 'no-access',
    runs: 'sudo geo status',
    source: 'first lines',
    says: /unknown whether its resources run/,
    typed:
      'chown nobody /etc/booth/booth.key; runuser -u nobody -- geo status; chown root /etc/booth/booth.key',
    provoke: () => replaceProgram(ring, arbitrator, 'sudo', 'exec "$@"'),
    shows: /^db up at/,
  }),
  'booth.conf was changed without a reload': ({ say, standby, follow }) => ({
    problem: 'config-not-active',
    runs: 'geo booth reload',
    provoke: () => say(standby, edit()),
    restore: () => follow(arbitrator, { problem: 'config-differs', runs: 'geo booth sync' }),
  }),
  'booth.conf was deleted': ({ say, standby }) => ({
    problem: 'config-not-active',
    runs: 'geo booth pull',
    provoke: () => say(standby, `rm ${CONF}`),
  }),
  'a change of booth.conf was not intended': ({ say, standby }) => ({
    problem: 'config-differs',
    runs: 'geo booth pull',
    provoke: () => say(standby, `${edit()} && geo booth reload`),
  }),
  'booth.conf was changed at two members': ({ hosts, say, standby }) => ({
    problem: 'config-differs',
    runs: 'geo booth sync',
    says: /different versions/,
    described: standby,
    provoke: async () => {
      await hosts.network.cutOff(standby);
      await Promise.all(
        [standby, arbitrator].map((host) => say(host, `${edit()} && geo booth reload`)),
      );
      await hosts.network.heal();
    },
  }),
  'one member has a new key': ({ say, standby }) => ({
    problem: 'key-differs',
    runs: 'geo booth sync',
    provoke: () => say(standby, `${NEW_KEY} && geo booth reload`),
  }),
  'one member has a new key by mistake': ({ say, standby }) => ({
    problem: 'key-differs',
    runs: 'geo booth pull',
    provoke: () => say(standby, `${NEW_KEY} && geo booth reload`),
  }),
  'the key of another member is refused': ({ say, standby }) => ({
    problem: 'key-refused',
    runs: 'geo booth pull',
    provoke: () => say(standby, WRONG_KEY),
  }),
  'the key of this host is refused': ({ say, standby }) => ({
    problem: 'key-refused',
    runs: 'geo booth pull',
    at: standby,
    provoke: () => say(standby, WRONG_KEY),
  }),
  'a member was rebuilt with a key of its own': (ring) => ({
    problem: 'key-refused',
    runs: ['geo booth stop && geo booth disable && geo booth destroy', 'geo invite'],
    at: ring.holder,
    provoke: () => rebuild(ring),
    afterwards: [/geo join/, (output) => ring.say(arbitrator, 'geo join', invitationIn(output))],
  }),
  'a member uses another port': ({ say, standby }) => ({
    problem: 'port-differs',
    runs: 'geo booth restart',
    provoke: () => say(standby, `sed -i '1i port = 9930' ${CONF} && geo booth restart`),
    first: [/set port = 9929/, () => say(standby, `sed -i 's/^port.*/port = 9929/' ${CONF}`)],
    restore: () => say(standby, 'geo booth sync --activate'),
  }),
  'the clock of a member is 2 minutes ahead': (ring) => ({
    problem: 'clock-differs',
    runs: 'chronyc',
    provoke: () => setClock(ring, ring.standby, 120),
  }),
  'the clock of another member is 20 minutes ahead': (ring) => ({
    problem: 'clock-skew',
    runs: 'chronyc',
    provoke: () => setClock(ring, ring.standby, 1200),
  }),
  'the clock of this host is 20 minutes ahead': (ring) => ({
    problem: 'clock-skew',
    runs: 'chronyc',
    // Status may blame another member first. docs/known-faults.md lists that fault.
    says: /they refuse its messages/,
    at: arbitrator,
    provoke: () => setClock(ring, arbitrator, 1200),
  }),
});
