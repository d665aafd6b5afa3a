/**
 * A location is a label for members that can fail together. It changes which site goes first, and never who may vote or hold a
 * ticket. A member without one is in a location of its own. A line of booth.conf: `#geobooth: location = NAME MEMBER…`.
 */
import { isSameAddressText, type MemberId } from '../../base/address.ts';
import type { Report } from './collect-problems.ts';
import { excerpt } from './excerpt.ts';
import type { Statement } from './line-syntax.ts';
import { isMemberName, memberNameForm } from './member-name.ts';
import type { RingMember } from './model.ts';

interface Located {
  readonly location?: string | undefined;
}

export const areNeighbours = (one?: Located | null, other?: Located | null): boolean =>
  one?.location !== undefined && one.location === other?.location;

/** In the order of their first members. */
export const locationsOf = (members: readonly Located[]): readonly string[] => [
  ...new Set(members.flatMap(({ location }) => location ?? [])),
];

/** Like the names of members, those of locations ignore case. */
export const locationNamed = (members: readonly Located[], word: string): string | undefined =>
  locationsOf(members).find((name) => name.toLowerCase() === word.toLowerCase());

/** The site with that address, or all sites of that location. */
export function sitesAt(members: readonly RingMember[], place: string): readonly RingMember[] {
  const named = { location: locationNamed(members, place) };
  return members.filter(
    (one) =>
      one.role === 'site' &&
      (areNeighbours(one, named) || isSameAddressText(one.address.text, place)),
  );
}

/** The name, and then the members. */
export const wordsOfLocation = ({ value }: Statement): readonly string[] =>
  value.split(/[\s,]+/).filter(Boolean);

/** `written`: each member as its own line names it. */
export function withLocations(
  members: readonly RingMember[],
  written: ReadonlyMap<MemberId, string>,
  lines: readonly Statement[],
  report: Report,
): readonly RingMember[] {
  let result = members;
  for (const line of lines) {
    const [name = '', ...words] = wordsOfLocation(line);
    if (!isMemberName(name) || words.length === 0) {
      const message = `location: expected ${memberNameForm}, and then its members, found ${excerpt(line.value)}`;
      report.error('config-location-invalid', message, line.valueAt);
      continue;
    }
    const location = locationNamed(result, name) ?? name;
    for (const word of words) {
      const found = result.find(
        ({ id, address }) => written.get(id) === word || isSameAddressText(address.text, word),
      );
      // An earlier release leaves this line behind when it removes the member.
      if (found === undefined) {
        const message = `location ${location}: ${excerpt(word)} is not a member, and is ignored: write it as in its site or arbitrator line, or remove it`;
        report.warn('config-location-stray', message, line.valueAt);
      } else if ((found.location ?? location) !== location) {
        const message = `${excerpt(word)} is in the locations ${found.location ?? ''} and ${location}: remove it from one of them`;
        report.error('config-location-invalid', message, line.valueAt);
      } else result = result.map((one) => (one === found ? { ...one, location } : one));
    }
  }
  return result;
}
