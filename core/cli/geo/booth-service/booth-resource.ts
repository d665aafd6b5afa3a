/** Runs the booth service of a site in its cluster: `geo booth create ip`, `geo booth remove`. */
import { dirname, resolve } from 'node:path';
import { isSameAddress, parseAddress } from '../../../base/address.ts';
import { problem, warning, type Problem, ok } from '../../../base/problem.ts';
import {
  boothAddressAgent,
  boothAddresses,
  boothSiteAgent,
  createBooth,
  removeBooth,
  type BoothInstance,
} from '../../../cluster/cib/edit/booth-resources.ts';
import type { AgentFacts } from '../../../cluster/cib/edit/create-resource.ts';
import { configNameOf } from '../../../ring/config/config-name.ts';
import { allLocalAddresses } from '../../../host/local-address.ts';
import { askCib } from '../../../client/here/cib-requests.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { readConfigBytes, readConfigFile } from '../../../client/here/config-file.ts';
import { agentFacts, isInstalled } from '../../../client/cluster/agent-catalog.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { type BoothPlace, boothPlace } from '../../terminal/booth-place.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { type Change } from '../../../client/cluster/edit-cib.ts';
import { runJob } from './control-service.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { tell, type Terminal, tellErrors, withoutChanges } from '../../terminal/terminal.ts';

/** `create ip ADDRESS`: creates a group of address and service, or only the service without an agent for the address. */
export async function boothCreate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [address, surplus] = call.words;
  if (address === undefined || surplus !== undefined) {
    return misusedBecause(call, terminal, 'expected one address');
  }
  const place = boothPlace(call);
  if (!place.ok) return tellErrors(terminal, [place.error]);
  const readable = place.value.isDetached
    ? readConfigBytes(place.value.configPath)
    : call.here.bytes;
  if (!readable.ok) return tellErrors(terminal, [readable.error]);
  const isOnlyFile = (['-f', '--dry-run', '--state-dir'] as const).some((flag) =>
    call.flags.has(flag),
  );
  const absent = isOnlyFile ? null : await absentAddress(call, address);
  if (absent !== null) return tellErrors(terminal, [absent]);
  tellErrors(terminal, checkAddress(address, await membersIn(call, place.value), place.value));
  const booth = { ...instanceOf(place.value), address };
  const agents = { address: addressFacts(), site: siteFacts() };
  const isForced = call.flags.has('--force');
  const change: Change = (root) => createBooth(root, booth, agents, isForced);
  const exit = await changeCib(call, terminal, change);
  if (exit !== exitCode.success || isOnlyFile) return exit;
  const started = await startCluster(call, terminal);
  // A daemon that runs needs the address: to take it away would cut the member off.
  if (started === exitCode.success || (await isClusterRunning(call))) return started;
  const undone = await changeCib(call, withoutChanges(terminal), (root) =>
    removeBooth(root, booth, isForced),
  );
  if (undone === exitCode.success) {
    terminal.account?.changes.splice(0);
    tell(terminal, 'info', 'the resources were removed again: the cluster is as it was before');
  }
  return started;
}

/**
 * The daemon of an embedded site runs the cluster, and cannot start without the address of its member: no resource can
 * bring that address up first. null: the address is there, or a cluster runs already.
 */
async function absentAddress({ here }: Call, text: string): Promise<Problem | null> {
  const isEmbedded = here.cluster.ok && here.cluster.value.kind === 'embedded';
  const address = parseAddress(text);
  if (!isEmbedded || address === null || (await isClusterRunning({ here }))) return null;
  if (allLocalAddresses().some((own) => isSameAddress(own.address, address))) return null;
  const message = `${text} is not up on this host, and the daemon, which runs the cluster of this site, needs it to start; nothing was created. Add the address to the network configuration of this host, or for now: ip address add ${text}/PREFIX dev DEVICE`;
  return problem('self-not-found', message);
}

/** The daemon of this embedded site answers for its cluster, whatever its lock file is called. */
async function isClusterRunning({ here }: Pick<Call, 'here'>): Promise<boolean> {
  const answer = await askCib(here.stateDir, { kind: 'pending' });
  return answer.ok && answer.value !== null;
}

