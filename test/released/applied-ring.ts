/** A ring that the `geo apply` of a release has made: how it is stored, and what the commands of the ring file answer on it. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readiness } from '../../core/ring/view/explanation.ts';
import { chapterAddresses, makeHosts } from '../interop/chapter/hosts.ts';
import type { Lab } from '../lab/lab.ts';
import { installUnits } from '../lab/ring.ts';
import { untilReported } from '../lab/until.ts';
import { factsOf } from './facts.ts';
import { filesIn, readFiles, subfolder, write, writeFiles, type Files } from './host-files.ts';
import { ofOtherBoot } from './journal-clock.ts';
import type { Entry } from './transcript.ts';

const hostOf = {
  paris: 'cluster1-node1',
  lyon: 'cluster2-node1',
  cloud: 'arbitrator-node',
  nice: 'nice',
} as const;
type Host = (typeof hostOf)[keyof typeof hostOf];
const { paris, lyon, cloud } = hostOf;
const members = [paris, lyon, cloud] as const;

const holders = { web: 'paris', store: 'lyon' } as const;

const PRELUDE = 'cd /etc/booth; edit() { sed "$1" ring.yaml >edited.yaml; }';

async function say(hosts: Lab<Host>, host: Host, line: string, exit = 0): Promise<string> {
  const { code, stdout, stderr } = await hosts.run(host, `${PRELUDE}; ${line}`);
  if (code !== exit) throw new Error(`${host}: ${line}: exit ${code}\n${stdout}${stderr}`);
  return stdout;
}

/** Runs `use` on hosts that have the units, and `files` in /etc/booth. */
async function withHosts<T>(files: Files, use: (hosts: Lab<Host>) => Promise<T>): Promise<T> {
  const names = Object.values(hostOf);
  const hosts = await makeHosts({ ...chapterAddresses, nice: '192.168.44.100' }, names);
  try {
    installUnits(hosts, names);
    for (const host of names) writeFiles(join(hosts.folderOf(host), 'etc-booth'), files);
    return await use(hosts);
  } finally {
    await hosts.dispose();
  }
}

/** Applies `files/ring.yaml` in `folder` with the programs in `GEOBOOTH_DIST`, cuts the power, and stores what the members have left. */
export const storeAppliedRing = (folder: string): Promise<void> =>
  withHosts(readFiles(join(folder, 'files')), async (hosts) => {
    const { invitations } = JSON.parse(await say(hosts, paris, 'geo apply ring.yaml --json', 4));
    for (const [index, host] of [lyon, cloud].entries())
      await say(hosts, host, `geo booth join ${invitations[index].invitation}`);
    await say(hosts, paris, 'geo apply ring.yaml');
    for (const [name, option] of Object.entries({ 'exported.yaml': '', 'exported.json': '--json' }))
      writeFileSync(join(folder, 'files', name), await say(hosts, paris, `geo export ${option}`));
    // Otherwise each replay would wait for the leases to expire, and either site could win.
    for (const ticket of Object.keys(holders))
      await say(hosts, paris, `geo booth ticket revoke ${ticket} -w`);
    await Promise.all(members.map((host) => hosts.cutPower(host)));
    for (const host of members) {
      rmSync(join(folder, host), { recursive: true, force: true });
      for (const name of filesIn(hosts.folderOf(host)))
        if (/^(?:etc-booth\/booth\.|var-lib-geobooth\/)/.test(name) && !/\.(?:log|raw)$/.test(name))
          write(join(folder, host, name), readFileSync(join(hosts.folderOf(host), name), 'latin1'));
    }
  });

/** As `geo status TICKET --check`, which costs a process for each try. */
const isServed = ({ tickets }: Readiness, name: string): boolean =>
  tickets.some(
    ({ ticket, level, verdict }) =>
      ticket === name &&
      level === 'protected' &&
      verdict?.text.startsWith('up at') === true &&
      !['warning', 'error'].includes(verdict.weight),
  );

/** Boots the stored ring, and runs lines such as those of `ring-file-lines.txt`. */
export const runOnAppliedRing = (stored: Files, lines: readonly string[]): Promise<Entry[]> =>
  withHosts(subfolder(stored, 'files'), async (hosts) => {
    for (const host of members) {
      for (const [name, text] of subfolder(stored, host)) {
        write(
          join(hosts.folderOf(host), name),
          name.endsWith('/journal') ? ofOtherBoot(text) : text,
        );
      }
      await say(hosts, host, 'systemctl enable booth@booth');
      hosts.startUnits(host);
    }
    for (const host of members) await untilReported(hosts, host, () => true);
    for (const [ticket, site] of Object.entries(holders))
      await say(hosts, paris, `geo booth ticket grant ${ticket} ${site} -w`);
    for (const ticket of Object.keys(holders))
      await untilReported(hosts, paris, (readiness) => isServed(readiness, ticket));
    const entries: Entry[] = [];
    for (const text of lines) {
      const line = text.split(' ');
      const host = hostOf[line[0] as keyof typeof hostOf];
      const { code, stdout, stderr } = await hosts.run(
        host,
        `${PRELUDE}; ${line.slice(1).join(' ')}`,
      );
      const facts = factsOf({ exit: code ?? -1, out: stdout, err: stderr });
      const more = facts.document === null ? [] : planFacts(JSON.parse(stdout));
      entries.push({ ...facts, line, told: [...new Set([...facts.told, ...more])] });
    }
    return entries;
  });

interface Plan {
  readonly isChanged?: boolean;
  readonly changes?: readonly Readonly<Record<'place' | 'kind' | 'name', string>>[];
  readonly interruptions?: readonly { readonly place: string }[];
  readonly findings?: readonly { readonly code: string }[];
}

/** What scripts read from the answers of `geo apply` and `geo diff`, beyond the facts of every command. */
const planFacts = ({ isChanged, changes, interruptions = [], findings = [] }: Plan): string[] => [
  ...(isChanged === undefined ? [] : [isChanged ? 'changed' : 'unchanged']),
  ...(changes?.length === 0 ? ['no changes'] : []),
  ...(changes ?? []).map(({ place, kind, name }) => `${kind} ${name} at ${place}`),
  ...interruptions.map(({ place }) => `interrupts ${place}`),
  ...findings.filter(({ code }) => code === 'apply-unlisted').map(({ code }) => code),
];
