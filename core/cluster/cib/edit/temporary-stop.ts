/**
 * Stops resources for a short time, while their definition is replaced. The stop is a `target-role` whose rule ends at a
 * date. If the process that renews the date dies, the cluster starts the resources again, and no operator is needed.
 */
import {
  attribute,
  childElements,
  childrenNamed,
  descendantsNamed,
  element,
  withChildren,
  type XmlElement,
} from '../../xml/element.ts';
import { idOf, withoutChildren, withPrimitives, withSection } from './document.ts';

export const TEMPORARY_STOP_S = 30;

/** This meta attribute tells a temporary stop from a resource that an operator has disabled. */
export const STOPPED_UNTIL = 'geobooth-stopped-until';

const PREFIX = 'geobooth-stop-';

const stopsOf = (primitive: XmlElement): readonly XmlElement[] =>
  childrenNamed(primitive, 'meta_attributes').filter((one) => idOf(one).startsWith(PREFIX));

const dateText = (epochS: number): string =>
  new Date(epochS * 1000).toISOString().replace('.000Z', 'Z');

/** The rule also has a start, so that a clock that is set back cannot extend the stop. */
function stopFor(name: string, nowEpochS: number): XmlElement {
  const id = `${PREFIX}${name}`;
  const end = dateText(nowEpochS + TEMPORARY_STOP_S);
  const dates = element('date_expression', {
    id: `${id}.dates`,
    operation: 'in_range',
    start: dateText(nowEpochS - TEMPORARY_STOP_S),
    end,
  });
  return element('meta_attributes', { id, score: 'INFINITY' }, [
    element('rule', { id: `${id}.rule`, score: 'INFINITY' }, [dates]),
    element('nvpair', { id: `${id}.role`, name: 'target-role', value: 'Stopped' }),
    element('nvpair', { id: `${id}.end`, name: STOPPED_UNTIL, value: end }),
  ]);
}

/** By primitive: when its stop ends, in epoch seconds. That time may have passed. */
export const temporaryStopsIn = (root: XmlElement): ReadonlyMap<string, number> =>
  new Map(
    descendantsNamed(root, 'primitive').flatMap((primitive) =>
      stopsOf(primitive)
        .flatMap((stop) => descendantsNamed(stop, 'date_expression'))
        .map((dates) => [idOf(primitive), Date.parse(attribute(dates, 'end') ?? '') / 1000]),
    ),
  );

/** Stops exactly these primitives, and ends the stops of all others. */
export const withTemporaryStops = (
  root: XmlElement,
  names: ReadonlySet<string>,
  nowEpochS: number,
): XmlElement =>
  withSection(root, 'resources', (section) =>
    withPrimitives(section, (primitive) => {
      const [name, old] = [idOf(primitive), stopsOf(primitive)];
      const plain = old.length === 0 ? primitive : withoutChildren(primitive, old);
      return names.has(name)
        ? withChildren(plain, [stopFor(name, nowEpochS), ...plain.children])
        : plain;
    }),
  );

export const withoutTemporaryStops = (root: XmlElement): XmlElement =>
  temporaryStopsIn(root).size === 0 ? root : withTemporaryStops(root, new Set(), 0);

/** For a configuration whose successor is saved already: what has stopped for the change must not start again. */
export const withLastingStops = (configuration: XmlElement, nowEpochS: number): XmlElement => {
  const ends = temporaryStopsIn(configuration);
  return withPrimitives(configuration, (primitive) => {
    const [stop] = stopsOf(primitive);
    if (stop === undefined || (ends.get(idOf(primitive)) ?? 0) < nowEpochS) return primitive;
    const lasting = withChildren(stop, childrenNamed(stop, 'nvpair'));
    return withChildren(
      primitive,
      childElements(primitive).map((one) => (one === stop ? lasting : one)),
    );
  });
};
