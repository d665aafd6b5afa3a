/** Reads what this host has, and checks what the file wants of it. It changes nothing. */
import type { WantedSite } from '../../../../apply/model.ts';
import type { TaskOutcome, HostSurvey } from '../../../../apply/tasks.ts';
import { fileText } from '../../../../base/file-text.ts';
import { type Problem, ok } from '../../../../base/problem.ts';
import { clusterOf } from '../../../../client/here/member-and-key.ts';
import type { OwnRing } from '../../../../client/here/own-ring.ts';
import { isWitness } from '../../../../ring/config/witness-address.ts';
import type { Call } from '../../../terminal/command.ts';
import { ownSettings } from '../../../../operations/witness/send-settings.ts';
import { otherNodes } from '../../../../client/cluster/cluster-nodes.ts';
import { ownNodeName } from '../../../../client/cluster/own-node.ts';
import { surveyHarm } from '../../../../operations/apply/survey-harm.ts';
import { surveyCluster } from './host-cluster.ts';
import { surveyServers } from '../../../../operations/database/survey-servers.ts';
import { unusableProgram, surveySettings } from './host-settings.ts';

/** `hasDaemon`: false on the other nodes of a Pacemaker site. */
export async function surveyHost(
  call: Call,
  wanted: WantedSite,
  hasDaemon: boolean,
): Promise<TaskOutcome> {
  const { here } = call;
  const ring = await here.ring();
  // A new ring has no file yet, and that of a passive node is about to be replaced.
  if (!ring.ok && here.bytes.ok && hasDaemon) return { problems: ring.error };
  const config = ring.ok ? ring.value.config : null;
  const isSite = !ring.ok || !isArbitrator(ring.value);
  const problems: Problem[] = [];
  const tickets = [
    ...new Set([...wanted.tickets, ...(config?.tickets ?? []).map(({ name }) => name)]),
  ];
  const survey: HostSurvey = {
    config: here.bytes.ok ? fileText(here.bytes.value) : '',
    memberName: here.local.memberName ?? null,
    witness: ownSettings(call.here, config?.members.find(isWitness)?.address.text ?? ''),
    ...(isSite ? await surveySite(call, { wanted, tickets, hasDaemon }, problems) : onlyVoting),
  };
  return { survey, problems };
}

const isArbitrator = ({ self }: OwnRing): boolean => self.ok && self.value.role === 'arbitrator';

type SiteSurvey = Omit<HostSurvey, 'config' | 'memberName' | 'witness'>;

const onlyVoting: SiteSurvey = {
  node: null,
  otherNodes: [],
  settings: {},
  ownSettings: [],
  settingChanges: {},
  activation: 'none',
  servers: [],
  cluster: null,
};

interface Asked {
  readonly wanted: WantedSite;
  readonly tickets: readonly string[];
  readonly hasDaemon: boolean;
}

async function surveySite(
  call: Call,
  { wanted, tickets, hasDaemon }: Asked,
  problems: Problem[],
): Promise<SiteSurvey> {
  const { here } = call;
  const nodes = hasDaemon ? await otherNodes(here) : ok([]);
  const needsCluster =
    here.local.cluster !== 'none' || wanted.resources.length + wanted.databases.length > 0;
  problems.push(
    ...(await surveyHarm(here, wanted)),
    ...[...new Set(wanted.handlers)].flatMap((path) =>
      unusableProgram('before-acquire-handler', path),
    ),
  );
  return {
    node: clusterOf(here.local, here.stateDir) === 'pacemaker' ? ownNodeName() : null,
    otherNodes: nodes.ok ? [...nodes.value] : [],
    ...(await surveySettings(call, wanted, hasDaemon, problems)),
    servers: await surveyServers(call.here, wanted, tickets, problems),
    cluster: hasDaemon && needsCluster ? await surveyCluster(call, wanted, problems) : null,
  };
}
