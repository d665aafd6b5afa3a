/** Changes existing resources: `geo resource meta|op|enable|manage|unmanage|delete|utilization`. */
import { deleteResources } from '../../../cluster/cib/edit/delete-resource.ts';
import { enableResources, manageResources, setMeta } from '../../../cluster/cib/edit/meta.ts';
import { addOperation, removeOperation } from '../../../cluster/cib/edit/operation.ts';
import { readPairs } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { type Change } from '../../../client/cluster/edit-cib.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** Sets meta attributes of a resource of any kind. */
export async function resourceMeta(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  if (id === undefined || rest.length === 0) {
    return misusedBecause(call, terminal, 'expected a resource and at least one OPTION=VALUE');
  }
  const values = readPairs(rest);
  if (!values.ok) return misused(call, terminal, values.error);
  return changeCib(call, terminal, (root) => setMeta(root, id, values.value));
}

/** A command that takes at least one resource. */
const onNames =
  (
    change: (
      root: Parameters<Change>[0],
      names: readonly string[],
      call: Call,
    ) => ReturnType<Change>,
  ) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> =>
    call.words.length === 0
      ? misusedBecause(call, terminal, 'missing resource')
      : changeCib(call, terminal, (root) => change(root, call.words, call));

export const resourceEnable = onNames(enableResources);
export const resourceDelete = onNames(deleteResources);
export const resourceManage = onNames((root, names, { flags }) =>
  manageResources(root, names, { isManaged: true, isWithMonitor: flags.has('--monitor') }),
);
export const resourceUnmanage = onNames((root, names, { flags }) =>
  manageResources(root, names, { isManaged: false, isWithMonitor: flags.has('--monitor') }),
);

/** `op add RESOURCE NAME [OPTION=VALUE …]`. */
export async function operationAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, name, ...rest] = call.words;
  if (id === undefined || name === undefined) {
    return misusedBecause(call, terminal, 'expected a resource and an operation');
  }
  const options = readPairs(rest);
  if (!options.ok) return misused(call, terminal, options.error);
  const wanted = { name, options: options.value };
  return changeCib(call, terminal, (root) =>
    addOperation(root, id, wanted, call.flags.has('--force')),
  );
}

/** `op delete RESOURCE NAME [OPTION=VALUE …]`, or `op delete RESOURCE ID`. */
export async function operationDelete(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, name, ...rest] = call.words;
  if (id === undefined || name === undefined) {
    return misusedBecause(call, terminal, 'expected a resource and an operation');
  }
  const options = readPairs(rest);
  if (!options.ok) return misused(call, terminal, options.error);
  return changeCib(call, terminal, (root) =>
    removeOperation(root, id, { name, options: options.value }),
  );
}
