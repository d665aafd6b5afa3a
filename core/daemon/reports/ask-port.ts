/**
 * Asks a host that refuses the port of the ring whether its daemon uses another one. The answer is not authenticated, so
 * it serves only as a hint in messages.
 */
import { askUnverified } from '../../client/ask-unverified.ts';
import type { RingMember } from '../../ring/config/model.ts';

const ANSWER_MS = 1000;

/** null: no daemon of this ring answers over HTTPS, or it uses the same port. */
export async function otherPortOf(
  { address, port }: RingMember,
  { ring, apiPort }: { readonly ring: string; readonly apiPort: number },
): Promise<number | null> {
  const told = await askUnverified({ address: address.text, port: apiPort }, '/livez', ANSWER_MS);
  const theirs = told['ring'] === ring ? told['port'] : null;
  return typeof theirs === 'number' && Number.isInteger(theirs) && theirs !== port ? theirs : null;
}
