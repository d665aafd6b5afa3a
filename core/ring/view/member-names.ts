/** Shows members by their names. Documents and records keep the addresses, so names are put in only for people. */
import { isMemberName } from '../config/member-name.ts';
import type { Readiness, ReportedFinding } from './explanation.ts';

/** By address. */
export type MemberNames = Readonly<Record<string, string>>;

/** Members that share a name keep their addresses, because the name would not tell them apart. */
export function distinctNames(
  members: readonly { readonly address: string; readonly name: string | undefined }[],
): MemberNames {
  const named = members.flatMap(({ address, name }) =>
    name !== undefined && isMemberName(name) ? [[address, name] as const] : [],
  );
  const isUnique = (name: string): boolean =>
    named.filter(([, other]) => other.toLowerCase() === name.toLowerCase()).length === 1;
  return Object.fromEntries(named.filter(([, name]) => isUnique(name)));
}

/** null: no member has this name. */
export const addressNamed = (names: MemberNames, word: string): string | null =>
  Object.entries(names).find(([, name]) => name.toLowerCase() === word.toLowerCase())?.[0] ?? null;

export const nameOf = (names: MemberNames, address: string): string =>
  (Object.hasOwn(names, address) ? names[address] : undefined) ?? address;

/**
 * Matches what stays as it is, or else a word. Parentheses and quotation marks may hold the words of an agent or a line of
 * a file. `pull` and `auth` are suggested to hosts that may not know any name yet.
 */
const PART = /\([^()]*\)|"[^"]*"|\b(?:pull|auth) \S+|[^\s(),;"]+/g;

/** Replaces each address that stands alone in the text. */
export function withNames(names: MemberNames, text: string): string {
  return text.replaceAll(PART, (part) => {
    const word = Object.hasOwn(names, part) ? part : part.replace(/[.:]$/, '');
    return `${nameOf(names, word)}${part.slice(word.length)}`;
  });
}

type Ticket = Readiness['tickets'][number];

function namedTicket(names: MemberNames, ticket: Ticket): Ticket {
  const { verdict, summary, next = null, since = null } = ticket;
  const named = (text: string): string => withNames(names, text);
  return {
    ...ticket,
    summary: named(summary),
    ...(verdict === undefined ? {} : { verdict: { ...verdict, text: named(verdict.text) } }),
    next: next === null ? null : { ...next, command: named(next.command) },
    since: since === null ? null : { ...since, message: named(since.message) },
  };
}

const namedFinding = (names: MemberNames, found: ReportedFinding): ReportedFinding => ({
  ...found,
  message: withNames(names, found.message),
  next: found.next === null ? null : withNames(names, found.next),
});

/** With names in all texts. Fields that hold only an address keep it. */
export function namedReadiness(ready: Readiness): Readiness {
  const { memberNames: names = {}, tickets, findings } = ready;
  return {
    ...ready,
    tickets: tickets.map((ticket) => namedTicket(names, ticket)),
    findings: findings.map((found) => namedFinding(names, found)),
  };
}
