/**
 * `geo resource restart`: disables a resource, waits until the cluster is idle, and enables the resource again. Resources
 * that depend on it are stopped before it and started after it.
 */
import { problem } from '../../../base/problem.ts';
import { findResource, idOf } from '../../../cluster/cib/edit/document.ts';
import { setMeta, unknownResource } from '../../../cluster/cib/edit/meta.ts';
import { valueIn } from '../../../cluster/cib/edit/name-values.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { untilSignalled } from '../../terminal/interruption.ts';
import { type Terminal, tellErrors, withoutChanges } from '../../terminal/terminal.ts';
import { nodesOfResource } from '../cib-access/resource-nodes.ts';
import { heldElsewhere, leftAtHolders } from '../cib-access/other-holders.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';

const ROLE = 'target-role';

/** Returns 1 if the resource did not stop, or does not run again; its configuration is restored in any case. */
export async function resourceRestart(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...more] = call.words;
  if (id === undefined || more.length > 0)
    return misusedBecause(call, terminal, 'expected one resource');
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const { root } = source.value;
  const found = findResource(root, id);
  if (found === null)
    return tellErrors(terminal, [problem('edit-unknown', unknownResource(root, id))]);
  const [{ cib }, ids] = [readCib(root), primitivesOf(root, id).map(idOf)];
  if (nodesOfResource(root, id).length === 0) {
    const why =
      (await heldElsewhere(call.here, cib, ids)) ?? 'it is not running; "geo status" shows why';
    return tellErrors(terminal, [
      problem('edit-kind', `"${id}" cannot be restarted because ${why}`),
    ]);
  }
  tellErrors(terminal, await leftAtHolders(call.here, cib, 'restart', ids));
  const before = valueIn(found.element, 'meta_attributes', ROLE) ?? '';
  const withRole = (verb: string, role: string): Promise<ExitCode> =>
    changeCib(waiting(call, verb), withoutChanges(terminal), (now) =>
      setMeta(now, id, new Map([[ROLE, role]])),
    );
  const interrupted = untilSignalled();
  const stopped = await Promise.race([withRole('disable', 'Stopped'), interrupted.signalled]);
  const started = await withRole('enable', before);
  interrupted.forget();
  if (stopped !== exitCode.success || started !== exitCode.success) return exitCode.failure;
  terminal.account?.changes.push({ kind: 'resource', name: id, state: 'restarted' });
  return exitCode.success;
}

/** The same call with `--wait`, which ends when the cluster is idle. */
export const waiting = (call: Call, verb: string): Call => ({
  ...call,
  verb: [verb],
  flags: new Map([['--wait', ''], ...call.flags]),
});
