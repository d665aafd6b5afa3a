/** Hands the DRBD resource of this host back. It keeps its role, so a service on it keeps running. */
import { changeCopy } from '../../../../core/client/ask-copies.ts';
import { deleteResources } from '../../../../core/cluster/cib/edit/delete-resource.ts';
import { NO_FLOOR } from '../../../../core/ring/wire/floor.ts';
import { reasonOf } from '../../any-kind/reason.ts';
import { ringRecordOf } from '../decide/ring-record.ts';
import { HANDLER_NAME, namesHandler, withoutOwnLines } from '../decide/settings.ts';
import { readNote, storeProven, writeNote } from '../host/notes.ts';
import { fileOf, run, stateOf } from '../host/tools.ts';
import { changeCluster, ownResource, primitivesIn, readCluster } from './cluster.ts';
import {
  must,
  viewAt,
  waitFor,
  type HostStep,
  type HostWork,
  type OwnSite,
  type WorkFor,
} from './host-operation.ts';
import { readConfiguration, writeConfiguration } from './survey.ts';

/** No step is rolled back. Each can be repeated, so the same command finishes a release that has failed. */
export const release: WorkFor = async (site) => {
  const { ticket, view, context } = site;
  const own = ownResource(primitivesIn((await readCluster(site)).root), ticket);
  if (own === undefined) {
    const rest =
      'if you have deleted it by hand, remove the lines "added by geobooth" from /etc/drbd.d, and run: drbdadm adjust all';
    return {
      steps: [],
      results: [`this site has no DRBD resource for ticket "${ticket}"; ${rest}`],
    };
  }
  const { resource = '' } = own.parameters;
  const [{ path, text }, state] = [releasedFile(resource), stateOf(resource)];
  const steps: readonly HostStep[] = [
    {
      what: `stop promoting ${resource}, and at the holder record that the other site must not take over`,
      action: async () => {
        // From now on the keeper clears no mark, and the agent leaves DRBD alone.
        writeNote(resource, 'released', '');
        await keepOthersDown(site);
      },
    },
    {
      what: `remove the lines of geobooth from ${path}`,
      action: async () => {
        await writeConfiguration(path, text);
        if (state !== null) await run('drbdadm', 'adjust', resource);
      },
    },
    {
      what: `delete the resource ${own.outerId}, and leave ${resource} as it is`,
      action: async (signal) => {
        await storeProven(context.here().stateDir, resource, false);
        await changeCluster(site, (root) => deleteResources(root, [own.outerId]), signal);
        if (readNote(resource, 'setup') !== null)
          throw new Error(`the cluster has not stopped ${own.id}; is it unmanaged?`);
        if ((await keepOthersDown(site)) && view.floor !== undefined)
          must(await changeCopy(site, { kind: 'floor', value: NO_FLOOR }, null));
      },
    },
  ];
  const role =
    state === null ? 'is down' : state.isPrimary ? 'stays the primary' : 'stays a secondary';
  const failover = failoverAfter(site, resource);
  return {
    steps: [...steps, ...failover.steps],
    results: [
      `geobooth no longer manages ${resource} at this site, where it ${role}, and does not bring it up after a boot`,
      ...failover.results,
    ],
  };
};

/** Only the holder can record that a site must not take over, and DRBD 9 promotes a released disk as soon as it is mounted. */
function failoverAfter(site: OwnSite, resource: string): HostWork {
  const { ticket, view } = site;
  if (view.copies.isGranted) {
    const result = `the other site does not take over until you protect ${resource} again; if something else keeps its disk in sync from now on, run here: geo booth ticket copy ${ticket} other current`;
    return { steps: [], results: [result] };
  }
  const ring = ringRecordOf(view);
  const results = [
    `a service on ${resource} cannot fail over to this site until you protect it again`,
  ];
  if (ring?.self.isBehind === true) return { steps: [], results };
  const risk = `the service can start here without protection until you run "geo drbd protect ${ticket} ${resource}"`;
  if (ring?.otherHolder?.note?.serves !== true)
    return {
      steps: [],
      results: [`no holder records that this site must not take over, so ${risk}`],
    };
  const mark = 'the holder to record that this site must not take over';
  const isMarked = async (): Promise<boolean> =>
    ringRecordOf(await viewAt(site))?.self.isBehind === true;
  const action: HostStep['action'] = (signal) =>
    waitFor(site, 'the keeper of the holder', signal, isMarked).catch((thrown: unknown) => {
      throw new Error(`${resource} is released, but ${risk}: ${reasonOf(thrown)}`, {
        cause: thrown,
      });
    });
  return { steps: [{ what: `wait for ${mark}`, action }], results };
}

function releasedFile(resource: string): { readonly path: string; readonly text: string } {
  let path: string;
  try {
    path = fileOf(resource);
  } catch (thrown) {
    throw new Error(
      `${reasonOf(thrown)}; restore the definition of ${resource}, and change it after the release`,
      { cause: thrown },
    );
  }
  const text = withoutOwnLines(readConfiguration(path), resource);
  if (!namesHandler(text, resource)) return { path, text };
  throw new Error(
    `without geobooth, the handler ${HANDLER_NAME} would keep writes suspended; remove it and the option fencing from ${path}, and run the command again`,
  );
}

/** False: this site does not hold the ticket. */
async function keepOthersDown(site: OwnSite): Promise<boolean> {
  const { isGranted, sites } = (await viewAt(site)).copies;
  for (const { address } of sites.filter(({ isSelf }) => isGranted && !isSelf))
    must(await changeCopy(site, { kind: 'behind', site: address }, null));
  return isGranted;
}
