/** Hands the DRBD resource of this host back. It keeps its role, so a service on it keeps running. */
import { changeCopy } from '../../../../core/client/ask-copies.ts';
import { deleteResources } from '../../../../core/cluster/cib/edit/delete-resource.ts';
import { NO_FLOOR } from '../../../../core/ring/wire/floor.ts';
import { HANDLER_NAME, namesHandler, withoutOwnLines } from '../decide/settings.ts';
import { readNote, storeProven, writeNote } from '../host/notes.ts';
import { fileOf, run, stateOf } from '../host/tools.ts';
import { changeCluster, ownResource, primitivesIn, readCluster } from './cluster.ts';
import { must, type HostStep, type OwnSite, type WorkFor } from './host-operation.ts';
import { readConfiguration, writeConfiguration } from './survey.ts';

/** No step is rolled back. Each can be repeated, so the same command finishes a release that has failed. */
export const release: WorkFor = async (site) => {
  const { ticket, view, context } = site;
  const own = ownResource(primitivesIn((await readCluster(site)).root), ticket);
  if (own === undefined)
    return { steps: [], results: [`this site has no DRBD resource for ticket "${ticket}"`] };
  const { resource = '' } = own.parameters;
  const [path, state] = [fileOf(resource), stateOf(resource)];
  const text = withoutOwnLines(readConfiguration(path), resource);
  if (namesHandler(text, resource))
    throw new Error(
      `without geobooth, the handler ${HANDLER_NAME} would keep writes suspended; remove it and the option fencing from ${path}, and run the command again`,
    );
  const { isGranted } = view.copies;
  const steps: readonly HostStep[] = [
    {
      what: `remove the lines of geobooth from ${path}`,
      action: async () => {
        await writeConfiguration(path, text);
        if (state !== null) await run('drbdadm', 'adjust', resource);
      },
    },
    // Without its settings, the keeper no longer clears this mark.
    ...(isGranted ? [markStep(site)] : []),
    {
      what: `delete the resource ${own.outerId}, and leave ${resource} as it is`,
      action: async (signal) => {
        await storeProven(context.here().stateDir, resource, false);
        writeNote(resource, 'released', '');
        await changeCluster(site, (root) => deleteResources(root, [own.outerId]), signal);
        if (readNote(resource, 'setup') !== null)
          throw new Error(`the cluster has not stopped ${own.id}; is it unmanaged?`);
        await storeProven(context.here().stateDir, resource, false);
        if (isGranted) await markStep(site).action(signal);
        if (isGranted && view.floor !== undefined)
          must(await changeCopy(site, { kind: 'floor', value: NO_FLOOR }, null));
      },
    },
  ];
  const role =
    state === null ? 'is down' : state.isPrimary ? 'stays the primary' : 'stays a secondary';
  const results = [`geobooth no longer manages ${resource} at this site, where it ${role}`];
  if (isGranted)
    results.push(
      `the other site does not take over until you protect ${resource} again, or run here: geo booth ticket copy ${ticket} other current`,
    );
  return { steps, results };
};

const markStep = (site: OwnSite): HostStep => ({
  what: 'record that the other site is behind, so that it does not take over',
  action: async () => {
    for (const { address } of site.view.copies.sites.filter(({ isSelf }) => !isSelf))
      must(await changeCopy(site, { kind: 'behind', site: address }, null));
  },
});
