/**
 * The program geobooth-unit, which the packaged unit runs as root before it starts the daemon. Sites and arbitrators share
 * that unit, and only booth.conf says which this host is. For an arbitrator it hands the files to an unprivileged user and
 * adds settings to the unit; for a site it removes them.
 */
import {
  chmodSync,
  chownSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { problem, type Problem, renderProblem } from '../core/base/problem.ts';
import { readSettings } from '../core/cli/booth/daemon-arguments.ts';
import { askTool } from '../core/host/system-tool.ts';
import { openUpTo } from '../core/client/here/state-dir.ts';
import { isUntrustedUser, untrustedConfig } from '../core/client/here/untrusted-files.ts';
import { isProgram } from '../core/daemon/process/program.ts';
import type { DaemonSettings } from '../core/daemon/settings.ts';
import { findAccount, handOver, PACKAGE_USER } from '../core/host/account.ts';
import type { FileOwner } from '../core/host/atomic-file.ts';
import { errnoText } from '../core/host/errno.ts';
import {
  CONFIG_FOLDER,
  dropInText,
  secretsOf,
  whyHostNeedsRoot,
  whyRingNeedsRoot,
} from './confinement.ts';

const SYSTEMCTL_MS = 60_000;

/** Returns the reasons why the daemon must not start. */
async function prepare(unit: string, ring: string): Promise<readonly Problem[]> {
  const path = `${CONFIG_FOLDER}/${ring}.conf`;
  const args = ['show', '--property=User', '--property=ExecStart', '--', unit];
  const shown = askTool('systemctl', args, { timeoutMs: SYSTEMCTL_MS });
  if (shown.code !== 0) return [problem('user-not-changed', `systemctl show: ${shown.said}`)];
  if (isChangedByOperator(shown.stdout, path)) return setDropIn(unit, null);
  const read = await readSettings(['-S', '-c', path], null);
  if (!read.ok) return read.error;
  const settings = read.value;
  // The arbitrator must not be able to win its privileges back by changing its own booth.conf.
  const untrusted = untrustedConfig(path);
  if (settings.self.role === 'site')
    return untrusted.length > 0 ? untrusted : runAsRoot(unit, settings);
  const ownReason = whyRingNeedsRoot(settings, ring);
  const account = findAccount(PACKAGE_USER);
  const reason = ownReason ?? whyHostNeedsRoot(settings);
  if (account !== null && reason === null) {
    const refusals = handFilesOver(settings, account);
    return refusals.length > 0 ? refusals : setDropIn(unit, dropInText(settings));
  }
  process.stderr.write(
    `this arbitrator needs root, because ${reason ?? `there is no user ${PACKAGE_USER}`}\n`,
  );
  return ownReason !== null && untrusted.length > 0 ? untrusted : runAsRoot(unit, settings);
}

/** A daemon that runs as root must not keep its state where the user of an earlier arbitrator can still change it. */
function runAsRoot(unit: string, { stateDir }: DaemonSettings): readonly Problem[] {
  const { uid = 0 } = lstatSync(stateDir, { throwIfNoEntry: false }) ?? {};
  const refusal = isUntrustedUser(uid) ? handOver([stateDir], { uid: 0, gid: 0 }) : null;
  return refusal === null ? setDropIn(unit, null) : [problem('user-not-changed', refusal)];
}

/** With other options or another user, the daemon may use other files than this program would prepare. */
function isChangedByOperator(shown: string, path: string): boolean {
  const user = /^User=(.*)$/m.exec(shown)?.[1] ?? '';
  return !shown.includes(` daemon -S -c ${path} ;`) || !['', PACKAGE_USER].includes(user);
}

/** Also migrates the files of an arbitrator that ran as root. */
function handFilesOver(settings: DaemonSettings, account: FileOwner): readonly Problem[] {
  const { config, stateDir, lockPath } = settings;
  const files = [config.path, ...secretsOf(settings)];
  mkdirSync(stateDir, { recursive: true, mode: 0o700 });
  openUpTo(stateDir);
  mkdirSync(dirname(lockPath), { recursive: true, mode: 0o755 });
  if (!existsSync(lockPath)) writeFileSync(lockPath, '', { mode: 0o644, flag: 'wx' });
  // As in /tmp, the user may add files, but replace only its own.
  const folder = statSync(CONFIG_FOLDER);
  chownSync(CONFIG_FOLDER, folder.uid, account.gid);
  chmodSync(CONFIG_FOLDER, folder.mode | 0o1070);
  const copies = readdirSync(CONFIG_FOLDER)
    .filter((name) => files.some((path) => name.startsWith(`${basename(path)}.old-`)))
    .map((name) => join(CONFIG_FOLDER, name));
  const refusal = handOver([...files, ...copies, stateDir, lockPath], account);
  return refusal === null ? [] : [problem('user-not-changed', refusal)];
}

/** In /run, so that nothing of it is left after a downgrade and a reboot. systemd applies it to the start under way. */
function setDropIn(unit: string, text: string | null): readonly Problem[] {
  const path = `/run/systemd/system/${unit}.d/00-geobooth-arbitrator.conf`;
  if ((existsSync(path) ? readFileSync(path, 'utf8') : null) === text) return [];
  if (text === null) rmSync(path);
  else {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
  const { code, said } = askTool('systemctl', ['daemon-reload'], { timeoutMs: SYSTEMCTL_MS });
  if (code === 0) return [];
  // The next start must try again.
  rmSync(path, { force: true });
  return [problem('user-not-changed', `systemctl daemon-reload: ${said}`)];
}

if (isProgram('geobooth-unit')) {
  const [unit = '', ring = ''] = process.argv.slice(2);
  void prepare(unit, ring)
    .catch((thrown: unknown) => [problem('user-not-changed', errnoText(thrown))])
    .then((problems) => {
      for (const found of problems) process.stderr.write(`${renderProblem(found)}\n`);
      process.exit(problems.length === 0 ? 0 : 1);
    });
}
