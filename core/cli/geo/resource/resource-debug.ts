/**
 * `geo resource debug-start|debug-stop|debug-promote|debug-demote|debug-monitor`: prints the command that runs an agent as
 * the cluster does. geo does not run it, as that would ignore the ticket that the resource may be tied to.
 */
import { problem } from '../../../base/problem.ts';
import type { Primitive } from '../../../cluster/cib/model.ts';
import { primitivesOf } from '../../../cluster/cib/query.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { shellWord } from '../cib-access/command-lines.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { momentHere } from '../../../host/named-time.ts';
import { unknownResources } from '../../../cluster/cib/edit/meta.ts';

/** Always returns 1, as nothing is done. */
export async function resourceDebug(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...more] = call.words;
  if (id === undefined || more.length > 0)
    return misusedBecause(call, terminal, 'expected one resource');
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const { cib } = readCib(source.value.root, momentHere());
  const found = primitivesOf(cib).find(({ primitive }) => primitive.id === id);
  if (found === undefined) {
    const [
      message = `"${id}" is not a primitive; for a group or clone, name a resource inside it`,
    ] = unknownResources(source.value.root, [id]);
    return tellErrors(terminal, [problem('edit-unknown', message)]);
  }
  const verb = call.verb.at(-1) ?? '';
  const action = verb.replace('debug-', '');
  const isStart = action === 'start' || action === 'promote';
  const caution = isStart ? `make sure that "${id}" runs at no other site, then ` : '';
  const isHarmless = action === 'monitor' || found.primitive.class === 'stonith';
  const first = isHarmless ? '' : `${caution}"geo resource unmanage ${id}", then `;
  const then =
    source.value.isPacemaker === true
      ? `"pcs resource ${verb} ${id}"`
      : `${commandOf(found.primitive, action)}; echo $?`;
  const message = `"geo resource ${verb}" is not offered; instead: ${first}${then}`;
  return tellErrors(terminal, [problem('usage', message)]);
}

/** The shell command for an action of a resource. */
function commandOf(primitive: Primitive, action: string): string {
  const { id, provider, type, instanceAttributes } = primitive;
  const verb = action === 'monitor' ? 'status' : action;
  switch (primitive.class) {
    case 'ocf': {
      const parameters = [...instanceAttributes].map(
        ([name, value]) => `OCF_RESKEY_${name}=${shellWord(value)}`,
      );
      const environment = ['OCF_ROOT=/usr/lib/ocf', `OCF_RESOURCE_INSTANCE=${id}`, ...parameters];
      const agent = `/usr/lib/ocf/resource.d/${provider ?? ''}/${type}`;
      return `env ${environment.join(' ')} ${agent} ${action}`;
    }
    case 'systemd':
      return `systemctl ${verb} ${shellWord(type)}`;
    case 'stonith':
      // A fence device has no start or stop: the cluster only checks whether the device answers.
      return `${type} --action=monitor with the options of "geo stonith config ${id}"`;
    default:
      return `/etc/init.d/${type} ${verb}`;
  }
}
