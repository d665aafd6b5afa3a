// The rings from which the labs begin. They are formed once, in containers, where that takes a fifth of the time that machines need.
import { readFileSync } from 'node:fs';
import type { Boot, Host } from '../lab/host.ts';
import { createLab } from '../lab/lab.ts';
import { buildRing } from '../lab/ring.ts';
import { withSystem } from '../lab/systemd-host.ts';

export const example = readFileSync('docs/examples/mariadb-drbd.yaml', 'utf8');

/** Those of the example. */
export const MEMBERS = { paris: '192.168.11.100', lyon: '192.168.22.100', cloud: '192.168.99.100' };

/**
 * The example without the key `drbd` and without a holder, and with half its failover time. The stops take up to 45 s of the lease,
 * so the holder survives a stall of 9 s. The checks of the resources start many processes, so they are rare.
 */
export const withoutDrbd = example
  .replaceAll(/^ {4}(?:drbd|start-at):.*\n/gm, '')
  .replace(
    'failover: 120s',
    ['expire: 60', 'renewal-freq: 5', 'timeout: 1', 'retries: 3'].join('\n    '),
  )
  .replace('timeout: 25s', 'timeout: 10s')
  .replaceAll(
    /(operations: .*) }$/gm,
    '$1, monitor: { interval: 60s, timeout: 60s } }\n        meta: { validate-at-standby: false }',
  );

export const LOG_FOLDER = '/var/lib/mysql/log';

/** MariaDB's redo log, which every commit waits for, is on a second volume. */
const twoVolumes = withoutDrbd
  .replace(
    / {6}- name: shopdata\n(?: {8}.*\n)+/,
    (data) =>
      data +
      data
        .replace('shopdata', 'shoplog')
        .replace('drbd0', 'drbd1')
        .replace('/var/lib/mysql', LOG_FOLDER),
  )
  .replace('expire: 60', 'expire: 75');

/** The files of each member by its name, as an archive in base64. */
export type SavedRing = Readonly<Record<string, string>>;
export type SavedRings = Awaited<ReturnType<typeof saveRings>>;

export const inContainer =
  (layers: string): Boot =>
  (place) =>
    withSystem(() => Promise.resolve(layers), place.folder)(place);

export async function saveRings(layers: string) {
  return {
    bareTicket: await saveRing(layers, example.replace(/^ {4}start-at:[^]*/m, '')),
    withoutDrbd: await saveRing(layers, withoutDrbd),
    twoVolumes: await saveRing(layers, twoVolumes),
  };
}

async function saveRing(layers: string, file: string): Promise<SavedRing> {
  const hosts = Object.entries(MEMBERS).map(([name, address]) => ({ name, address }));
  const lab = await createLab({ hosts, boot: inContainer(layers) });
  const save = `set -o pipefail; systemctl stop booth@booth && cd / &&
    tar cz --warning=no-file-ignored etc/booth var/lib/geobooth etc/systemd/system/*.wants/booth@* | base64`;
  try {
    await buildRing(lab, { members: Object.keys(MEMBERS), file });
    const saved = lab.hosts.map(async ({ name, say }) => [name, await say(save)] as const);
    return Object.fromEntries(await Promise.all(saved));
  } finally {
    await lab.dispose();
  }
}

/** Makes the host a member of that ring, with further local settings, and starts its daemon. */
export const restoreMember = (host: Host, ring: SavedRing, settings = '') =>
  host.say(
    `base64 -d | tar xz -C / && echo '${settings}' >>/etc/booth/booth.local.conf && sync && systemctl start booth@booth`,
    ring[host.name],
  );
