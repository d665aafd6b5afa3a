/** Checks documents before they are used: edits, pushed and edited files, and CIBs to simulate. */
import { type Problem, problem, warning } from '../../base/problem.ts';
import { type XmlElement, attribute, childrenNamed, withAttribute } from '../xml/element.ts';
import { BAD_VALUE, badValuesIn } from './bad-values.ts';
import { broughtForward } from './read/old-versions.ts';
import { type CibReading, errorsFirst, readCib } from './read/read.ts';
import type { Edited } from './edit/document.ts';
import { likelyMetaName, metaNamesIn } from './misspelled-meta.ts';
import type { RuleMoment } from './read/reading.ts';
import { faultsIn, type Fault } from './schema/faults.ts';
import { type Schema, schemaName, schemaOf } from './schema/facts.ts';
import { atElement } from './problem-place.ts';

/** The newest schema that Pacemaker 2.1.5 has. */
const NEWEST: Schema = 309;

/**
 * The document's faults by its own schema; none when it asks not to be validated. A document without `validate-with` was
 * written by hand: it may lack versions, and its configuration is compared with the newest schema.
 */
function schemaFaults(root: XmlElement): readonly Fault[] {
  const name = attribute(root, 'validate-with');
  if (name === null)
    return childrenNamed(root, 'configuration').flatMap((of) => faultsIn(of, NEWEST));
  const schema = schemaOf(name);
  if (schema !== null && isPossible(schema)) return faultsIn(root, schema);
  if (schema === null && /^(?:none|pacemaker-next|(?:pacemaker|transitional)-0\.[67])$/.test(name))
    return [];
  const message = `validate-with "${name}" names no schema of Pacemaker: write one such as ${schemaName(NEWEST)}`;
  return [{ message, since: null }];
}

/** The last schemas of the series that have ended. */
const LAST: readonly Schema[] = [103, 210, 310];
const isPossible = (schema: Schema): boolean =>
  schema <= (LAST[Math.floor(schema / 100) - 1] ?? Infinity);

/** For a file that a command shows or changes without judging it: what a cluster would refuse in it. */
export const schemaWarnings = (root: XmlElement): readonly Problem[] =>
  schemaFaults(root).map(({ message, element }) =>
    atElement(element, warning('cib-schema', message)),
  );

/**
 * Like `readCib`, with what the schema does not allow: as errors, or as warnings in a document that is already in force,
 * which a cluster must not refuse after an upgrade.
 */
export function checkCib(
  root: XmlElement,
  { moment = null, isInForce = false }: CheckOptions = {},
): CibReading {
  const { problems, ...read } = readCib(root, moment);
  const report = isInForce ? warning : problem;
  const faults = schemaFaults(root).map(({ message, element }) =>
    atElement(element, report('cib-schema', message)),
  );
  return { ...read, problems: errorsFirst([...problems, ...faults, ...badValuesIn(root)]) };
}

export interface CheckOptions {
  readonly moment?: RuleMoment | null;
  readonly isInForce?: boolean;
}

/** Findings that the change introduces; a document with a new error must not be applied. */
export function newFindings(before: XmlElement, after: XmlElement): readonly Problem[] {
  const { problems } = checkCib(after);
  const misspelled = misspelledNames(before, after);
  if (problems.length === 0) return misspelled;
  const key = ({ code, message }: Problem): string => `${code} ${message}`;
  const known = new Set(checkCib(before).problems.map(key));
  const added = problems.filter((one) => !known.has(key(one)));
  return [...added.map(asNew), ...misspelled];
}

/** A cluster runs with an invalid value, but nobody should add one. */
const asNew = (found: Problem): Problem =>
  [BAD_VALUE, 'cib-bad-duration'].includes(found.code) ? { ...found, severity: 'error' } : found;

function misspelledNames(before: XmlElement, after: XmlElement): readonly Problem[] {
  const known = metaNamesIn(before);
  return [...metaNamesIn(after)].flatMap((name) => {
    const meant = known.has(name) ? null : likelyMetaName(name);
    if (meant === null) return [];
    const message = `meta attribute "${name}" has no effect: did you mean ${meant}?`;
    return [warning('cib-unknown-meta', message)];
  });
}

/** The changed document, with the first schema that allows the change when its own is too old for it. */
export function withNeededSchema(before: XmlElement, after: XmlElement): Edited {
  const faults = schemaFaults(after).filter(({ since }) => since !== null);
  if (faults.length === 0) return { root: after, warnings: [] };
  const known = new Set(schemaFaults(before).map(({ message }) => message));
  const needed = faults.flatMap(({ message, since }) => (known.has(message) ? [] : (since ?? [])));
  const schema = Math.max(0, ...needed);
  const name = schemaName(schema);
  const { root, changes } = broughtForward(after, schema);
  const raised = withAttribute(root, 'validate-with', name);
  // A newer schema may refuse older words of the document: then the change is refused.
  const isRefused = schemaFaults(raised).some(({ message }) => !known.has(message));
  if (needed.length === 0 || isRefused) return { root: after, warnings: [] };
  const old = attribute(after, 'validate-with') ?? '';
  const message = `the schema of the CIB is now ${name} instead of ${old}, because the change needs it; clusters older than that cannot load the CIB${changes.map((one) => `; ${one}`).join('')}`;
  return { root: raised, warnings: [warning('cib-schema-raised', message)] };
}
