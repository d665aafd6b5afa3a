// A site of one host in namespaces of its own, whose embedded cluster runs agents of Debian: a file
// system, an address, a web server and a dummy, in one group under one ticket.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Host } from '../lab/host.ts';
import { createLab } from '../lab/lab.ts';
import { withClusterShim } from '../lab/plain-host.ts';
import { apacheConfig } from '../support/apache-config.ts';
import { printPrimitive } from '../support/primitive-xml.ts';
import {
  type LogLine,
  type Daemon,
  daemonArguments,
  isStarted,
  startDaemon,
  untilServing,
} from '../support/ring-daemon.ts';
import type { CommandOutcome } from '../support/run-command.ts';
import { distDirectory } from '../support/requirements.ts';
import { waitUntil } from '../support/wait-until.ts';
import { askSurfacesAt, type Surfaces } from './nights/surfaces.ts';

export const ADDRESS = '10.77.0.50';
export const PORT = 8077;

export interface AgentsHost {
  readonly host: Host;
  /** Where the file system is mounted. */
  readonly www: string;
  /** What the dummy leaves while it runs. */
  readonly dummyState: string;
  /** Starts the daemon, again after it has been killed. */
  startDaemon(): Promise<void>;
  /** The daemon alone; what it has started lives on. */
  killDaemon(): Promise<void>;
  /** Lines of the log of the newest daemon. */
  log(): readonly LogLine[];
  /** Runs `geo` on the host. */
  geo(...args: readonly string[]): Promise<CommandOutcome>;
  surfaces(): Promise<Surfaces>;
  /** The page that the web server serves at the address, or an error. */
  page(): Promise<string>;
  /** Of the web server's first process, as its pid file says; null: there is none. */
  serverPid(): number | null;
  /** Waits for the newest daemon to have logged all these events of resources since `from` lines. */
  untilLogged(from: number, ...wanted: readonly string[]): Promise<unknown>;
  dispose(): Promise<void>;
}

const WAIT = { timeoutMs: 60_000, everyMs: 100 };

/** What the cluster of the host is to run, in the CIB's words. */
export interface Content {
  readonly resources: string;
  readonly constraints: string;
}

/** Makes the host; nothing runs yet. By default it has the group of four. */
export async function makeAgentsHost(content?: (folder: string) => Content): Promise<AgentsHost> {
  const lab = await createLab({
    boot: withClusterShim,
    hosts: [{ name: 'alpha', address: '10.77.0.1' }],
  });
  const host = lab.host('alpha');
  const place = (name: string): string => join(host.folder, name);
  const files = writeFiles(host.folder, content);
  let daemon: Daemon | null = null;
  const start = async (): Promise<void> => {
    const lockPath = place('lock');
    const command = [
      join(distDirectory, 'boothd'),
      ...daemonArguments({ config: files.config, lockPath }),
    ];
    daemon = await startDaemon({ name: 'the daemon', host, command });
    await untilServing(daemon, () => isStarted(lockPath), WAIT);
  };
  const log = (): readonly LogLine[] => daemon?.log() ?? [];
  return {
    host,
    www: files.www,
    dummyState: files.dummyState,
    startDaemon: start,
    killDaemon: async () => {
      daemon?.signal('SIGKILL');
      await daemon?.ended;
    },
    log,
    geo: (...args) => host.exec(join(distDirectory, 'geo'), [...args, '-c', files.config]),
    surfaces: () =>
      askSurfacesAt({
        config: files.config,
        stateDir: files.state,
        address: host.address,
        run: (program, words) => host.exec(program, words),
      }),
    page: async () => {
      const url = `http://${ADDRESS}:${String(PORT)}/index.html`;
      const { code, stdout } = await host.exec('wget', [
        '-q',
        '-O',
        '-',
        '-T',
        '5',
        '-t',
        '1',
        url,
      ]);
      if (code !== 0) throw new Error(`wget: exit code ${String(code)}`);
      return stdout;
    },
    serverPid: () => pidIn(place('apache.pid')),
    untilLogged: (from, ...wanted) =>
      waitUntil(
        wanted.join(', '),
        () => {
          const seen = log().slice(from).map(resourceText);
          if (wanted.every((one) => seen.includes(one))) return true;
          throw new Error(daemon?.output().slice(-4000));
        },
        WAIT,
      ),
    dispose: async () => {
      await daemon?.kill();
      await lab.dispose();
    },
  };
}

/** `web started`; empty for lines that tell of no resource. */
export const resourceText = ({ event = '', resource }: LogLine): string =>
  event.startsWith('resource-') && typeof resource === 'string'
    ? `${resource} ${event.slice('resource-'.length)}`
    : '';

function pidIn(file: string): number | null {
  try {
    return Number(readFileSync(file, 'utf8'));
  } catch {
    return null;
  }
}

function writeFiles(folder: string, content?: (folder: string) => Content) {
  const place = (name: string): string => join(folder, name);
  const [www, state] = [place('www'), place('state')];
  const [config, dummyState] = [place('ring.conf'), place('dummy.state')];
  mkdirSync(www);
  mkdirSync(state, { mode: 0o700 });
  writeFileSync(config, 'site = 10.77.0.1\nticket = "t"\nmode = MANUAL\n');
  writeFileSync(place('ring.local.conf'), `cluster = embedded\nstate-dir = ${state}\n`);
  writeFileSync(place('apache.conf'), apacheConfig({ folder, port: PORT, documents: www }));
  const members = [
    primitive('fs', 'heartbeat:Filesystem', {
      device: 'tmpfs',
      directory: www,
      fstype: 'tmpfs',
      options: 'size=1m,mode=0755',
    }),
    primitive('ip', 'heartbeat:IPaddr2', { ip: ADDRESS, cidr_netmask: '24', nic: 'eth0' }),
    primitive('web', 'heartbeat:apache', {
      configfile: place('apache.conf'),
      httpd: '/usr/sbin/apache2',
      statusurl: `http://127.0.0.1:${String(PORT)}/server-status`,
    }),
    primitive('dummy', 'pacemaker:Dummy', { state: dummyState }),
  ];
  const group = {
    resources: `<group id="service">${members.join('\n')}</group>`,
    constraints: '<rsc_ticket id="service-needs-t" ticket="t" rsc="service" loss-policy="stop"/>',
  };
  const cib = cibOf(content === undefined ? group : content(folder));
  writeFileSync(join(state, 'cib.xml'), cib, { mode: 0o600 });
  return { config, state, www, dummyState };
}

const cibOf = ({ resources, constraints }: Content): string =>
  `<cib admin_epoch="0" epoch="5" num_updates="0" validate-with="pacemaker-3.9"><configuration><crm_config/>
  <nodes><node id="1" uname="alpha"/></nodes><resources>${resources}</resources>
  <constraints>${constraints}</constraints></configuration><status/></cib>`;

const primitive = (id: string, agent: string, parameters: Record<string, string>): string =>
  printPrimitive(id, agent, parameters, { interval: '500ms', timeout: '20s' });
