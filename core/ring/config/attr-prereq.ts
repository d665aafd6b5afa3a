/** Reads, writes and evaluates `attr-prereq = auto|manual NAME eq|ne VALUE`. */
import { err, ok, type Result } from '../../base/problem.ts';
import type { Refusal } from './duration.ts';
import { excerpt } from './excerpt.ts';
import type { AttributePrerequisite } from './model.ts';

export interface ReadPrerequisite {
  readonly prerequisite: AttributePrerequisite;
  /** Words after the value, which are ignored. */
  readonly surplus: readonly string[];
}

/** Quotes have no meaning: the value cannot contain a space or a tab. */
export function parsePrerequisite(text: string): Result<ReadPrerequisite, Refusal> {
  const [grantType, attribute, operator, value, ...surplus] = wordsOf(text);
  if (grantType !== undefined && grantType !== 'auto' && grantType !== 'manual') {
    return refuse(`grant type must be auto or manual, found ${excerpt(grantType)}`);
  }
  if (operator !== undefined && operator !== 'eq' && operator !== 'ne') {
    return refuse(`operator must be eq or ne, found ${excerpt(operator)}`);
  }
  if (
    grantType === undefined ||
    attribute === undefined ||
    operator === undefined ||
    value === undefined
  ) {
    return refuse(`expected four fields like "auto NAME eq VALUE", found ${excerpt(text)}`);
  }
  return ok({ prerequisite: { grantType, attribute, operator, value }, surplus });
}

/** Splits handlers and prerequisites into words as booth does: at spaces and tabs. */
export const wordsOf = (text: string): string[] =>
  text.split(/[ \t]+/).filter((word) => word !== '');

/** With single spaces, because geo_attr.sh finds no other form. */
export const printPrerequisite = (prerequisite: AttributePrerequisite): string =>
  [prerequisite.grantType, prerequisite.attribute, prerequisite.operator, prerequisite.value].join(
    ' ',
  );

const refuse = (message: string): Result<never, Refusal> =>
  err({ code: 'config-prerequisite-invalid', message });

/** The first condition of `attr-prereq` for that kind of grant that is not met; null: all are met. */
export function unmetPrerequisite(
  prerequisites: readonly AttributePrerequisite[],
  grantType: AttributePrerequisite['grantType'],
  attributes: Pick<ReadonlyMap<string, string>, 'get'>,
): AttributePrerequisite | null {
  const isMet = ({ attribute, operator, value }: AttributePrerequisite): boolean =>
    (attributes.get(attribute) === value) === (operator === 'eq');
  return prerequisites.find((one) => one.grantType === grantType && !isMet(one)) ?? null;
}

export const describePrerequisite = (unmet: AttributePrerequisite): string =>
  `attr-prereq ${unmet.grantType} ${unmet.attribute} ${unmet.operator} ${unmet.value}`;
