// What programs under test need of the machine, by name, and where their build is. Used by the tests,
// which skip what cannot run here, and by the bench, which does the same without a test runner.
import {
  accessSync,
  constants,
  existsSync,
  readdirSync,
  readFileSync,
  realpathSync,
} from 'node:fs';
import { spawnSync } from 'node:child_process';
import { networkInterfaces } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';

/** The folder of the running program, when that is a build with its daemon beside it. */
const ownBuild = (): string | null => {
  try {
    const folder = dirname(realpathSync(process.argv[1] ?? ''));
    return existsSync(join(folder, 'boothd')) ? folder : null;
  } catch {
    return null;
  }
};

/** The programs of a PostgreSQL that is not Debian's. `.ci/install` installs it there. */
export const otherPostgres = process.env['GEOBOOTH_OTHER_POSTGRES'] ?? '/opt/postgresql-18/bin';

/** Object stores for the witness. `.ci/install` installs them there. */
export const storePrograms = {
  seaweed: '/opt/seaweedfs/bin/weed',
  /** Its conditional writes are not atomic. */
  oldSeaweed: '/opt/seaweedfs-4.09/bin/weed',
  azurite: '/opt/azurite/node_modules/.bin/azurite-blob',
};

/** Folder with the programs under test: GEOBOOTH_DIST, else that of the running program, else dist/ of this repository. */
export const distDirectory = resolve(
  process.env['GEOBOOTH_DIST'] ?? ownBuild() ?? join(import.meta.dirname, '..', '..', 'dist'),
);

/** A folder that was named is never skipped: if it is missing, the tests that read it fail. */
const outsideFolder = (setting: string, besideClone: string): string | null => {
  const named = process.env[setting] ?? '';
  if (named !== '') return resolve(named);
  const usual = join(import.meta.dirname, '../../..', besideClone);
  return existsSync(usual) ? usual : null;
};

/** Pacemaker's regression cases are under the GPL, so they stay outside this repository. */
export const pacemakerCases = outsideFolder(
  'GEOBOOTH_PACEMAKER_CASES',
  'shared/conformance/scheduler',
);

/** Pacemaker's own tree has the CIBs, but not the expected plans as JSON. */
export const hasPacemakerPlans =
  pacemakerCases !== null && existsSync(join(pacemakerCases, 'index.json'));

/** Further CIBs to validate, such as those of bug reports. */
export const moreCibs = outsideFolder('GEOBOOTH_MORE_CIBS', 'shared/reports');

/** Debian has no package of DRBD 9's modules, and they are under the GPL, so they stay outside this repository. */
export const drbd9Modules = process.env['GEOBOOTH_DRBD9_MODULES'] || null;

const isExecutable = (path: string): boolean => {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
};

const searchPath = [...(process.env['PATH'] ?? '').split(delimiter), '/usr/sbin', '/sbin'];

const missingPrograms = (programs: readonly string[]): readonly string[] =>
  programs.filter((name) => !searchPath.some((folder) => isExecutable(join(folder, name))));

/** Null when all programs are on the search path, else which are not and what brings them. */
const needPrograms = (programs: readonly string[], origin: string): string | null => {
  const missing = missingPrograms(programs);
  return missing.length === 0 ? null : `${missing.join(', ')} not found, ${origin}`;
};

const needStores = (paths: readonly string[]): string | null => {
  const missing = paths.filter((path) => !existsSync(path));
  return missing.length === 0
    ? needPrograms(['curl', 'openssl'], 'install curl and openssl')
    : `no ${missing.join(', ')}, run .ci/install ci release`;
};

const checkNamespaces = (): string | null => {
  const programs = needPrograms(
    ['unshare', 'nsenter', 'ip', 'bridge', 'sysctl'],
    'install util-linux, iproute2 and procps',
  );
  if (programs !== null) return programs;
  const trial = spawnSync('unshare', ['--mount', '--net', '--pid', '--fork', 'true'], {
    timeout: 5_000,
  });
  return trial.status === 0 ? null : 'this machine refuses to make namespaces';
};

const checkControlGroups = (): string | null => {
  const mount = ['--mount', 'mount', '-t', 'cgroup2', 'cgroup2', '/mnt'];
  const trial = spawnSync('unshare', mount, { timeout: 5_000 });
  return trial.status === 0 ? null : 'this machine has no control groups of version 2';
};

