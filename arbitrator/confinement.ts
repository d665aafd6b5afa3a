/** Decides whether the packaged unit can run an arbitrator without privileges, and writes the unit's settings for that. */
import { existsSync, lstatSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { stateDirOf } from '../core/client/here/state-dir.ts';
import type { DaemonSettings } from '../core/daemon/settings.ts';
import { PACKAGE_USER } from '../core/host/account.ts';
import { localConfigPath } from '../core/client/here/config-file.ts';
import { isKeyOfOtherRing } from '../core/client/here/untrusted-files.ts';

export const CONFIG_FOLDER = '/etc/booth';
const FIRST_FREE_PORT = 1024;

/** The files that the arbitrator must be able to read, although only their owner can. */
export const secretsOf = ({ config, local }: DaemonSettings): readonly string[] =>
  [config.authFile, local.webhookSecret].filter((path) => path !== null);

/** The user must be able to read and replace the file where it is, so it must not be a link to another folder. */
const isInFolder = (path: string): boolean =>
  dirname(path) === CONFIG_FOLDER && lstatSync(path, { throwIfNoEntry: false })?.isFile() === true;

/** The folders of users' homes are hidden from the unit. */
function isPublic(path: string): boolean {
  const { mode = 0 } = statSync(path, { throwIfNoEntry: false }) ?? {};
  return (mode & 0o004) !== 0 && !/^\/(?:root|home)\//.test(path);
}

/** Why booth.conf keeps the arbitrator from running unprivileged; null: it does not. `ring`: the name of the unit. */
export function whyRingNeedsRoot({ config, self }: DaemonSettings, ring: string): string | null {
  const { path, authFile, name } = config;
  const outside = [path, authFile].find((file) => file !== null && !isInFolder(file)) ?? null;
  if (outside !== null) return `${outside} is not a regular file in ${CONFIG_FOLDER}`;
  if (authFile !== null && (authFile.endsWith('.conf') || isKeyOfOtherRing(authFile, path)))
    return `another ring uses ${authFile} too`;
  if (name !== ring || !/^[\w.-]+$/.test(name)) return `its ring has the name "${name}"`;
  return self.port < FIRST_FREE_PORT ? `it uses port ${String(self.port)}` : null;
}

/** The same for NAME.local.conf, which only root can have written. */
export function whyHostNeedsRoot({ config, local, stateDir }: DaemonSettings): string | null {
  const { apiListen, eventAgent, webhookSecret, webhookCa } = local;
  const localPath = localConfigPath(config.path);
  const read = [existsSync(localPath) ? localPath : null, webhookCa];
  const hidden = read.find((path) => path !== null && !isPublic(path)) ?? null;
  if (hidden !== null) return `other users cannot read ${hidden}`;
  if (webhookSecret !== null && !isInFolder(webhookSecret))
    return `${webhookSecret} is not a regular file in ${CONFIG_FOLDER}`;
  if (local.apiCertificate !== null)
    return 'it reads api-certificate again after each renewal, which may leave the key to root';
  if (stateDir !== stateDirOf(config.name)) return 'state-dir is set';
  if (apiListen !== null && apiListen.port < FIRST_FREE_PORT)
    return `it uses port ${String(apiListen.port)}`;
  return eventAgent === null
    ? null
    : 'its event agent may need privileges, for example to send mail';
}

const hardening = [
  ...['NoNewPrivileges=yes', 'CapabilityBoundingSet=', 'RestrictSUIDSGID=yes', 'RemoveIPC=yes'],
  ...['ProtectSystem=strict', 'ProtectHome=yes', 'PrivateTmp=yes', 'DevicePolicy=closed'],
  ...['ProtectKernelTunables=yes', 'ProtectKernelModules=yes', 'ProtectKernelLogs=yes'],
  ...['ProtectControlGroups=yes', 'ProtectClock=yes', 'ProtectHostname=yes'],
  ...['RestrictNamespaces=yes', 'RestrictRealtime=yes', 'LockPersonality=yes'],
  'RestrictAddressFamilies=AF_UNIX AF_INET AF_INET6 AF_NETLINK',
  ...[
    'SystemCallArchitectures=native',
    'SystemCallFilter=@system-service',
    'SystemCallErrorNumber=EPERM',
  ],
];

/** The drop-in for the unit. The configuration stays writable, because `geo booth sync` replaces it through the daemon. */
export const dropInText = ({ config, stateDir, lockPath }: DaemonSettings): string =>
  [
    '# Written at each start by geobooth-unit. To run the arbitrator as root, set User=root with "systemctl edit".',
    '[Service]',
    `User=${PACKAGE_USER}`,
    // An unprivileged systemd-notify cannot speak in the name of the daemon.
    'NotifyAccess=all',
    // The daemon cannot write root's list of trusted hosts, so it keeps one of its own.
    `Environment=XDG_CONFIG_HOME=${stateDir}`,
    `ReadWritePaths=${CONFIG_FOLDER} ${stateDir} ${dirname(lockPath)}`,
    // The note that reveals a restored journal must outlive the daemon.
    `RuntimeDirectory=geobooth-arbitrator/${config.name}`,
    'RuntimeDirectoryPreserve=yes',
    ...hardening,
    '',
  ].join('\n');
