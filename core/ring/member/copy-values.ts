/** Reads the values of the requests in `copy-attributes.ts`. */
import type { MemberId } from '../../base/address.ts';
import type { CopyInput } from '../ticket/input.ts';
import { isReplicaState } from './copy-attributes.ts';
import type { Member, Moment, TicketSlot } from './model.ts';

const UINT32_MAX = 0xffff_ffff;

const siteAt = ({ setup: { config } }: Member, text: string): MemberId | undefined =>
  config.members.find(({ role, address }) => role === 'site' && address.text === text)?.id;

/** null: the value is malformed, or names no site. */
export function readCopyChange(
  member: Member,
  value: string,
): Omit<CopyInput, 'kind' | 'request'> | null {
  const [, kind, subject = '', token] = /^(\w+) (\S+)(?: (\d{1,10}))?$/.exec(value) ?? [];
  const common = {
    token: token === undefined ? null : Number(token),
    isUnderstood: ![...member.peers.values()].some((peer) => peer.ignoresCopies),
  };
  if (kind === 'generation' && /^\d{1,10}$/.test(subject) && Number(subject) <= UINT32_MAX)
    return { ...common, wanted: { kind, value: Number(subject) } };
  const site = siteAt(member, subject);
  if ((kind !== 'behind' && kind !== 'current') || site === undefined) return null;
  return { ...common, wanted: { kind, site } };
}

/** False: the value is malformed, or names no site. */
export function noteReplica(
  member: Member,
  { replicas }: TicketSlot,
  { now }: Moment,
  value: string,
): boolean {
  const [, address = '', state = '', lag] = /^(\S+) (\S+)(?: (\d{1,15}))?$/.exec(value) ?? [];
  const site = siteAt(member, address);
  if (site === undefined || !isReplicaState(state)) return false;
  replicas.set(site, { state, lagBytes: lag === undefined ? null : Number(lag), at: now });
  return true;
}