const checkOwnControlGroup = (): string | null =>
  / - cgroup2 /.test(readFileSync('/proc/self/mountinfo', 'utf8').replaceAll(/^.* ro,.*$/gm, '')) &&
  !existsSync('/run/systemd/system')
    ? null
    : 'needs writable control groups of version 2 that no systemd manages';

const checkLoopDevices = (): string | null =>
  needPrograms(['mkfs.ext4', 'losetup', 'perl'], 'install e2fsprogs, mount and perl') ??
  (existsSync('/dev/loop-control') ? null : 'this machine has no loop devices');

const checkTap = (): string | null => {
  const programs = needPrograms(['perl'], 'install perl');
  if (programs !== null) return programs;
  const trial = spawnSync('perl', ['-MTime::HiRes', '-e', '1'], { timeout: 5_000 });
  if (trial.status !== 0) return 'perl has no Time::HiRes, install perl';
  try {
    accessSync('/dev/net/tun', constants.R_OK | constants.W_OK);
    return null;
  } catch {
    return 'no access to /dev/net/tun, which TAP devices need';
  }
};

/** Path of the library that gives programs another wall clock, in its form for threads; null: not installed. */
export const findFaketime = (): string | null => {
  const folders = ['/usr/lib', '/usr/lib64', '/usr/local/lib'].filter((one) => existsSync(one));
  const places = folders.flatMap((one) => [
    one,
    ...readdirSync(one).map((name) => join(one, name)),
  ]);
  const files = places.map((place) => join(place, 'faketime', 'libfaketimeMT.so.1'));
  return files.find((file) => existsSync(file)) ?? null;
};

/** Agents of others that tests run, and what these call. */
const checkAgents = (): string | null => {
  const folder = '/usr/lib/ocf/resource.d';
  const agents = ['heartbeat/IPaddr2', 'heartbeat/Filesystem', 'heartbeat/apache'];
  const missing = [...agents, 'pacemaker/Dummy', 'pacemaker/Stateful'].filter(
    (agent) => !isExecutable(join(folder, agent)),
  );
  return missing.length === 0
    ? needPrograms(['apache2', 'modprobe', 'wget'], 'install apache2-bin, kmod and wget')
    : `no ${missing.join(', ')} in ${folder}, install resource-agents and pacemaker-resource-agents`;
};

const checkBuild = (): string | null => {
  const missing = ['boothd', 'booth', 'geostore'].filter(
    (name) => !existsSync(join(distDirectory, name)),
  );
  return missing.length === 0
    ? null
    : `${missing.join(', ')} not in the build folder, run npm run build`;
};

