/** Says what a grant or a revoke would do at its site, without doing it. */
import type { ChangePlanDocument } from '../../api/move-documents.ts';
import { type Problem, err, ok, type Result } from '../../base/problem.ts';
import { unknownTicket } from '../../ring/config/unknown-ticket.ts';
import { findMember } from '../../ring/config/own-member.ts';
import { isRunning } from '../../ring/move/plan.ts';
import type { PlannedChange } from '../http/world.ts';
import type { PlanWorld } from '../move/plan-move.ts';

export async function planChange(
  { member, observe }: PlanWorld,
  { change, ticket, site }: PlannedChange,
): Promise<Result<ChangePlanDocument, Problem>> {
  if (!member.tickets.has(ticket)) return err(unknownTicket(ticket, member.tickets.keys()));
  const found = findMember(member.setup.config.members, site, member.setup.self);
  if (!found.ok) return found;
  const address = found.value.address.text;
  const seen = await observe(found.value, ticket);
  const { resources = [], obstacles = [] } = seen.kind === 'report' ? seen.ticket : {};
  const idsOf = (chosen: typeof resources): string[] => chosen.map(({ id }) => id);
  return ok({
    ticket,
    change,
    site: address,
    command: `geo ${change} ${ticket} ${address}`,
    stops: change === 'revoke' ? idsOf(resources.filter(isRunning)) : [],
    starts: change === 'grant' ? idsOf(resources) : [],
    obstacles: change === 'grant' ? obstacles.map(({ code, message }) => ({ code, message })) : [],
    unknown: seen.kind === 'report' ? [] : [`${address}: ${seen.reason}`],
  });
}
