/** Which member a client asks, which ticket it means, and for which member it speaks. */
import { parseAddress, type MemberId } from '../base/address.ts';
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import type { RingConfig, RingMember } from '../ring/config/model.ts';
import { chooseServer, type ServerQuestion } from './server-choice.ts';
import { resolveHostName } from './here/host-names.ts';

/** The member to connect to; `site` may also be a host name. */
export async function findServer(
  config: RingConfig,
  { site, ...question }: ServerQuestion,
): Promise<Result<RingMember, Problem>> {
  const isName = site !== null && site !== 'other' && parseAddress(site) === null;
  const resolved = isName ? await resolveHostName(site) : null;
  return chooseServer(config, { ...question, site: resolved === null ? site : resolved.text });
}

/**
 * The member a client speaks for: its own, else the first of the file. Servers take any id, and
 * booth's own client needs one of its own.
 */
export function clientId(
  config: RingConfig,
  self: Result<RingMember, Problem>,
): Result<MemberId, Problem> {
  const member = self.ok ? self.value : config.members[0];
  return member === undefined
    ? err(problem('no-members', `${config.path} names no member; add site = ADDRESS`))
    : ok(member.id);
}

/** The ticket named, or the only one there is. */
export function ticketOrOnly(config: RingConfig, named: string | null): Result<string, Problem> {
  if (named !== null && named !== '') return ok(named);
  const [only, ...more] = config.tickets;
  if (only !== undefined && more.length === 0) return ok(only.name);
  const names = config.tickets.map(({ name }) => name).join(', ');
  return err(
    problem(
      'no-ticket-named',
      config.tickets.length === 0
        ? `no ticket given, and ${config.path} has none`
        : `no ticket given: name one of ${names}`,
    ),
  );
}