/** Warns of an address that no site has; behind address translation it may be right. */
function checkAddress(
  address: string,
  members: readonly RingMember[],
  place: BoothPlace,
): readonly Problem[] {
  const sites = members.filter(({ role }) => role === 'site');
  const known = sites.map((site) => site.address.text);
  if (known.length === 0 || known.includes(parseAddress(address)?.text ?? address)) return [];
  const message = `"${address}" is not a site in ${place.configPath}; its sites are ${known.join(', ')}`;
  return [warning('member-unknown', message)];
}

/** Starts the daemon of an embedded site, which has to run for the new resources to start. */
async function startCluster(call: Call, terminal: Terminal): Promise<ExitCode> {
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  if (source.value.isPacemaker === true) return exitCode.success;
  const answer = await askCib(dirname(source.value.path), { kind: 'pending' });
  if (!answer.ok) return tellErrors(terminal, [answer.error]);
  if (answer.value !== null) return exitCode.success;
  return runJob('start', call, terminal);
}

/** Removes the service and its address from the cluster, which then stops them. */
export async function boothRemove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const isFile = call.flags.has('-f');
  if (isFile && call.flags.has('--no-stop')) {
    return misusedBecause(call, terminal, '-f and --no-stop exclude each other');
  }
  const place = boothPlace(call);
  if (!place.ok) return tellErrors(terminal, [place.error]);
  const booth = instanceOf(place.value);
  const isForced = call.flags.has('--force');
  const members = isFile ? [] : await addressesOfMembers(call, place.value);
  const change: Change = (root) => {
    const edit = removeBooth(root, booth, isForced);
    if (!edit.ok) return edit;
    const own = boothAddresses(root, booth).filter((address) => members.includes(address));
    return ok({ ...edit.value, warnings: [...edit.value.warnings, ...own.map(addressRemoved)] });
  };
  const exit = await changeCib(call, terminal, change);
  if (isFile && exit === exitCode.success) {
    const message = 'only the file was changed; no running resource was stopped';
    tellErrors(terminal, [warning('booth-not-stopped', message)]);
  }
  return exit;
}

/** Addresses of all members; none under Pacemaker, where the daemon stops with its resource and needs no address. */
async function addressesOfMembers(call: Call, place: BoothPlace): Promise<readonly string[]> {
  const source = await openSource(call);
  if (!source.ok || source.value.isPacemaker === true) return [];
  return (await membersIn(call, place)).map(({ address }) => address.text);
}

async function membersIn({ here }: Call, place: BoothPlace): Promise<readonly RingMember[]> {
  const { config } = await (place.isDetached ? readConfigFile(place.configPath) : here.file());
  return config?.members ?? [];
}

/** Warns before a change that stops the resource with the address of this site: an embedded site is cut off then. */
export async function warnOfOwnAddress(call: Call, terminal: Terminal): Promise<void> {
  const place = boothPlace(call);
  const source = await openSource(call);
  if (!place.ok || !source.ok) return;
  const members = await addressesOfMembers(call, place.value);
  const own = boothAddresses(source.value.root, instanceOf(place.value));
  tellErrors(
    terminal,
    own
      .filter((address) => members.includes(address))
      .map((address) =>
        warning(
          'booth-address-leaves',
          `${address}, the address of this site in the ring, is removed from this host with its resource: the other members cannot reach this site until it is back`,
        ),
      ),
  );
}

const addressRemoved = (address: string): Problem =>
  warning(
    'booth-address-leaves',
    `${address}, the address of this site in the ring, is removed from this host with the resource; the other members cannot reach this site until you add the address again: ip address add ${address}/PREFIX dev DEVICE`,
  );

/** Name and configuration of the ring, as the booth resources in the CIB have them. */
export const instanceOf = ({ configPath }: Pick<BoothPlace, 'configPath'>): BoothInstance => ({
  name: configNameOf(configPath),
  config: resolve(configPath),
});

const addressFacts = (): AgentFacts | null =>
  isInstalled(boothAddressAgent) ? agentFacts(boothAddressAgent) : null;

/** Uses the meta-data of geobooth's own agent if Pacemaker's is not installed, as it then takes its place. */
function siteFacts(): AgentFacts {
  const installed = agentFacts(boothSiteAgent);
  if (installed.metadata !== null) return installed;
  return { ...agentFacts({ ...boothSiteAgent, provider: 'geobooth' }), name: boothSiteAgent };
}