/** Each need: returns null when met, else the reason in words. */
const checks = {
  linux: () => (process.platform === 'linux' ? null : `runs on Linux, this is ${process.platform}`),
  root: () => (process.getuid?.() === 0 ? null : 'must be run as root'),
  namespaces: checkNamespaces,
  nft: () => needPrograms(['nft'], 'install nftables'),
  'debian-booth': () =>
    ['boothd', 'booth', 'geostore'].every((name) => isExecutable(join('/usr/sbin', name)))
      ? null
      : "no /usr/sbin/boothd, install Debian's package booth",
  'booth-agents': () =>
    ['pacemaker/booth-site', 'booth/geostore', 'booth/sharedrsc'].every((agent) =>
      isExecutable(join('/usr/lib/ocf/resource.d', agent)),
    )
      ? needPrograms(['ocf-tester'], 'install resource-agents')
      : "no agents of booth, install Debian's package booth-pacemaker",
  'user-mode-linux': () =>
    needPrograms(['linux.uml', 'mmdebstrap', 'mariadb', 'nft'], 'run .ci/install machines'),
  'drbd-9': () =>
    drbd9Modules === null
      ? "name a folder with DRBD 9's modules in GEOBOOTH_DRBD9_MODULES, see test/README.md"
      : null,
  crmsh: () => needPrograms(['crm'], 'install crmsh'),
  'ocf-agents': checkAgents,
  'geobooth-build': checkBuild,
  tap: checkTap,
  'loop-devices': checkLoopDevices,
  pacemaker: () =>
    needPrograms(
      ['corosync', 'pacemakerd', 'crm_ticket', 'crm_mon'],
      'install corosync and pacemaker',
    ),
  'pacemaker-tools': () => needPrograms(['cibadmin', 'crm_ticket'], 'install pacemaker-cli-utils'),
  'crm-simulate': () => needPrograms(['crm_simulate'], 'install pacemaker-cli-utils'),
  'pacemaker-schemas': () =>
    existsSync('/usr/share/pacemaker/pacemaker-3.9.rng')
      ? needPrograms(['xmllint'], 'install libxml2-utils')
      : 'no schemas in /usr/share/pacemaker, install pacemaker-common',
  pcs: () =>
    needPrograms(['pcs', 'crm_resource', 'cibadmin'], 'install pcs and pacemaker-cli-utils'),
  shells: () => needPrograms(['bash', 'zsh', 'fish', 'script'], 'install zsh, fish and bsdutils'),
  systemd: () =>
    existsSync('/lib/systemd/systemd') ? null : 'no /lib/systemd/systemd, install systemd',
  'control-groups': checkControlGroups,
  'own-control-group': checkOwnControlGroup,
  postgresql: () => needPrograms(['pg_createcluster', 'psql'], 'install postgresql'),
  pgbackrest: () => needPrograms(['pgbackrest'], 'install pgbackrest'),
  'other-postgresql': () =>
    existsSync(join(otherPostgres, 'postgres'))
      ? null
      : `no PostgreSQL in ${otherPostgres}: install a second major version, and name its programs in GEOBOOTH_OTHER_POSTGRES`,
  's3-store': () => needStores([storePrograms.seaweed]),
  'object-stores': () => needStores(Object.values(storePrograms)),
  'pacemaker-cases': () =>
    pacemakerCases === null
      ? "name the folder of Pacemaker's regression cases in GEOBOOTH_PACEMAKER_CASES, see test/README.md"
      : null,
  'pacemaker-plans': () =>
    hasPacemakerPlans
      ? null
      : 'GEOBOOTH_PACEMAKER_CASES names no folder with index.json and the expected plans, see test/README.md',
  compressors: () => needPrograms(['bzip2', 'xz'], 'install bzip2 and xz-utils'),
  openssl: () => needPrograms(['openssl'], 'install openssl'),
  xmllint: () => needPrograms(['xmllint'], 'install libxml2-utils'),
  ipv6: () =>
    Object.values(networkInterfaces())
      .flat()
      .some((one) => one?.address === '::1')
      ? null
      : 'this machine does not have the address ::1',
  'idle-systemctl': () =>
    existsSync('/usr/bin/systemctl') && !existsSync('/run/systemd/system')
      ? null
      : 'needs a machine that has systemctl but was not booted with systemd',
  pgbouncer: () => needPrograms(['pgbouncer'], 'install pgbouncer'),
  mariadb: () =>
    needPrograms(['mariadbd', 'mariadb', 'mkfs.ext4'], 'install mariadb-server and e2fsprogs'),
  redis: () => needPrograms(['redis-server'], 'install redis-server'),
  ansible: () => needPrograms(['ansible-playbook'], 'install ansible-core'),
  patroni: () => needPrograms(['patroni', 'etcd'], 'install patroni, python3-etcd and etcd-server'),
  clients: () =>
    needPrograms(['haproxy', 'named', 'nsupdate'], 'install haproxy, bind9 and bind9-dnsutils'),
  browser: () => needPrograms(['chromium', 'nginx'], 'install chromium and nginx'),
  nginx: () => needPrograms(['nginx'], 'install nginx'),
  man: () => needPrograms(['man'], 'install man-db'),
  pcsd: () => needPrograms(['pcsd', 'ruby', 'openssl'], 'install pcs and openssl'),
  promtool: () => needPrograms(['promtool'], 'install prometheus'),
  prometheus: () =>
    needPrograms(
      ['prometheus', 'promtool', 'prometheus-alertmanager', 'amtool', 'openssl', 'wget'],
      'install prometheus, prometheus-alertmanager, openssl and wget',
    ),
  faketime: () => (findFaketime() === null ? 'libfaketime not found, install faketime' : null),
} as const satisfies Record<string, () => string | null>;

/** Something a test may need. */
export type Requirement = keyof typeof checks;

/** No package provides these, so a test that lacks only these is skipped even in CI. */
export const notInstallable: ReadonlySet<Requirement> = new Set([
  'control-groups',
  'own-control-group',
  'ipv6',
  'idle-systemctl',
  'pacemaker-cases',
  'pacemaker-plans',
  'drbd-9',
]);

/** Reasons why the given needs are not met; empty when all are. */
export const unmetRequirements = (needs: readonly Requirement[]): readonly string[] =>
  needs.flatMap((need) => {
    const reason = checks[need]();
    return reason === null ? [] : [`${need}: ${reason}`];
  });
