/** Reads bundles: containers that Pacemaker starts on several nodes, each with a resource in it. */
import { type XmlElement, attribute, childNamed, childrenNamed } from '../../xml/element.ts';
import type { Bundle, ContainerSettings, Primitive } from '../model.ts';
import { readOptions } from '../options.ts';
import { named, type Reading } from './reading.ts';
import { parseBoolean, parseInteger } from '../value.ts';

const engines = ['docker', 'podman', 'rkt'] as const;

/** More replicas are not needed to understand a cluster, and would only slow down the scheduler. */
const REPLICAS_MAX = 1000;

export interface BundleScene {
  readonly position: number;
  readonly readChild: (of: XmlElement) => Primitive | null;
}

/** Null when no cluster could run the bundle. */
export function readBundle(
  of: XmlElement,
  { position, readChild }: BundleScene,
  reading: Reading,
): Bundle | null {
  const id = attribute(of, 'id');
  const [engine] = childrenNamed(of, ...engines);
  const network = childNamed(of, 'network');
  const inside = childNamed(of, 'primitive');
  if (id === null || engine === undefined) return null;
  const child = inside === null ? null : readChild(inside);
  if (inside !== null && child === null) return null;
  const count = (name: string, byDefault: number): number =>
    Math.min(REPLICAS_MAX, Math.max(0, parseInteger(attribute(engine, name)) ?? byDefault));
  const promotedMax = count('promoted-max', count('masters', 0));
  const firstAddress = network === null ? null : attribute(network, 'ip-range-start');
  const hasPort = network !== null && attribute(network, 'control-port') !== null;
  const isUnreachable = child !== null && firstAddress === null && !hasPort;
  const isPortShared = firstAddress === null && hasPort;
  const isCrowded = isPortShared && count('replicas-per-host', 1) > 1;
  warnOfNetwork(of, { isUnreachable, isCrowded, firstAddress }, reading);
  if (isUnreachable) return null;
  return {
    id,
    position,
    engine: engine.name,
    replicas: Math.max(1, count('replicas', promotedMax)),
    replicasPerHost: isPortShared ? 1 : Math.max(1, count('replicas-per-host', 1)),
    promotedMax,
    firstAddress,
    container: readContainer(engine, network, childNamed(of, 'storage')),
    child,
    metaAttributes: readOptions(of, 'meta_attributes', reading),
  };
}

interface NetworkFacts {
  readonly isUnreachable: boolean;
  readonly isCrowded: boolean;
  readonly firstAddress: string | null;
}

function warnOfNetwork(
  of: XmlElement,
  { isUnreachable, isCrowded, firstAddress }: NetworkFacts,
  reading: Reading,
): void {
  const faults = [
    isUnreachable &&
      'needs ip-range-start or control-port in its network, or the cluster cannot reach its resource',
    isCrowded &&
      'runs one replica on a host, because they would share its control-port: set ip-range-start',
    !/^\d+(?:\.\d+){3}$/.test(firstAddress ?? '0.0.0.0') &&
      'needs a plain IPv4 address in ip-range-start',
  ];
  for (const fault of faults)
    if (fault !== false) reading.warn('cib-bad-value', `${named(of)} ${fault}`, of);
}

function readContainer(
  engine: XmlElement,
  network: XmlElement | null,
  storage: XmlElement | null,
): ContainerSettings {
  const ofNetwork = (name: string): string | null => network && attribute(network, name);
  const ports = network === null ? [] : childrenNamed(network, 'port-mapping');
  const mounts = storage === null ? [] : childrenNamed(storage, 'storage-mapping');
  return {
    image: attribute(engine, 'image') ?? '',
    network: attribute(engine, 'network'),
    runCommand: attribute(engine, 'run-command'),
    options: attribute(engine, 'options'),
    controlPort: ofNetwork('control-port') ?? '3121',
    hostInterface: ofNetwork('host-interface'),
    hostNetmask: ofNetwork('host-netmask') ?? '32',
    isNamingHosts: parseBoolean(ofNetwork('add-host') ?? '') ?? true,
    ports: ports.map((of) => {
      const outside = attribute(of, 'port') ?? attribute(of, 'range') ?? '';
      return { outside, inside: attribute(of, 'internal-port') ?? outside };
    }),
    mounts: mounts.map((of) => ({
      source: attribute(of, 'source-dir') ?? attribute(of, 'source-dir-root') ?? '',
      isRoot: attribute(of, 'source-dir') === null,
      target: attribute(of, 'target-dir') ?? '',
      options: attribute(of, 'options'),
    })),
  };
}
