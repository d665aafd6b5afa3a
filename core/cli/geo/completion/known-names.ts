/** Finds the names of tickets, members, resources and so on of this host, for completion. */
import { dirname } from 'node:path';
import { rights } from '../../../api/caller-rights.ts';
import { clusterProperties } from '../../../cluster/cib/cluster-property.ts';
import { parseRole } from '../../../cluster/cib/role.ts';
import { valuesOf } from '../../../cluster/cib/schema/facts.ts';
import { allResources, idOf, sectionOf } from '../../../cluster/cib/edit/document.ts';
import type { RingConfig } from '../../../ring/config/model.ts';
import { configPath } from '../../../base/config-path.ts';
import { attribute, childElements, type XmlElement } from '../../../cluster/xml/element.ts';
import {
  fenceAgents,
  installedAgents,
  providers,
  usableStandards,
} from '../../../client/cluster/agent-catalog.ts';
import type { Here } from '../../../client/here/here.ts';
import type { Call, Program } from '../../terminal/command.ts';
import { optionsAt, withValues } from './known-options.ts';
import { readSource } from '../../../client/cluster/cib-source.ts';
import { ringsIn } from '../../../client/here/ring-tickets.ts';
import type { NamesOf } from './complete-line.ts';

interface Sources {
  readonly program: Program;
  /** null: booth.conf cannot be read. */
  readonly config: RingConfig | null;
  readonly cib: XmlElement | null;
}

/** Reads the configuration and the CIB that the typed options name; a file that cannot be read provides no names. */
export async function knownNames(call: Pick<Call, 'program' | 'flags' | 'here'>): Promise<NamesOf> {
  const { program } = call;
  const sources = { program, config: (await call.here.file()).config, cib: await cibOf(call) };
  return (kind, command, written) => {
    if (['file', 'folder', 'device'].includes(kind)) return null;
    if (kind === 'option') return optionsAt({ command, written, cib: sources.cib });
    return namesByKind[kind]?.(sources, command) ?? [];
  };
}

async function cibOf({ flags, here }: Pick<Call, 'flags' | 'here'>): Promise<XmlElement | null> {
  const file = flags.get('-f');
  const source = file === undefined ? await ownSource(here) : readSource(file, true);
  return source?.ok === true ? source.value.root : null;
}

async function ownSource({ cluster }: Here): Promise<ReturnType<typeof readSource> | null> {
  if (!cluster.ok) return null;
  if (cluster.value.kind === 'embedded') return readSource(cluster.value.cibPath, false);
  const { openPacemaker } = await import('../../../client/cluster/pacemaker-cib.ts');
  return openPacemaker();
}

type Names = (sources: Sources, command: string) => readonly string[];

const always =
  (...names: readonly string[]): Names =>
  () =>
    names;

const membersIn = ({ config }: Sources, role?: 'site'): readonly string[] =>
  (config?.members ?? [])
    .filter((member) => role === undefined || member.role === role)
    .map(({ address }) => address.text);

const idsIn =
  (section: string): Names =>
  ({ cib }) =>
    cib === null ? [] : childElements(sectionOf(cib, section)).map(idOf);

const resourcesOf =
  (...kinds: readonly string[]): Names =>
  ({ cib }) =>
    (cib === null ? [] : allResources(cib))
      .map(({ element }) => element)
      .filter(({ name }) => kinds.length === 0 || kinds.includes(name))
      .map(idOf);

const fenceDevices: Names = ({ cib }) =>
  (cib === null ? [] : allResources(cib))
    .map(({ element }) => element)
    .filter((one) => attribute(one, 'class') === 'stonith')
    .map(idOf);

/** Nodes of the cluster; for commands about the ring, its members. */
const nodes: Names = (sources, command) => {
  if (/^(?:booth|host|status|doctor)\b/.test(command)) return membersIn(sources);
  const { cib } = sources;
  if (cib === null) return [];
  return childElements(sectionOf(cib, 'nodes')).map((node) => attribute(node, 'uname') ?? '');
};

const formatsOf = ({ program }: Sources, name: string): readonly string[] =>
  program.commands.find((command) => command.name.split('|').includes(name))?.formats ?? [
    'text',
    'json',
  ];

/** By the placeholders in `takes`. */
const namesByKind: Readonly<Record<string, Names>> = {
  ticket: ({ config }) => (config?.tickets ?? []).map(({ name }) => name),
  site: (sources, command) => [
    ...membersIn(sources, 'site'),
    ...(command === 'booth site drain' ? [] : ['other']),
  ],
  address: (sources) => membersIn(sources),
  node: nodes,
  target: nodes,
  resource: resourcesOf(),
  'fence device': fenceDevices,
  group: resourcesOf('group'),
  'constraint id': idsIn('constraints'),
  tag: idsIn('tags'),
  property: (_, command) =>
    command === 'property set' || command === 'property update'
      ? [...clusterProperties].flatMap(([name, { type, values }]) =>
          withValues(name, type === 'boolean' ? ['true', 'false'] : values),
        )
      : [...clusterProperties.keys()],
  agent: () => installedAgents(),
  type: () => fenceAgents(),
  standard: () => usableStandards(),
  provider: () => providers(),
  role: () => [...new Set(valuesOf('op', 'role').flatMap((word) => parseRole(word) ?? []))],
  score: always('INFINITY', '-INFINITY'),
  policy: () => valuesOf('rsc_ticket', 'loss-policy'),
  when: () => valuesOf('rsc_location', 'resource-discovery'),
  action: () => valuesOf('rsc_order', 'first-action'),
  operation: always('monitor', 'start', 'stop', 'promote', 'demote', 'notify'),
  format: formatsOf,
  right: always(...rights),
  shell: always('bash', 'zsh', 'fish'),
  instance: () => ringsIn(dirname(configPath())),
};
