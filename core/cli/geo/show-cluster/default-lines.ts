/** Sets of defaults as lines of text (`resource defaults`, `resource op defaults`). */
import { defaultSets, type DefaultsSection } from '../../../cluster/cib/edit/defaults.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { type XmlElement, childNamed } from '../../../cluster/xml/element.ts';
import { indented } from '../output/indented.ts';
import { scoreText, setLines } from '../cib-access/resource-config.ts';
import { ruleEffect, type RuleEffect } from '../rule/rule-effect.ts';

export interface ShownDefaults {
  /** Adds ids of rules. */
  readonly isFull: boolean;
  /** Includes sets whose rule has expired. */
  readonly isWithExpired: boolean;
  /** Checks whether rules have expired or are not yet in effect. */
  readonly isTimed: boolean;
}

/** Each set of defaults below its id. */
export function defaultLines(
  root: XmlElement,
  section: DefaultsSection,
  shown: ShownDefaults,
): readonly string[] {
  const sets = defaultSets(root, section);
  if (sets.length === 0) return ['No defaults set'];
  const nowEpochS = Date.now() / 1000;
  return sets.flatMap((set) => {
    const effect = shown.isTimed ? effectOf(set, nowEpochS) : 'open';
    if (effect === 'expired' && !shown.isWithExpired) return [];
    const text = effect === 'open' ? '' : ` (${effect})`;
    const head = `Meta Attrs${text}: ${idOf(set)}${scoreText(set)}`;
    return [head, ...indented(setLines(set, shown.isFull, text))];
  });
}

function effectOf(set: XmlElement, nowEpochS: number): RuleEffect {
  const rule = childNamed(set, 'rule');
  return rule === null ? 'open' : ruleEffect(rule, nowEpochS);
}
