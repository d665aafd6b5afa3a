/** Finds the HTTPS port of a ring on this host. If another ring has the default port, this one takes a free port and keeps it. */
import { createServer } from 'node:net';
import { writeFileAtomic } from '../../host/atomic-file.ts';
import { readBounded } from '../../host/owned-files.ts';
import { errnoCode } from '../../host/errno.ts';
import { localAddresses } from '../../host/local-address.ts';
import { API_PORT } from '../../ring/config/local-config.ts';
import type { ApiPlace } from '../../ring/config/model.ts';
import { statePath } from '../../host/state-files.ts';

const portIn = (stateDir: string): string => statePath(stateDir, 'api-port');

/** The port of `api-listen` if that is not the default, else the one that the daemon has taken. */
export function apiPortOf(setting: ApiPlace | null | undefined, stateDir: string): number {
  const { port = API_PORT } = setting ?? {};
  const read = port === API_PORT ? readBounded(portIn(stateDir), { bytesMax: 16 }) : null;
  const kept = read?.ok === true ? Number(Buffer.from(read.value).toString()) : NaN;
  return Number.isInteger(kept) && kept > 0 && kept <= PORT_MAX ? kept : port;
}

export const keepApiPort = (stateDir: string, port: number): Promise<void> =>
  writeFileAtomic(portIn(stateDir), `${String(port)}\n`, 0o600);

export interface PortSearch {
  readonly setting: ApiPlace | null | undefined;
  readonly stateDir: string;
  /** Where the daemon will listen. */
  readonly address: string;
  readonly ring: { readonly name: string; readonly port: number };
}

const PORT_MAX = 65_535;
/** The default port of a ring is 9929, and that of HTTPS 19929. */
const ABOVE_RING_PORT = 10_000;
const TRIES = 100;
const ANSWER_MS = 5000;

/** Another program on the default port is no reason to leave it: it may end soon, and clients expect the port. */
export async function freeApiPort(search: PortSearch): Promise<number> {
  const { setting, stateDir, address, ring } = search;
  const usual = apiPortOf(setting, stateDir);
  if (usual !== API_PORT || !(await isInUse(address, usual))) return usual;
  if (!(await isOfOtherRing(address, ring.name))) return usual;
  const first =
    ring.port + ABOVE_RING_PORT + TRIES > PORT_MAX ? usual : ring.port + ABOVE_RING_PORT;
  for (let port = first; port < first + TRIES; port += 1)
    if (!(await isInUse(address, port))) return port;
  return usual;
}

function isInUse(host: string, port: number): Promise<boolean> {
  const server = createServer((socket) => socket.destroy());
  return new Promise((resolve) => {
    server.once('error', (thrown) => resolve(errnoCode(thrown) === 'EADDRINUSE'));
    server.listen({ host, port, exclusive: true }, () => server.close(() => resolve(false)));
  });
}

/** Both a daemon and `geo host serve` answer `/livez`. */
async function isOfOtherRing(address: string, name: string): Promise<boolean> {
  const { askUnverified } = await import('../ask-unverified.ts');
  const isAny = address === '0.0.0.0' || address === '::';
  const asked = isAny ? localAddresses().map((one) => one.address.text) : [address];
  const answers = await Promise.all(
    asked.map((one) => askUnverified({ address: one, port: API_PORT }, '/livez', ANSWER_MS)),
  );
  return answers.some(({ ring, code }) => (ring ?? name) !== name || code === 'ring-not-running');
}
