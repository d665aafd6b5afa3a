/** Describes resources so that sites can compare them. Parameters can be secrets and reports are not encrypted, so they are sent as keyed digests. */
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { keyedDigest, type AuthKey } from '../wire/authentication.ts';

export interface Definition {
  readonly agent: string;
  readonly parameters: Readonly<Record<string, string>>;
  /** What the ring file sets for this site alone, such as `agent` or `parameter ip`. */
  readonly overrides?: readonly string[];
}

export const ReportedDefinition = Type.Object({
  agent: Type.String({ maxLength: 1000 }),
  digests: Type.Optional(
    Type.Record(Type.String(), Type.String({ maxLength: 64 }), {
      description: 'by parameter; absent: the ring has no key',
    }),
  ),
  overrides: Type.Optional(
    Type.Array(Type.String(), {
      description: 'what the ring file sets for this site alone, such as `parameter ip`',
    }),
  ),
});
export type ReportedDefinition = Static<typeof ReportedDefinition>;

const known = new WeakMap<
  Definition,
  { readonly key: AuthKey; readonly reported: ReportedDefinition }
>();

export function reportedDefinition(
  resource: string,
  definition: Definition,
  key: AuthKey | null,
): ReportedDefinition {
  const agent = definition.agent.slice(0, 1000);
  const { overrides = [] } = definition;
  const plain = { agent, ...(overrides.length === 0 ? {} : { overrides: [...overrides] }) };
  if (key === null) return plain;
  const before = known.get(definition);
  if (before?.key === key) return before.reported;
  const digests = Object.entries(definition.parameters).map(
    ([name, value]) => [name, keyedDigest(key, JSON.stringify([resource, name, value]))] as const,
  );
  const reported = { ...plain, digests: Object.fromEntries(digests) };
  known.set(definition, { key, reported });
  return reported;
}

/** What differs although the ring file does not ask for it, for people. The digests can be compared only if both sites have the same key. */
export function definitionDifferences(
  one: ReportedDefinition,
  other: ReportedDefinition,
  isSameKey: boolean,
): readonly string[] {
  const wanted = new Set([...(one.overrides ?? []), ...(other.overrides ?? [])]);
  if (one.agent !== other.agent && !wanted.has('agent'))
    return [`the agent (${one.agent} instead of ${other.agent})`];
  return Object.keys({ ...one.digests, ...other.digests }).filter(
    (name) =>
      isSameKey &&
      one.digests?.[name] !== other.digests?.[name] &&
      !wanted.has(`parameter ${name}`),
  );
}
