/** Looks up meta attributes: the resource's own, then its parents', then `rsc_defaults`. */
import { parseBoolean, parseMetaScore } from '../../cib/value.ts';
import { agentSubject, defaultFor } from '../../cib/options.ts';
import type { RuleSubject } from '../../cib/evaluate-rule.ts';
import { optionNamed } from './option.ts';
import { type Run, type Rsc, ROLE, type Role } from './model.ts';

/** The value of a meta attribute; null when it is not set, or set to `#default`. */
export function metaOf(run: Run, rsc: Rsc, name: string): string | null {
  const known = rsc.metaCache.get(name);
  if (known !== undefined) return known;
  const found = lookUp(run, rsc, name);
  const value = found === '#default' ? null : found;
  rsc.metaCache.set(name, value);
  return value;
}

function lookUp(run: Run, rsc: Rsc, name: string): string | null {
  for (let at: Rsc | null = rsc; at !== null; at = at.parent) {
    const value = optionNamed(at.metaAttributes, name);
    if (value !== null) return value;
  }
  return defaultFor(run.cib.resourceDefaults, name, subjectOf(rsc));
}

/** Groups and clones have no agent, so defaults for certain agents do not apply to them. */
const subjectOf = (rsc: Rsc): RuleSubject | null =>
  rsc.kind === 'primitive' ? agentSubject(rsc.primitive) : null;

export function metaFlag(run: Run, rsc: Rsc, name: string, byDefault: boolean): boolean {
  const text = metaOf(run, rsc, name);
  return text === null ? byDefault : (parseBoolean(text) ?? byDefault);
}

export function metaScore(run: Run, rsc: Rsc, name: string, byDefault: number): number {
  const text = metaOf(run, rsc, name);
  return text === null ? byDefault : (parseMetaScore(text) ?? byDefault);
}

export const multipleActiveOf = (run: Run, rsc: Rsc): string =>
  metaOf(run, rsc, 'multiple-active')?.toLowerCase() ?? 'stop_start';

/** The highest role that `target-role` allows; `unknown` when it sets no limit. */
export function targetRoleOf(run: Run, rsc: Rsc, isPromotable: boolean): Role {
  switch (metaOf(run, rsc, 'target-role')?.toLowerCase()) {
    case 'stopped':
      return ROLE.stopped;
    case 'unpromoted':
    case 'slave':
      return isPromotable ? ROLE.unpromoted : ROLE.unknown;
    default:
      return ROLE.unknown;
  }
}
