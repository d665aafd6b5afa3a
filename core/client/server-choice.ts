/**
 * Chooses the member that a client connects to: the one named with `-s`, or that of this host.
 *
 * Differs from booth: on a host that is not a member, the client works with `-s`; booth's client does not.
 */
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import type { RingConfig, RingMember } from '../ring/config/model.ts';
import { findMember } from '../ring/config/own-member.ts';

export interface ServerQuestion {
  /** `-s`, with a host name already resolved to its address; null: the member of this host. */
  readonly site: string | null;
  /** The member of this host, or why there is none. */
  readonly self: Result<RingMember, Problem>;
  /** Name of a command that only sites support (`grant`); null: any member can be chosen. */
  readonly onlySites: string | null;
}

/** The member to connect to. */
export function chooseServer(
  config: RingConfig,
  question: ServerQuestion,
): Result<RingMember, Problem> {
  const { site, onlySites } = question;
  const self = question.self.ok ? question.self.value : null;
  const chosen = site === null ? ownMember(question) : findMember(config.members, site, self);
  if (!chosen.ok || onlySites === null || chosen.value.role === 'site') return chosen;
  const sites = config.members.filter(({ role }) => role === 'site');
  const names = sites.map(({ address }) => address.text).join(', ');
  const message = `${chosen.value.address.text} is an arbitrator, and ${onlySites} works only with sites: name one of ${names}`;
  return err(problem('not-a-site', message));
}

function ownMember({ self }: ServerQuestion): Result<RingMember, Problem> {
  if (self.ok) return ok(self.value);
  const { code, message } = self.error;
  return err(problem(code, `${message}; or name a member with -s`));
}
