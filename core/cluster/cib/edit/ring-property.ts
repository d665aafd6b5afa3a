/** Writes the cluster properties in which the daemon of a Pacemaker site leaves data for its other nodes. */
import { element, writeXml } from '../../xml/element.ts';

/** Input for `cibadmin --modify`. All properties of a ring are in one set of their own. */
export function ringPropertyText(ring: string, values: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(values).map(([id, value]) =>
    element('nvpair', { id, name: id, value }),
  );
  const set = element('cluster_property_set', { id: `geobooth-seat-${ring}-set` }, pairs);
  return writeXml(
    element('cib', {}, [element('configuration', {}, [element('crm_config', {}, [set])])]),
  );
}
