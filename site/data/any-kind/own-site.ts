/** What the setup of any kind of data needs of the site at which it runs. */
import { err, ok, type Result } from '../../../core/base/problem.ts';
import { changeTicket } from '../../../core/client/change-ticket.ts';
import type { Change } from '../../../core/client/cluster/edit-cib.ts';
import { ownNodeName } from '../../../core/client/cluster/own-node.ts';
import { exitCode } from '../../../core/client/exit-code.ts';
import type { OwnRing } from '../../../core/client/here/own-ring.ts';
import {
  addLocationRule,
  parseLocated,
} from '../../../core/cluster/cib/edit/location-constraint.ts';
import type { OperationContext } from '../../../core/operations/context.ts';
import { unknownTicket } from '../../../core/ring/config/unknown-ticket.ts';
import type { Refusal } from './reason.ts';

/** The address of this site, if the command may change the data of that ticket here. */
export function ownSite(
  { config: { tickets }, self }: OwnRing,
  name: string,
): Result<string, Refusal> {
  if (!self.ok) return self;
  const refuse = (message: string): Result<never, Refusal> => err({ message });
  const ticket = tickets.find((one) => one.name === name);
  if (ticket === undefined)
    return err(
      unknownTicket(
        name,
        tickets.map((one) => one.name),
      ),
    );
  if (ticket.mode === 'manual')
    return refuse(
      `ticket "${name}" is manual; only a quorum can decide which copy of the data is current`,
    );
  if (self.value.role !== 'site')
    return refuse('this host is an arbitrator; run the command at a site');
  if (process.getuid?.() !== 0) return refuse('this command needs root; run it with sudo');
  return ok(self.value.address.text);
}

export async function requestOwnTicket(
  {
    ring,
    ticket,
    context,
  }: { readonly ring: OwnRing; readonly ticket: string; readonly context: OperationContext },
  change: 'grant' | 'revoke',
): Promise<Result<null, Refusal | readonly Refusal[]>> {
  const wait = { isImmediate: false, isWaiting: true, isWaitingForCommit: false };
  const asked = { change, ticket, site: null, wait, requestTimeoutMs: context.requestTimeoutMs };
  const answer = await changeTicket(asked, ring, (_, leftMs) =>
    context.waitFor(`the ${change}`, leftMs),
  );
  if (!answer.ok) return answer;
  return answer.value.exit === exitCode.success ? ok(null) : err({ message: answer.value.comment });
}

/** The other nodes of a Pacemaker site do not have the data. */
export const onlyOnThisNode =
  (resource: string): Change =>
  (root) =>
    addLocationRule(
      root,
      {
        located: parseLocated(resource),
        options: new Map([['score', '-INFINITY']]),
        expression: {
          kind: 'attribute',
          attribute: '#uname',
          operation: 'ne',
          value: ownNodeName(),
          type: null,
        },
      },
      false,
    );
