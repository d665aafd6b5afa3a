// The lines that pages tell people to type: to install geobooth, to set up a ring, and to remove a ticket.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { hostNames, type HostName } from './hosts.ts';

export interface TypedLine<Name extends string = HostName> {
  readonly host: Name;
  readonly command: string;
}

const root = join(import.meta.dirname, '..', '..', '..');

function sectionOf(page: string, title: string): string {
  const [, rest] = readFileSync(join(root, page), 'utf8').split(`\n## ${title}\n`);
  if (rest === undefined) throw new Error(`${page} has no section "${title}"`);
  return rest.split('\n## ')[0] ?? '';
}

/** The indented commands of a text. Output is in fenced blocks, and a backslash joins two lines. */
const blockIn = (text: string): readonly string[] => {
  const typed = text.replaceAll(/^```[^]*?^```$/gm, '').replaceAll(/ *\\\n */g, ' ');
  return [...typed.matchAll(/^ {4}(.*)$/gm)].map(([, line = '']) => line);
};

/** What is typed before site 1 is lost, while it is lost, and after it has returned. */
export const [ring = [], duringFailover = [], wayBack = [], laterChange = []] = [
  'Set up the ring',
  'Watch a failover',
  'Move the service back',
  'Change the ring',
].map((title) => linesOf(sectionOf('docs/getting-started.md', title), hostNames));

/** The first YAML that a page shows. */
export const yamlOf = (page: string): string =>
  /^```yaml\n([^]*?)^```$/m.exec(readFileSync(join(root, page), 'utf8'))?.[1] ?? '';

export const ringByCommands = linesOf(
  sectionOf('docs/setting-up.md', 'Set up the ring'),
  hostNames,
);

export const runbook = (title: string) => linesOf(sectionOf('docs/runbooks.md', title), hostNames);

export const retirement = linesOf(sectionOf('docs/runbooks.md', 'Retire a host'), [
  ...hostNames,
  'cluster3-node1' as const,
]);

export const openPorts = linesOf(sectionOf('docs/firewall.md', 'Open the ports'), hostNames);

/** The booth.conf that the manual explains, without its comments. */
export const shownConfiguration = (
  /^```ini\n([^]*?)^```$/m.exec(sectionOf('docs/setting-up.md', 'The configuration file'))?.[1] ??
  ''
).replaceAll(/^ *(?:#.*)?\n/gm, '');

/** What is typed on all hosts, in a clone of the sources. */
export const installation = blockIn(sectionOf('docs/installing.md', 'npm')).join('\n');

export const laterTicket = linesOf(sectionOf('docs/setting-up.md', 'Adding tickets'), hostNames);

/** What is typed to set up two sites, when the holder is lost, and when it returns. */
export const twoSites = [
  'Set up two sites',
  'When the holder is lost',
  'When the lost site returns',
].map((title) => linesOf(sectionOf('docs/two-sites.md', title), hostNames));

export const postgresRing = linesOf(sectionOf('docs/postgresql.md', 'Create the ring'), hostNames);

export const postgresPage = ['Create the ring', 'Set it up', 'Rehearse a failover'].flatMap(
  (title) => linesOf(sectionOf('docs/postgresql.md', title), hostNames),
);

export const patroniPage = linesOf(
  sectionOf('docs/patroni.md', 'Take over the cluster'),
  hostNames,
);

/** The sections of the pages on the daily work with PostgreSQL, by their titles. */
export const operationsSections = new Map(
  ['docs/postgresql-operations.md', 'docs/postgresql-backups.md'].flatMap((page) =>
    [...readFileSync(join(root, page), 'utf8').matchAll(/^## (.*)/gm)].map(
      ([, title = '']) =>
        [title, linesOf(sectionOf(page, title), [...hostNames, 'client' as const])] as const,
    ),
  ),
);

export const hostsSection = (title: string) =>
  linesOf(sectionOf('docs/postgresql-hosts.md', title), hostNames);

export const locationsSection = (title: string) =>
  linesOf(sectionOf('docs/locations.md', title), ['paris-1'] as const);

export const tlsSection = (title: string) =>
  linesOf(sectionOf('docs/postgresql-tls.md', title), hostNames);

export const securingOldDatabase = linesOf(
  sectionOf('docs/upgrading.md', 'Secure a database of an earlier release'),
  hostNames,
);

export const tuning = linesOf(sectionOf('docs/timing.md', 'Choose the failover time'), hostNames);

export const pooling = ['On the host of a site', 'On any other host'].flatMap((title) =>
  linesOf(sectionOf('docs/pgbouncer.md', title), hostNames),
);

/** A section of the page on DRBD, up to the next heading of any level. */
export const drbdPage = (title: string) =>
  linesOf(
    readFileSync(join(root, 'docs/drbd.md'), 'utf8').split(`## ${title}\n`)[1]?.split('\n##')[0] ??
      '',
    ['paris', 'lyon'] as const,
  );

export const drbdResource =
  /^```text\n([^]*?)^```$/m.exec(sectionOf('docs/drbd.md', 'Prepare the disks'))?.[1] ?? '';

export const lastSitePage = runbook('Only one site is left');

export const witnessPage = linesOf(sectionOf('docs/witness.md', 'Add a witness'), hostNames);

export const clientsPage = ['Checks for load balancers', 'libpq with several hosts', 'DNS'].map(
  (title) => linesOf(sectionOf('docs/clients.md', title), [...hostNames, 'client' as const]),
);

export const removal = linesOf(sectionOf('docs/tickets.md', 'Removing a ticket'), hostNames);

/** What is typed to be paged, section by section, and the files that the page shows. */
export const monitoring = ['Metrics', 'Alerts', 'Without a token'].map((title) =>
  linesOf(sectionOf('docs/monitoring.md', title), [...hostNames, 'monitor']),
);
export const [prometheusYml = '', alertmanagerYml = ''] = [
  ...readFileSync(join(root, 'docs/monitoring.md'), 'utf8').matchAll(/^```yaml\n([^]*?)^```$/gm),
].map(([, text = '']) => text);

/** `# HOST, HOST` names the hosts on which the next lines are typed. */
function linesOf<Name extends string>(
  text: string,
  known: readonly Name[],
): readonly TypedLine<Name>[] {
  let hosts: readonly Name[] = [];
  return blockIn(text).flatMap((line) => {
    const names = /^# (.*)$/.exec(line)?.[1]?.split(', ') ?? [];
    if (names.length > 0) hosts = known.filter((name) => names.includes(name));
    if (hosts.length < names.length) throw new Error(`"${line}" names no hosts of Getting started`);
    return names.length > 0 ? [] : hosts.map((host) => ({ host, command: line }));
  });
}

/** A unit as it is installed. */
export const unitFile = (name: 'booth@.service' | 'geobooth-host.service'): string =>
  readFileSync(join(root, 'core/packaging/units', name), 'utf8');
