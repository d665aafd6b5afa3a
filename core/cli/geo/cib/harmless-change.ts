/** Keeps a command from tying a part of this host to a ticket, unless it has `--force`. */
import { newlyProbed, probedResourcesIn } from '../../../apply/site/harmful-resources.ts';
import { err, hasErrors, ok, problem, unlessForced } from '../../../base/problem.ts';
import type { Change } from '../../../client/cluster/edit-cib.ts';
import { harmsHere } from '../../../host/vital-parts.ts';
import type { Call } from '../../terminal/command.ts';

export async function unlessHarmful({ here, flags }: Call, change: Change): Promise<Change> {
  const { config } = await here.usableFile();
  const members = (config?.members ?? []).map(({ address: { text } }) => ({
    label: text,
    address: text,
  }));
  return (root, isPacemaker) => {
    const edit = change(root, isPacemaker);
    if (!edit.ok) return edit;
    const found = newlyProbed(root, edit.value.root)
      .flatMap(harmsHere(here, members, probedResourcesIn(root)))
      .map(({ message }) =>
        unlessForced(problem('harmful-resource', message), flags.has('--force')),
      );
    const warnings = [...edit.value.warnings, ...found];
    return hasErrors(found) ? err(warnings) : ok({ ...edit.value, warnings });
  };
}
