/** Compares the locations of a file with those in booth.conf. */
import { problem, warning, type Problem } from '../../base/problem.ts';
import { labelsIn, withLabels } from '../../ring/config/edit/location.ts';
import { isMemberLine, type FileLine } from '../../ring/config/edit/text.ts';
import { isMemberName } from '../../ring/config/member-name.ts';
import { readPreference } from '../../ring/config/preferred-site.ts';
import { isWitnessAddress } from '../../ring/config/witness-address.ts';
import { fatalLocations } from '../../ring/readiness/location-outlook.ts';
import { WITNESS_LABEL } from '../file/locations.ts';
import type { WantedRing } from '../file/wanted-ring.ts';
import type { Part } from '../model.ts';
import { partOf } from '../parts.ts';
import type { PlanInput, RingSurvey } from './plan.ts';

/** The members of each location, as booth.conf writes them. */
function membersByLocation(lines: readonly FileLine[]): ReadonlyMap<string, readonly string[]> {
  const found = new Map<string, readonly string[]>();
  for (const [member, name] of labelsIn(lines))
    found.set(name, [...(found.get(name) ?? []), member]);
  return found;
}

export const locationParts = (lines: readonly FileLine[]): readonly Part[] =>
  [...membersByLocation(lines)].map(([name, members]) =>
    partOf('location', name, { members: members.toSorted().join(', ') }),
  );

const keyInFile = ({ members }: RingSurvey, written: string): string =>
  isWitnessAddress(written)
    ? WITNESS_LABEL
    : (members.find((one) => one.written === written)?.label ?? written);

export const exportLocations = (
  survey: RingSurvey,
  lines: readonly FileLine[],
): Record<string, readonly string[]> =>
  Object.fromEntries(
    [...membersByLocation(lines)].map(([name, members]) => [
      name,
      members.map((one) => keyInFile(survey, one)),
    ]),
  );

/** A member that booth.conf does not have yet gets its location in the round after it was added. */
export function withWantedLocations(
  input: PlanInput,
  lines: readonly FileLine[],
): readonly FileLine[] {
  const wanted = new Map<string, string>();
  for (const written of lines
    .filter(isMemberLine)
    .flatMap(({ statement }) => statement?.value ?? [])) {
    const name = input.file.locations.get(keyInFile(input, written));
    if (name !== undefined) wanted.set(written, name);
  }
  const present = labelsIn(lines);
  const isSame =
    present.size === wanted.size && [...wanted].every(([one, name]) => present.get(one) === name);
  return isSame ? lines : withLabels(lines, wanted);
}

export function layoutWarnings({ members, witness, locations }: WantedRing): readonly Problem[] {
  const voters = [
    ...members,
    ...(witness ? [{ label: WITNESS_LABEL, role: 'arbitrator' } as const] : []),
  ];
  const located = voters.map(({ label, role }) => {
    const location = locations.get(label);
    return location === undefined ? { role } : { role, location };
  });
  return fatalLocations(located).map((text) => warning('location-fatal', text));
}

/** An earlier release ignores the labels, but would refuse such a `prefer`, and would ignore `nearby`. */
export const sitesTooOld = ({ members }: PlanInput): readonly Problem[] =>
  members.flatMap(({ label, hosts, wanted: { settings, databases } }) => {
    const isNeeded =
      (settings.values['prefer'] ?? '')
        .split('\n')
        .some((line) => isMemberName(readPreference(line)?.site ?? '')) ||
      databases.some(({ parameters }) => Boolean(parameters['distant_lag']));
    return isNeeded && hosts.some(({ knowsLocations }) => knowsLocations !== true)
      ? problem(
          'release-differs',
          `"replication: nearby" and a location in prefer need geobooth 0.13.0 or later; upgrade ${label} first`,
        )
      : [];
  });
