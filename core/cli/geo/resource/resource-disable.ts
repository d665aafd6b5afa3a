/** Stops resources until they are enabled. `--safe` refuses to affect others, `--simulate` only shows what follows. */
import { problem, unlessForced, err } from '../../../base/problem.ts';
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { idOf, type Edit } from '../../../cluster/cib/edit/document.ts';
import { disableResources, namedResources } from '../../../cluster/cib/edit/meta.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { type ResourceChange, simulate } from '../../../cluster/scheduler/result/simulation.ts';
import { sideEffects } from '../../../cluster/scheduler/explain/side-effects.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { renderSimulation } from '../output/simulation-text.ts';
import { momentHere } from '../../../host/named-time.ts';

/** `geo resource disable|safe-disable`. */
export async function resourceDisable(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { words, flags, verb } = call;
  if (words.length === 0) return misusedBecause(call, terminal, 'missing resource');
  const isSafe = flags.has('--safe') || flags.has('--no-strict') || verb.at(-1) === 'safe-disable';
  if (flags.has('--simulate')) return simulateDisabling(call, terminal);
  if (flags.has('--brief') && !isSafe) {
    return misusedBecause(call, terminal, '--brief works only with --safe or --simulate');
  }
  return changeCib(call, terminal, (root) => {
    const edit = disableResources(root, words);
    return isSafe && edit.ok ? refusedIfOthersAreAffected(call, root, edit) : edit;
  });
}

function refusedIfOthersAreAffected(
  { words, flags }: Call,
  root: XmlElement,
  edit: Extract<Edit, { ok: true }>,
): Edit {
  const isMeant = ({ action }: ResourceChange): boolean =>
    !flags.has('--no-strict') || action === 'Stop' || action === 'Demote';
  const affected = effectsOnOthers(root, edit.value.root, words).filter(isMeant);
  if (affected.length === 0) return edit;
  const findings = affected.map((change) =>
    unlessForced(problem('edit-side-effect', effectText(change, words)), flags.has('--force')),
  );
  if (!flags.has('--force')) return err(findings);
  return { ok: true, value: { ...edit.value, warnings: [...edit.value.warnings, ...findings] } };
}

/** `disabling "ip" would also stop "web": …`. */
function effectText({ action, resource, why }: ResourceChange, words: readonly string[]): string {
  const names = words.map((word) => `"${word}"`).join(', ');
  const reasons = why.length === 0 ? '' : `: ${why.join('; ')}`;
  return `disabling ${names} would also ${action.toLowerCase()} "${resource}"${reasons}`;
}

function effectsOnOthers(
  root: XmlElement,
  next: XmlElement,
  words: readonly string[],
): readonly ResourceChange[] {
  const moment = momentHere();
  const ids = namedResources(root, words).flatMap((id) => primitivesOf(root, id));
  return sideEffects(
    {
      before: readCib(root, moment).cib,
      after: readCib(next, moment).cib,
      intended: new Set(ids.map(idOf)),
    },
    moment,
  );
}

/** Shows what would follow; with `--brief`, only the names of other resources that would be affected. */
async function simulateDisabling(call: Call, terminal: Terminal): Promise<ExitCode> {
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const { root } = source.value;
  const edit = disableResources(root, call.words);
  if (!edit.ok) return tellErrors(terminal, edit.error);
  tellErrors(terminal, edit.value.warnings);
  const isJson = call.flags.get('--output-format') === 'json';
  if (call.flags.has('--brief')) {
    const affected = effectsOnOthers(root, edit.value.root, call.words);
    const names = [...new Set(affected.map(({ resource }) => resource))];
    if (isJson) printJson(terminal, names);
    else terminal.out(names.map((name) => `${name}\n`).join(''));
    return exitCode.success;
  }
  const moment = momentHere();
  const { cib } = readCib(edit.value.root, moment);
  const simulation = simulate(cib, moment);
  if (isJson) printJson(terminal, simulation);
  else terminal.out(renderSimulation(cib, simulation));
  return exitCode.success;
}
