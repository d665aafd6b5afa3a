// Prepares the ring of the demo: its files in one temporary folder, and two free ports.
import { mkdir, mkdtemp, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../support/free-port.ts';
import { runOrThrow } from '../support/run-command.ts';
import {
  programPath,
  ticket,
  timings,
  type DemoRing,
  type MemberKey,
  type PlannedMember,
} from './plan.ts';
import { siteCib } from './site-cib.ts';

/** Writes the configuration, the key and a cib.xml for each site; starts nothing. */
export async function prepareRing(): Promise<DemoRing> {
  // booth.conf holds paths of at most 64 bytes.
  const parent = tmpdir().length <= 32 ? tmpdir() : '/tmp';
  const folder = await mkdtemp(join(parent, 'geobooth-demo-'));
  const members = {
    'site-1': plan(folder, 'site-1', 'site 1', '127.0.1.1'),
    'site-2': plan(folder, 'site-2', 'site 2', '127.0.1.2'),
    arbitrator: plan(folder, 'arbitrator', 'arbitrator', '127.0.1.3'),
  };
  const addresses = Object.values(members).map(({ address }) => address);
  const port = await freePort(addresses);
  const pagePort = await freePort(addresses, [port]);
  const configuration = join(folder, 'booth.conf');
  const keyFile = join(folder, 'booth.key');
  const ring = { folder, configuration, keyFile, port, pagePort, members };
  await runOrThrow(programPath('booth-keygen'), [keyFile]);
  await writeFile(configuration, configurationText(ring));
  for (const member of Object.values(members)) {
    await mkdir(member.stateDirectory, { recursive: true, mode: 0o700 });
    await mkdir(member.runDirectory, { recursive: true });
    await writeFile(member.configuration, configurationText(ring));
    await writeFile(join(member.folder, 'booth.local.conf'), localText(member));
    if (member.role !== 'site') continue;
    const cib = siteCib({ site: member, pagePort });
    await writeFile(join(member.stateDirectory, 'cib.xml'), cib, { mode: 0o600 });
  }
  return ring;
}

function plan(ringFolder: string, key: MemberKey, title: string, address: string): PlannedMember {
  const folder = join(ringFolder, key);
  return {
    key,
    title,
    role: key === 'arbitrator' ? 'arbitrator' : 'site',
    address,
    folder,
    configuration: join(folder, 'booth.conf'),
    stateDirectory: join(folder, 'state'),
    runDirectory: join(folder, 'run'),
    logFile: join(folder, 'log'),
  };
}

const localText = ({ key, role, address, stateDirectory }: PlannedMember): string => `\
member-name = ${key}
self = ${address}
state-dir = ${stateDirectory}
cluster = ${role === 'site' ? 'embedded' : 'none'}
`;

const configurationText = ({ port, keyFile, members }: DemoRing): string => `\
# Two sites that can hold the ticket, and an arbitrator that only votes.
port = ${String(port)}
authfile = ${keyFile}
site = ${members['site-1'].address}
site = ${members['site-2'].address}
arbitrator = ${members.arbitrator.address}

ticket = ${ticket}
  expire = ${String(timings.expireSecs)}
  renewal-freq = ${String(timings.renewalSecs)}
  timeout = ${String(timings.timeoutMs)}ms
  retries = ${String(timings.retries)}
`;
