/** Edits cluster properties (`crm_config`), checked against Pacemaker's documentation. */
import { type XmlElement, childrenNamed, withChild } from '../../xml/element.ts';
import { EMBEDDED_INFRASTRUCTURE } from '../empty.ts';
import { byPrecedence } from '../precedence.ts';
import { clusterProperties, expectedInstead, setByCluster } from '../cluster-property.ts';
import {
  checkNames,
  idOf,
  sectionOf,
  withSection,
  type Edit,
  type Findings,
  conclude,
  refuse,
  refuseUnlessForced,
  startFindings,
  idsOf,
  takeId,
} from './document.ts';
import { movedTo } from '../read/old-versions.ts';
import { type NameValues, blockWithId, pairsOf, plainBlocks, withValues } from './name-values.ts';

const KIND = 'cluster_property_set';
const FIRST_SET = 'cib-bootstrap-options';

/** Sets cluster properties; an empty value removes a property. */
export function setProperties(root: XmlElement, values: NameValues, isForced: boolean): Edit {
  const findings = startFindings(isForced);
  const sets = plainBlocks(sectionOf(root, 'crm_config'), KIND);
  const removed = [...values].filter(([, value]) => value === '').map(([name]) => name);
  checkRemovals(sets, removed, findings);
  checkProperties(root, values, findings);
  return conclude(findings, withUncheckedProperties(root, values));
}

/** Also sets properties that Pacemaker does not define. An empty value removes a property. */
export function withUncheckedProperties(root: XmlElement, values: NameValues): XmlElement {
  const ids = idsOf(root);
  const given = new Map([...values].filter(([, value]) => value !== ''));
  return withSection(root, 'crm_config', (section) =>
    plainBlocks(section, KIND).length === 0
      ? withChild(section, blockWithId(KIND, takeId(ids, FIRST_SET), given, ids))
      : withValues(section, { kind: KIND, values }, ids),
  );
}

/** Removes cluster properties, so that their defaults apply. */
export const unsetProperties = (
  root: XmlElement,
  names: readonly string[],
  isForced: boolean,
): Edit => setProperties(root, new Map(names.map((name) => [name, ''])), isForced);

function checkRemovals(
  sets: readonly XmlElement[],
  names: readonly string[],
  findings: Findings,
): void {
  const present = sets.flatMap(pairsOf).map(([name]) => name);
  const absent = names.filter((name) => !present.includes(name));
  if (absent.length === 0) return;
  const [set, ...others] = sets;
  const where =
    set === undefined || others.length > 0 ? 'the configuration' : `property set "${idOf(set)}"`;
  refuseUnlessForced(
    findings,
    'edit-unknown',
    `${absent.map((name) => `"${name}"`).join(', ')} cannot be removed: not set in ${where}; "geo property config" lists the properties that are set`,
  );
}

function checkProperties(root: XmlElement, values: NameValues, findings: Findings): void {
  const given = [...values].filter(([, value]) => value !== '');
  for (const [name] of given.filter(([one]) => setByCluster.includes(one))) {
    // An embedded site has no Corosync from which the cluster could have its name.
    if (name === 'cluster-name' && isEmbedded(root)) continue;
    refuse(
      findings,
      'edit-option',
      `property "${name}" is set by the cluster itself and cannot be changed`,
    );
  }
  for (const [name, value] of given) {
    const [section, today] = movedTo.get(name) ?? [];
    if (today === undefined) continue;
    const noun = section === 'op_defaults' ? 'resource op' : 'resource';
    const message = `property "${name}" has no effect since Pacemaker 2; instead: geo ${noun} defaults update ${today}=${value}`;
    refuseUnlessForced(findings, 'edit-option', message);
  }
  checkNames(
    given
      .map(([name]) => name)
      .filter((name) => !setByCluster.includes(name) && !movedTo.has(name)),
    { where: 'cluster properties', allowed: [...clusterProperties.keys()], isForceable: true },
    findings,
  );
  for (const [name, value] of given) {
    const facts = clusterProperties.get(name);
    if (facts === undefined) continue;
    const expected = expectedInstead(facts, value);
    if (expected === null) continue;
    refuseUnlessForced(
      findings,
      'edit-value',
      `property ${name}: "${value}" is invalid, expected ${expected}`,
    );
  }
}

const isEmbedded = (root: XmlElement): boolean =>
  propertiesOf(root).get('cluster-infrastructure') === EMBEDDED_INFRASTRUCTURE;

/** All properties that are set, with the values that win. */
export function propertiesOf(root: XmlElement): ReadonlyMap<string, string> {
  const set = new Map<string, string>();
  const blocks = childrenNamed(sectionOf(root, 'crm_config'), 'cluster_property_set');
  for (const block of byPrecedence(blocks)) {
    for (const [name, value] of pairsOf(block)) if (!set.has(name)) set.set(name, value);
  }
  return set;
}
