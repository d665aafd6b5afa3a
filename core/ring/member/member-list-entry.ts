/** Whom a member counts on, as its journal stores it (R18). */
import { memberIdOf, memberIdOfAddress, parseAddress, type MemberId } from '../../base/address.ts';
import type { JsonValue } from '../../base/log-event.ts';
import type { RingMember } from '../config/model.ts';
import type { MemberLists } from './member-list.ts';

export const writeLists = ({
  present,
  former,
  isChanging,
  isWayBack,
  confirmed,
  departed,
}: MemberLists): JsonValue => ({
  present: present.map(writeMember),
  former: former?.map(writeMember) ?? null,
  isChanging,
  ...(isWayBack === true ? { isWayBack } : {}),
  confirmed: [...confirmed],
  ...(departed === undefined ? {} : { departed: [...departed] }),
});

const writeMember = ({ role, address, port }: RingMember): JsonValue => [role, address.text, port];

/** null: nothing that this release wrote. */
export function readLists(value: JsonValue | undefined): MemberLists | null {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return null;
  const { present, former, isChanging, isWayBack, confirmed, departed } = value as Partial<
    Record<string, JsonValue>
  >;
  const [now, before] = [readMembers(present), readMembers(former)];
  if (now === null || (before === null && former !== null)) return null;

  return {
    present: now,
    former: before,
    isChanging: isChanging === true,
    ...(isWayBack === true ? { isWayBack } : {}),
    confirmed: readIds(confirmed),
    ...(departed === undefined ? {} : { departed: readIds(departed) }),
  };
}

export const readIds = (value: JsonValue | undefined): MemberId[] =>
  Array.isArray(value)
    ? value.flatMap((id: JsonValue) => (typeof id === 'number' ? memberIdOf(id) : []))
    : [];

function readMembers(value: JsonValue | undefined): readonly RingMember[] | null {
  if (!Array.isArray(value)) return null;
  const members = value.flatMap((one): RingMember[] => {
    const [role, text, port] = Array.isArray(one) ? (one as readonly JsonValue[]) : [];
    const address = typeof text === 'string' ? parseAddress(text) : null;
    if (address === null || typeof port !== 'number') return [];
    const id = memberIdOfAddress(address);
    return [{ id, role: role === 'site' ? 'site' : 'arbitrator', address, port }];
  });
  return members.length === value.length ? members : null;
}
