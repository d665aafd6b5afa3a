/** Creates, finds and removes the group of booth's address and service, as `pcs booth create` makes it. */
import { configPath } from '../../../base/config-path.ts';
import { hasErrors, ok } from '../../../base/problem.ts';
import { type XmlElement, attribute, childrenNamed } from '../../xml/element.ts';
import { agentNameText, type AgentName } from '../agent-metadata.ts';
import { createResource, type AgentFacts } from './create-resource.ts';
import { withoutResources } from './delete-resource.ts';
import {
  type FoundResource,
  allResources,
  idOf,
  innerResources,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  warn,
  cleanId,
  idsOf,
  takeId,
} from './document.ts';
import { setMeta } from './meta.ts';

export const boothSiteAgent: AgentName = {
  standard: 'ocf',
  provider: 'pacemaker',
  type: 'booth-site',
};
export const boothAddressAgent: AgentName = {
  standard: 'ocf',
  provider: 'heartbeat',
  type: 'IPaddr2',
};

/** A booth instance: its name, and the configuration path that its resource has as a parameter. */
export interface BoothInstance {
  readonly name: string;
  readonly config: string;
}

export interface BoothAgents {
  /** Null when the agent is not installed. */
  readonly address: AgentFacts | null;
  readonly site: AgentFacts;
}

/**
 * Adds a group with booth's address and service. Without an agent for the address, the group holds only the service, and
 * a warning says so.
 */
export function createBooth(
  root: XmlElement,
  booth: BoothInstance & { readonly address: string },
  agents: BoothAgents,
  isForced: boolean,
): Edit {
  const findings = startFindings(isForced);
  const before = findBooth(root, booth.config);
  if (before.length > 0) {
    const names = before.map(({ element }) => `"${idOf(element)}"`).join(', ');
    const message = `booth "${booth.name}" already exists as cluster resource ${names}; nothing was changed`;
    refuse(findings, 'booth-already-in-cib', message);
    return conclude(findings, root);
  }
  const ids = idsOf(root);
  const idOfPart = (part: string): string => takeId(ids, cleanId(`booth-${booth.name}-${part}`));
  const [group, ip, service] = [idOfPart('group'), idOfPart('ip'), idOfPart('service')];
  const common = {
    operations: [],
    meta: new Map<string, string>(),
    place: { kind: 'group', group, beside: null } as const,
    isDisabled: false,
    onlyMonitor: false,
  };
  if (agents.address === null) {
    const create = `geo resource create ${ip} ${agentNameText(boothAddressAgent)} ip=${booth.address} --group ${group} --before ${service}`;
    warn(findings, 'edit-agent', unmanagedAddress(booth.address, create));
  }
  const withAddress =
    agents.address === null
      ? ok({ root, warnings: [] })
      : createResource(
          root,
          {
            ...common,
            id: ip,
            agent: agents.address,
            parameters: new Map([['ip', booth.address]]),
          },
          isForced,
        );
  const between = withAddress.ok ? withAddress.value.root : root;
  const withSite = createResource(
    between,
    {
      ...common,
      id: service,
      agent: agents.site,
      parameters: new Map([['config', booth.config]]),
    },
    isForced,
  );
  for (const edit of [withAddress, withSite]) {
    findings.list.push(...(edit.ok ? edit.value.warnings : edit.error));
  }
  const sticky = withSite.ok ? setMeta(withSite.value.root, group, STICKINESS) : withSite;
  return conclude(findings, sticky.ok ? sticky.value.root : root);
}

/** Without it, Pacemaker moves the daemon to another node to balance the load whenever a ticket starts resources. */
export const STICKINESS: ReadonlyMap<string, string> = new Map([['resource-stickiness', '100']]);

const unmanagedAddress = (address: string, create: string): string =>
  `the cluster does not manage the address ${address}, because agent ${agentNameText(boothAddressAgent)} is not installed here: configure the address on this host yourself, or install package resource-agents and run "${create}"`;

/** The `booth-site` resources with that configuration, in document order. */
export const findBooth = (root: XmlElement, config: string): readonly FoundResource[] =>
  allResources(root).filter(
    ({ element }) =>
      element.name === 'primitive' &&
      attribute(element, 'type') === boothSiteAgent.type &&
      configOf(element) === config,
  );

/** pcs writes the path, crmsh writes the name, and the agent's default is the ring "booth". */
function configOf(service: XmlElement): string {
  const written = parameterOf(service, 'config') ?? '';
  return configPath(written === '' ? undefined : written).replaceAll(/\/+/g, '/');
}

/**
 * The addresses that the cluster brings up together with the daemon. Agents for cloud addresses call the parameter `ip`
 * too. If the daemon is in no group with an address, all addresses of the cluster are returned.
 */
export function addressesNear(root: XmlElement, { around }: FoundResource): readonly string[] {
  const addressesOf = (resources: readonly XmlElement[]): readonly string[] =>
    resources.flatMap((one) => parameterOf(one, 'ip') ?? []);
  const inGroup = addressesOf(around.flatMap(innerResources));
  return inGroup.length > 0 ? inGroup : addressesOf(allResources(root).map((one) => one.element));
}

function parameterOf(primitive: XmlElement, name: string): string | null {
  const pairs = childrenNamed(primitive, 'instance_attributes').flatMap((block) =>
    childrenNamed(block, 'nvpair'),
  );
  const found = pairs.find((pair) => attribute(pair, 'name') === name);
  return found === undefined ? null : attribute(found, 'value');
}

/**
 * The service of that booth. Reports a missing service; more than one is an error too, unless the findings are forced.
 */
export function chooseBooth(
  root: XmlElement,
  { name, config }: BoothInstance,
  findings: Findings,
): readonly FoundResource[] {
  const found = findBooth(root, config);
  if (found.length === 0) {
    const message = `booth "${name}" does not exist in the CIB: no booth-site resource has config=${config}; "geo booth create ip ADDRESS" creates it`;
    refuse(findings, 'booth-not-exists-in-cib', message);
  } else if (found.length > 1) {
    const ids = found.map(({ element }) => `"${idOf(element)}"`).join(', ');
    const message = `booth "${name}" exists more than once in the CIB: ${ids}`;
    refuseUnlessForced(findings, 'booth-multiple-times-in-cib', message);
  }
  return found;
}

/** The service and its address; the address counts only when the group holds nothing but these two. */
const boothParts = (services: readonly FoundResource[]): readonly FoundResource[] =>
  services.flatMap((service) => {
    const group = service.around.at(-1);
    const inside = group?.name === 'group' ? innerResources(group) : [];
    const address = inside.find((one) => attribute(one, 'type') === boothAddressAgent.type);
    return address !== undefined && inside.length === 2
      ? [{ element: address, around: service.around }, service]
      : [service];
  });

/** The IP addresses that the cluster manages for this booth. */
export const boothAddresses = (root: XmlElement, { config }: BoothInstance): readonly string[] =>
  boothParts(findBooth(root, config)).flatMap(({ element }) => parameterOf(element, 'ip') ?? []);

/** Deletes the service and its address, with the constraints that refer to them. */
export function removeBooth(root: XmlElement, booth: BoothInstance, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  const services = chooseBooth(root, booth, findings);
  if (hasErrors(findings.list)) return conclude(findings, root);
  return conclude(findings, withoutResources(root, boothParts(services), findings));
}
