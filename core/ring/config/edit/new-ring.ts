/** Makes a new booth.conf with sites, arbitrators, key and tickets, like `pcs booth setup`. */
import { problem, warning, type Problem } from '../../../base/problem.ts';
import { excerpt } from '../excerpt.ts';
import type { ResolveHostName } from '../members.ts';
import { judgeEdit, type ConfigEdit } from './check-edit.ts';
import { joinLines, newLines, writtenValue } from './text.ts';
import { stanzaOf, type NewTicket } from './ticket.ts';

export interface NewRing {
  readonly sites: readonly string[];
  readonly arbitrators: readonly string[];
  readonly tickets: readonly NewTicket[];
  /** The path of the key. */
  readonly authFile: string;
  /** The path of the new file, for messages and the configuration name. */
  readonly path: string;
}

/** The new file, which may be invalid: a caller resolves its host names before it calls `newRing`. */
export const ringText = ({ sites, arbitrators, tickets, authFile }: NewRing): Uint8Array =>
  joinLines(
    newLines([
      `authfile = ${writtenValue(authFile) ?? ''}`,
      ...sites.map((address) => `site = ${writtenValue(address) ?? ''}`),
      ...arbitrators.map((address) => `arbitrator = ${writtenValue(address) ?? ''}`),
      ...tickets.flatMap(stanzaOf),
    ]),
  );

/** Checks a new ring. `isForced` overrides violations of booth's rules, but not of those that pcs has. */
export function newRing(ring: NewRing, resolve: ResolveHostName, isForced: boolean): ConfigEdit {
  return judgeEdit({
    path: ring.path,
    before: null,
    after: ringText(ring),
    findings: ringFindings(ring),
    coveredCodes: new Set(['config-members-even', 'config-no-value']),
    isForced,
    resolve,
  });
}

function ringFindings({ sites, arbitrators, authFile }: NewRing): readonly Problem[] {
  const findings: Problem[] = [];
  const peers = [...sites, ...arbitrators];
  for (const text of [...peers, authFile].filter((one) => writtenValue(one) === null)) {
    const message = `${excerpt(text)} cannot be written to booth.conf: a value is one line and cannot mix ' and "`;
    findings.push(problem('invalid-option-value', message));
  }
  if (sites.length < 2) {
    const message = `a ring needs at least 2 sites, found ${sites.length}: ${sites.map(excerpt).join(', ')}`;
    findings.push(problem('booth-lack-of-sites', message));
  }
  if (sites.length === 2 && arbitrators.length === 0) {
    const message =
      'two sites without an arbitrator cannot fail over automatically, and an automatic ticket stops when either site is lost; add a bucket as the third vote when both sites run (geo booth witness add), add an arbitrator, or give each ticket mode=manual';
    findings.push(warning('booth-no-arbitrator', message));
  } else if (peers.length % 2 === 0) {
    const message = `the number of sites and arbitrators must be odd, found ${peers.length}: add or remove an arbitrator`;
    findings.push(problem('booth-even-peers-num', message));
  }
  const twice = new Set(peers.filter((address, index) => peers.indexOf(address) !== index));
  if (twice.size > 0) {
    const message = `each member needs its own address, but these are listed more than once: ${[...twice].map(excerpt).join(', ')}`;
    findings.push(problem('booth-address-duplication', message));
  }
  return findings;
}
