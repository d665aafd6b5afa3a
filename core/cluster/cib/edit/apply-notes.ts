/**
 * Stores in the CIB what `geo apply` knows and status needs: which sites a run has skipped, and how the ring file wants
 * this site to differ from the others.
 *
 * Each note is a cluster property with JSON, keyed by ticket. A property outlasts restarts, is the same on all nodes,
 * and restarts nothing. `geo diff` and `geo export` ignore properties that Pacemaker does not define.
 */
import { isRecord, parseJsonObject } from '../../../base/json.ts';
import type { XmlElement } from '../../xml/element.ts';
import { propertiesOf, withUncheckedProperties } from './property.ts';

type ByTicket<T> = Readonly<Record<string, T>>;
type Properties = ReadonlyMap<string, string>;

export interface SkippedRun {
  /** The addresses of the sites that the run did not reach. */
  readonly sites: string[];
  /** If the notes of two sites disagree, that of the later run counts. */
  readonly epochMs: number;
}

export interface SiteOverrides {
  /** By resource: what `at` sets for this site, such as `agent`, `parameter ip`, `operation monitor` or `meta priority`. */
  readonly keys: Record<string, string[]>;
  /** The resources whose `sites` do not include this site. */
  readonly omitted: string[];
}

const SKIPPED = 'geobooth-skipped-sites';
const OVERRIDES = 'geobooth-site-overrides';

const textsIn = (value: unknown): string[] =>
  Array.isArray(value) ? value.filter((one) => typeof one === 'string') : [];

/** A note that was damaged by hand counts as missing. */
function notesIn<T>(
  text: string | undefined,
  read: (fields: Readonly<Record<string, unknown>>) => T | null,
): ReadonlyMap<string, T> {
  return new Map(
    Object.entries(parseJsonObject(text ?? '{}')).flatMap(([ticket, value]) => {
      const note = isRecord(value) ? read(value) : null;
      return note === null ? [] : [[ticket, note] as const];
    }),
  );
}

/** By ticket. `properties`: those of the cluster. */
export const skippedRuns = (properties: Properties): ReadonlyMap<string, SkippedRun> =>
  notesIn(properties.get(SKIPPED), ({ sites, epochMs }) =>
    typeof epochMs === 'number' && Number.isFinite(epochMs)
      ? { sites: textsIn(sites), epochMs }
      : null,
  );

/** By ticket. `properties`: those of the cluster. */
export const siteOverrides = (properties: Properties): ReadonlyMap<string, SiteOverrides> =>
  notesIn(properties.get(OVERRIDES), ({ keys, omitted }) => ({
    keys: Object.fromEntries(
      Object.entries(isRecord(keys) ? keys : {}).map(([id, names]) => [id, textsIn(names)]),
    ),
    omitted: textsIn(omitted),
  }));

/** By ticket: the addresses of the sites that have missed a run. */
export const skippedSitesIn = (root: XmlElement): Record<string, string[]> =>
  Object.fromEntries(
    [...skippedRuns(propertiesOf(root))].map(([ticket, { sites }]) => [ticket, sites]),
  );

export const siteOverridesIn = (root: XmlElement): Record<string, SiteOverrides> =>
  Object.fromEntries(siteOverrides(propertiesOf(root)));

/**
 * Notes the sites that a run has skipped. An empty list clears the note of its ticket, and other tickets keep theirs.
 * `epochMs`: when the run began, the same at all sites. Returns `root` itself if nothing changes.
 */
export const withSkippedSites = (
  root: XmlElement,
  skipped: ByTicket<readonly string[]>,
  epochMs: number,
): XmlElement =>
  withNotes(
    root,
    SKIPPED,
    Object.entries(skipped).map(([ticket, sites]) => [
      ticket,
      sites.length === 0 ? undefined : { sites: sites.toSorted(), epochMs },
    ]),
  );

/** Empty overrides clear the note of their ticket, and other tickets keep theirs. Returns `root` itself if nothing changes. */
export const withSiteOverrides = (
  root: XmlElement,
  overrides: ByTicket<SiteOverrides>,
): XmlElement =>
  withNotes(
    root,
    OVERRIDES,
    Object.entries(overrides).map(([ticket, { keys, omitted }]) => [
      ticket,
      Object.keys(keys).length + omitted.length === 0 ? undefined : { keys, omitted },
    ]),
  );

/** Two rings may share a cluster, so only the given tickets are changed. */
function withNotes(
  root: XmlElement,
  name: string,
  notes: readonly (readonly [string, object | undefined])[],
): XmlElement {
  const present = propertiesOf(root).get(name) ?? '{}';
  const text = JSON.stringify({ ...parseJsonObject(present), ...Object.fromEntries(notes) });
  if (text === present) return root;
  return withUncheckedProperties(root, new Map([[name, text === '{}' ? '' : text]]));
}

/** A meta attribute: `geo apply` has created the resource, so `--prune` may remove it. */
export const OWN_META = 'geobooth-applied';
