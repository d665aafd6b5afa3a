/** The operations that send one request to each member: `member restrict` and `member confirm`. */
import { routes } from '../../api/routes.ts';
import { err, ok, problem, type Problem, type Result } from '../../base/problem.ts';
import { commandDial } from '../../client/command-dial.ts';
import { REQUEST_MS } from '../../client/dial.ts';
import { clientId } from '../../client/find-server.ts';
import type { OwnRing } from '../../client/here/own-ring.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { hostsAmong } from '../../ring/config/witness-address.ts';
import { memberAt, type OperationContext } from '../context.ts';
import { concurrently } from '../plan.ts';
import type { Operation } from '../runner.ts';

type AtMembers = Operation<readonly RingMember[], RingMember>;

/** Both requests can be repeated and need no undo, so the plan is one step for each member. */
const atMembers = (
  name: string,
  what: string,
  members: Result<readonly RingMember[], readonly Problem[]>,
  perform: AtMembers['perform'],
): AtMembers => ({
  name,
  // A change of members waits for a confirmation, and nothing may delay the withdrawal of rights.
  needsNoLock: true,
  survey: () => Promise.resolve(members),
  plan: (hosts) => ({
    steps: concurrently(
      hosts.map((host) => ({
        what: `${what} at ${host.address.text}`,
        member: host.address.text,
        action: host,
      })),
    ),
    problems: [],
  }),
  perform,
});

/** Leaves an arbitrator the rights that `invite --vote-only` would have given it. */
export function restrictOperation(
  context: OperationContext,
  { config }: OwnRing,
  { id, address: { text: member } }: RingMember,
): AtMembers {
  const others = hostsAmong(config.members).filter((one) => one.id !== id);
  return atMembers('member restrict', `restrict ${member}`, ok(others), async ({ address }) => {
    const input = { body: { member } };
    const done = await memberAt(context, address.text).request(routes.restrictMember, input);
    return done.ok ? [] : done.error.problems;
  });
}

export const nobodyWaits = (address: string): Problem =>
  problem('member-not-awaited', `no reachable member waits for ${address}: see "geo booth status"`);

/** Says that a member follows the change or is permanently gone. It uses the ring's port, which needs no token. */
export function confirmOperation(
  context: OperationContext,
  ring: OwnRing,
  confirmation: { readonly address: string; readonly reason: string },
): AtMembers {
  const { config, self } = ring;
  const from = clientId(config, self);
  const [ticket] = config.tickets;
  const members = from.ok ? ok(hostsAmong(config.members)) : err([from.error]);
  const { address } = confirmation;
  return atMembers('member confirm', `confirm ${address}`, members, async (member) => {
    if (!from.ok || ticket === undefined) return [nobodyWaits(address)];
    const request = { ...confirmation, ticket: ticket.name, from: from.value };
    const conversation = commandDial(ring)(member, { command: 'confirm-member', ...request });
    const answer = await conversation.next(context.requestTimeoutMs ?? REQUEST_MS);
    conversation.close();
    const isDone = answer.ok && answer.value.form !== 'text' && answer.value.result === 'success';
    return isDone ? [] : [nobodyWaits(address)];
  });
}
