/** Keeps a command from tying a part of this host to a ticket, unless it has `--force`. */
import { newlyProbed, probedResourcesIn } from '../../../apply/site/harmful-resources.ts';
import { err, hasErrors, ok, problem, unlessForced } from '../../../base/problem.ts';
import type { Change } from '../../../client/cluster/edit-cib.ts';
import { harmsHere } from '../../../host/vital-parts.ts';
import { readLines } from '../../../ring/config/edit/text.ts';
import type { Call } from '../../terminal/command.ts';

export function unlessHarmful({ here, flags }: Call, change: Change): Change {
  // Host names are not resolved, so that a change never waits for DNS.
  const lines = here.bytes.ok ? readLines(here.bytes.value, '') : here.bytes;
  const members = (lines.ok ? lines.value : []).flatMap(({ statement: one }) =>
    one?.key === 'site' || one?.key === 'arbitrator'
      ? { label: one.value, address: one.value }
      : [],
  );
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
