/** Changes groups and clones: `geo resource group add|remove`, `clone`, `promotable`, `unclone`. */
import { cloneResource, primitivesOf, uncloneResource } from '../../../cluster/cib/edit/clone.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { addToGroup, leaveGroup } from '../../../cluster/cib/edit/group.ts';
import { agentOf } from '../../../cluster/cib/edit/update-resource.ts';
import { agentFacts } from '../../../client/cluster/agent-catalog.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { readBeside, readCloneWords } from './resource-words.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import type { Terminal } from '../../terminal/terminal.ts';

export async function groupAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [group, ...members] = call.words;
  if (group === undefined || members.length === 0) {
    return misusedBecause(call, terminal, 'expected a group and at least one resource');
  }
  const beside = readBeside(call.flags);
  if (!beside.ok) return misused(call, terminal, beside.error);
  return changeCib(call, terminal, (root) =>
    addToGroup(root, { group, members, beside: beside.value }),
  );
}

export async function groupRemove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [group, ...members] = call.words;
  if (group === undefined) return misusedBecause(call, terminal, 'missing group');
  return changeCib(call, terminal, (root) => leaveGroup(root, group, members));
}

export const resourceClone = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  clone(call, terminal, false);

export const resourcePromotable = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  clone(call, terminal, true);

async function clone(call: Call, terminal: Terminal, isPromotable: boolean): Promise<ExitCode> {
  const [resource, ...rest] = call.words;
  if (resource === undefined) return misusedBecause(call, terminal, 'missing resource');
  const words = readCloneWords(rest);
  if (!words.ok) return misused(call, terminal, words.error);
  return changeCib(call, terminal, (root) => {
    const agents = new Map(
      primitivesOf(root, resource).map((one) => {
        const name = agentOf(root, idOf(one));
        return [idOf(one), name === null ? null : agentFacts(name).metadata] as const;
      }),
    );
    const cloning = { resource, isPromotable, ...words.value, agents };
    return cloneResource(root, cloning, call.flags.has('--force'));
  });
}

export async function resourceUnclone(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [resource, ...more] = call.words;
  if (resource === undefined || more.length > 0) {
    return misusedBecause(call, terminal, 'expected one resource');
  }
  return changeCib(call, terminal, (root) => uncloneResource(root, resource));
}
