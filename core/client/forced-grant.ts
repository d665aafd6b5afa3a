/** Asks a site what a forced grant to it would lose, because an operator who only wants to skip a wait may not know. */
import type { Problem } from '../base/problem.ts';
import { dataAtRisk } from '../ring/member/forced-loss.ts';
import { readCopies } from './ask-copies.ts';
import type { OwnRing } from './here/own-ring.ts';

/** A forced grant is urgent, and does not depend on the answer. */
const COPIES_MS = 1000;

/** `site` null: that of this host. */
export async function lossesOfForce(
  ring: OwnRing,
  ticket: string,
  site: string | null,
): Promise<readonly Problem[]> {
  const at = site === null ? {} : { at: site };
  const copies = await readCopies({ ring, ticket, ...at, timeoutMs: COPIES_MS });
  const target = copies.ok ? copies.value.sites.find(({ isSelf }) => isSelf) : undefined;
  return copies.ok && target !== undefined ? dataAtRisk(copies.value, target.address) : [];
}
