/** Gives a new standby the configuration of the primary, if that is outside of the data directory. */
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { errorInConfiguration, hostSettings, isSharedFile } from '../server/configuration.ts';
import {
  makeAsOwner,
  readAsOwner,
  removeAsOwner,
  writeAsOwner,
} from '../../../../core/host/owned-files.ts';
import { usesOwnCertificate } from '../server/own-certificate.ts';
import { settingLine } from '../server/replication-settings.ts';
import { configured } from '../server/server.ts';
import { PostgresFailure } from '../server/failure.ts';
import type { FoundServer } from './find-server.ts';
import { orderTask, type KeeperAt } from './keepers.ts';
import type { HostStep } from './host-steps.ts';

/** What initdb or Debian gives a new cluster. */
const DEFAULT_VALUE = /^(?:localhost|server\.(?:crt|key)|\/etc\/ssl\/\w+\/ssl-cert-snakeoil\.\w+)$/;

/** The settings of this host that an operator has chosen, and that a cluster of another version would need too. */
export async function chosenHostValues(server: FoundServer): Promise<Record<string, string>> {
  const names = [
    'listen_addresses',
    ...(usesOwnCertificate(server) ? [] : ['ssl_cert_file', 'ssl_key_file']),
  ];
  const pairs = await Promise.all(
    names.map(async (name) => [name, await configured(server, name)] as const),
  );
  return Object.fromEntries(pairs.filter(([, value]) => !DEFAULT_VALUE.test(value)));
}

/**
 * The files that differ are kept with `suffix`, and the settings that belong to this host keep their values.
 * `kept`: the values of a released server, which replace the defaults of a new cluster.
 */
export function configurationStep(
  server: FoundServer,
  primary: KeeperAt,
  suffix: string,
  kept: Readonly<Record<string, string>> = {},
): HostStep {
  const { owner, config } = server;
  const replaced = new Map<string, string | null>();
  const write = (path: string, text: string): void => {
    makeAsOwner(owner, dirname(path));
    writeAsOwner(
      owner,
      path,
      text,
      (statSync(path, { throwIfNoEntry: false })?.mode ?? 0o640) & 0o777,
    );
  };
  const replace = (path: string, text: string): void => {
    const before = readAsOwner(owner, path, { mayBeLink: true });
    if (before === text) return;
    if (before !== null && !replaced.has(path)) write(path + suffix, before);
    if (!replaced.has(path)) replaced.set(path, before);
    write(path, text);
  };
  const ownValues = (): Promise<readonly (string | null)[]> =>
    Promise.all(hostSettings.map((name) => configured(server, name).catch(() => null)));
  const names = Object.keys(kept).join(', ');
  const keptText = names && `; ${names} are those of the released server, unless you have set them`;
  return {
    what: `copy the configuration in ${dirname(config)} from ${primary.at}, and keep the replaced files as *${suffix}${keptText}`,
    run: async () => {
      const [{ files = {} }, before] = await Promise.all([
        orderTask(primary, { kind: 'read-files' }),
        ownValues(),
      ]);
      for (const [name, text] of Object.entries(files))
        if (isSharedFile(name)) replace(join(dirname(config), name), text);
      const after = await ownValues();
      const lines = hostSettings.flatMap((name, index) => {
        const own = before[index] ?? null;
        const value = DEFAULT_VALUE.test(own ?? '') ? (kept[name] ?? own) : own;
        return value === null || value === after[index] || after[index] === '*'
          ? []
          : `${settingLine(name, value)}\n`;
      });
      if (lines.length > 0)
        replace(
          config,
          `${readAsOwner(owner, config, { mayBeLink: true }) ?? ''}\n# The values of this host\n${lines.join('')}`,
        );
      const error = await errorInConfiguration(server);
      if (error !== null)
        throw new PostgresFailure(
          `it does not work on this host: ${error}; install what the primary has`,
          'postgres-settings',
        );
    },
    undo: () => {
      for (const [path, before] of replaced) {
        if (before !== null) write(path, before);
        removeAsOwner(owner, before === null ? path : path + suffix);
      }
    },
  };
}
