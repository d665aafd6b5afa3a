/** Names the settings that schema 4.0 of Pacemaker 3 refuses, because its own messages do not. */
import { attribute, descendantsNamed, type XmlElement } from '../xml/element.ts';

/** From options-4.0.rng and nvset-4.0.rng. */
const removedNames: ReadonlySet<string> = new Set([
  ...['crmd-finalization-timeout', 'crmd-integration-timeout', 'crmd-transition-delay'],
  ...['remove-after-stop', 'restart-type', 'can_fail', 'role_after_failure'],
]);

/** The reason why the document cannot be valid; null: it has no such setting, or an older schema. */
export function removedSetting(root: XmlElement): string | null {
  if (/^pacemaker-[0-3]\./.test(attribute(root, 'validate-with') ?? '')) return null;
  for (const pair of descendantsNamed(root, 'nvpair')) {
    const [name, value] = [attribute(pair, 'name') ?? '', attribute(pair, 'value')];
    if (removedNames.has(name)) return `Pacemaker 3 has removed ${name}`;
    if (name === 'stonith-action' && value === 'poweroff')
      return 'Pacemaker 3 has removed stonith-action=poweroff; use off';
  }
  return null;
}
