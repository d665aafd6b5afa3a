/** What a member remembers about where the service of a ticket may still run. `gate.ts` has the rules. */
import type { MemberId } from '../../base/address.ts';
import { type Instant, after } from '../../base/instant.ts';
import type { Statement } from '../wire/handover.ts';

export interface Gate {
  /** The newest one of each site, this site included. */
  readonly declarations: readonly Declaration[];
  /** A holder has started the service in this term, so declarations of earlier terms have no effect. */
  readonly clearedTerm: number;
  /** A site that does not answer may have a lease until then; null: none has. */
  readonly unnamedUntil: Instant | null;
}

export interface Declaration extends Statement {
  /** The service has stopped there by then. If `assumed`: the lease ends then. Of this site: when it is repeated. */
  readonly until: Instant;
  /** The time starts again with this length after a reboot; 0: it has run out. */
  readonly spanMs: number;
}

export const declarationOf = ({ declarations }: Gate, id: MemberId): Declaration | undefined =>
  declarations.find(({ site }) => site === id);

/** Nobody knows how long the host was down, so every time starts again (R7). */
export const gateAfterBoot = (gate: Gate, now: Instant): Gate => ({
  declarations: gate.declarations.map((one) => ({ ...one, until: after(now, one.spanMs) })),
  clearedTerm: gate.clearedTerm,
  unnamedUntil: gate.unnamedUntil === null ? null : now,
});
