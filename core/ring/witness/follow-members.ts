/**
 * Gives a witness the list of members that the sites have (R18). An arbitrator gets a new booth.conf from an operator. A
 * witness gets it from the first site whose own list has changed, and then carries the change out like any other member.
 */
import { later } from '../../base/instant.ts';
import { changeLists, countOn } from '../member/member-list-change.ts';
import { isSameList, listDigest, listProblem, type MemberLists } from '../member/member-list.ts';
import type { Member, Moment } from '../member/model.ts';
import type { WitnessMembers } from './members-entry.ts';
import type { WitnessMemory } from './memory.ts';

export interface Followed {
  readonly brought: WitnessMembers['brought'];
  /** The witness has skipped the end of a change, and with it what the former members knew of each ticket. */
  readonly hasSkipped: boolean;
  /** The list of the site differs too much from that of the witness. */
  readonly isOutdated: boolean;
}

/** Updates the lists of `witness` in place. */
export function followSite(
  witness: Member,
  site: Member,
  memory: WitnessMemory,
  moment: Moment,
): Followed {
  const { brought } = memory.members.value;
  const unchanged = { brought, hasSkipped: false, isOutdated: false };
  const { present } = site.lists;
  const [siteId, digest] = [site.setup.self.id, listDigest(present)];
  takeConfirmations(witness, site.lists);
  // A site that only lags behind must not lead the witness back. A removed witness keeps its list, as an arbitrator does.
  const isListed = present.some(({ id }) => id === witness.setup.self.id);
  // A new site starts before the change begins, and the operator may still abandon it.
  const isMember = witness.lists.present.some(({ id }) => id === siteId);
  if (brought.get(siteId) === digest || !isListed || !isMember) return unchanged;
  const hasSkipped =
    listProblem(witness.lists, present) !== null && hasMovedOn(site, witness.lists);
  const lists = hasSkipped ? { ...witness.lists, isChanging: false } : witness.lists;
  if (listProblem(lists, present) !== null) return { ...unchanged, isOutdated: true };
  if (!isSameList(lists.present, present)) {
    countOn(witness, lists);
    changeLists(witness, moment, present);
    bindToAllPromises(witness, memory);
  }
  return { brought: new Map(brought).set(siteId, digest), hasSkipped, isOutdated: false };
}

/** A site that took part in a change begins the next one only after the end of the first. */
const hasMovedOn = ({ lists, setup }: Member, { present, former }: MemberLists): boolean =>
  lists.former !== null &&
  isSameList(lists.former, present) &&
  former?.some(({ id }) => id === setup.self.id) === true;

/** The object also has promises for tickets that only another site has in its booth.conf. */
function bindToAllPromises(witness: Member, { tickets }: WitnessMemory): void {
  const { listProgress: progress } = witness;
  if (progress === null || progress.boundUntil === null) return;
  const boundUntil = [...tickets.values()].reduce(
    (until, { value }) => later(until, value.promise?.until ?? until),
    progress.boundUntil,
  );
  witness.listProgress = { ...progress, boundUntil };
}

/** `geo booth member confirm` reaches only daemons, so the sites pass it on. */
function takeConfirmations(witness: Member, theirs: MemberLists): void {
  const { lists, setup } = witness;
  if (!lists.isChanging || lists.former === null || theirs.former === null) return;
  if (!isSameList(lists.present, theirs.present) || !isSameList(lists.former, theirs.former))
    return;
  if (!theirs.isChanging && lists.isWayBack === true) return;
  const added = theirs.confirmed.filter(
    (id) => id !== setup.self.id && !lists.confirmed.includes(id),
  );
  if (added.length > 0) witness.lists = { ...lists, confirmed: [...lists.confirmed, ...added] };
}
