/** Runs `geo booth location set|remove`, which edit booth.conf. */
import { err, ok, problem, warning, type Problem, type Result } from '../../../base/problem.ts';
import { nameHint } from '../../../base/spelling.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import { isSameAddressText } from '../../../base/address.ts';
import { editLabels } from '../../../ring/config/edit/location.ts';
import { memberAddresses } from '../../../ring/config/edit/member.ts';
import { excerpt } from '../../../ring/config/excerpt.ts';
import { locationNamed, locationsOf } from '../../../ring/config/locations.ts';
import { isMemberName, memberNameForm } from '../../../ring/config/member-name.ts';
import type { RingMember } from '../../../ring/config/model.ts';
import { isWitness } from '../../../ring/config/witness-address.ts';
import { fatalLocations } from '../../../ring/readiness/location-outlook.ts';
import { addressNamed, type MemberNames } from '../../../ring/view/member-names.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { knownNames } from '../ring-queries/named-call.ts';
import { withActivation } from './booth-edit.ts';
import { changeConfig } from './edit-config.ts';

interface WrittenMember extends RingMember {
  readonly written: string;
}

export async function changeLocation(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [name, ...words] = call.words;
  const isRemoval = call.verb.at(-1) !== 'set';
  if (name === undefined || isRemoval !== (words.length === 0))
    return misusedBecause(
      call,
      terminal,
      isRemoval ? 'name one location' : 'name a location, and all of its members',
    );
  const { config, bytes, problems } = await call.here.file();
  if (config === null) return tellErrors(terminal, problems);
  const written = memberAddresses(bytes ?? new Uint8Array());
  const members = config.members.map((one, index) => ({ ...one, written: written[index] ?? '' }));
  const chosen = membersOfLocation(name, words, members, await knownNames(call));
  if (!chosen.ok) return tellErrors(terminal, [chosen.error]);
  const old = locationNamed(members, name);
  const after = members.map(({ location, ...one }): WrittenMember => {
    if (chosen.value.includes(one.written)) return { ...one, location: name };
    return location === undefined || location === old ? one : { ...one, location };
  });
  const exit = await changeConfig(call, terminal, (file) => editLabels(file, name, chosen.value));
  tellErrors(
    terminal,
    fatalLocations(after).map((text) => warning('location-fatal', text)),
  );
  return withActivation(exit, call, terminal);
}

/** As booth.conf writes them. Without words, the location must exist. */
function membersOfLocation(
  name: string,
  words: readonly string[],
  members: readonly WrittenMember[],
  names: MemberNames,
): Result<readonly string[], Problem> {
  const find = (word: string): WrittenMember | undefined =>
    members.find(({ written }) => written.toLowerCase() === word.toLowerCase()) ??
    members.find(
      (one) =>
        isSameAddressText(one.address.text, addressNamed(names, word) ?? word) ||
        (word === 'witness' && isWitness(one)),
    );
  const refuse = (message: string): Result<never, Problem> =>
    err(problem('config-location-invalid', message));
  if (words.length === 0)
    return locationNamed(members, name) === undefined
      ? refuse(`booth.conf has no location ${excerpt(name)}${nameHint(name, locationsOf(members))}`)
      : ok([]);
  if (find(name) !== undefined)
    return refuse(`${name} is a member; first name the location, which needs a name of its own`);
  if (!isMemberName(name)) return refuse(`${excerpt(name)} must be ${memberNameForm}`);
  const unknown = words.find((word) => find(word) === undefined);
  if (unknown === undefined) return ok(words.flatMap((word) => find(word)?.written ?? []));
  const hint =
    nameHint(unknown, Object.values(names)) ||
    `; the members are ${members.map((one) => one.written).join(', ')}`;
  return err(problem('member-unknown', `${excerpt(unknown)} is not a member${hint}`));
}
