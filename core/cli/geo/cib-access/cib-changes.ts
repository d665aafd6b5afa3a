/** Lists what a change of the CIB has created, changed or removed, for the JSON report of a command. */
import { allResources, idOf, sectionOf } from '../../../cluster/cib/edit/document.ts';
import { nodeName } from '../../../cluster/cib/edit/node.ts';
import {
  attribute,
  childElements,
  childrenNamed,
  type XmlElement,
  writeXml,
} from '../../../cluster/xml/element.ts';
import type { Change, CibPart } from '../../terminal/terminal.ts';

/** The kind of the elements in each section. */
const sectionKinds: readonly (readonly [section: string, kind: CibPart])[] = [
  ['nodes', 'node'],
  ['constraints', 'constraint'],
  ['fencing-topology', 'fencing-level'],
  ['rsc_defaults', 'defaults'],
  ['op_defaults', 'defaults'],
  ['tags', 'tag'],
  ['alerts', 'alert'],
  ['acls', 'acl'],
];

/** In the order of the configuration; removed parts come last. */
export function cibChanges(before: XmlElement, next: XmlElement): readonly Change[] {
  const [old, now] = [partsOf(before), partsOf(next)];
  return [
    ...[...now].flatMap(([key, part]): readonly Change[] => {
      const was = old.get(key);
      if (was === undefined) return [changeOf(part, 'created')];
      return isSame(was.element, part.element) ? [] : [changeOf(part, 'changed')];
    }),
    ...[...old].filter(([key]) => !now.has(key)).map(([, part]) => changeOf(part, 'removed')),
  ];
}

interface Part {
  readonly kind: CibPart;
  readonly name: string;
  readonly element: XmlElement;
}

const changeOf = ({ kind, name }: Part, state: 'created' | 'changed' | 'removed'): Change => ({
  kind,
  name,
  state,
});

/** Both documents share most elements, whose text need not be compared. */
const isSame = (a: XmlElement, b: XmlElement): boolean => a === b || writeXml(a) === writeXml(b);

function partsOf(root: XmlElement): ReadonlyMap<string, Part> {
  const properties = childElements(sectionOf(root, 'crm_config')).flatMap((set) =>
    childrenNamed(set, 'nvpair'),
  );
  const templates = childrenNamed(sectionOf(root, 'resources'), 'template');
  const resources = [...allResources(root).map(({ element }) => element), ...templates];
  const parts: readonly Part[] = [
    ...properties.map((element): Part => ({
      kind: 'property',
      name: attribute(element, 'name') ?? '',
      element,
    })),
    ...resources.map((element): Part => ({ kind: 'resource', name: idOf(element), element })),
    ...sectionKinds.flatMap(([section, kind]) =>
      childElements(sectionOf(root, section)).map((element): Part => ({
        kind,
        name: kind === 'node' ? nodeName(element) : idOf(element),
        element,
      })),
    ),
  ];
  return new Map(parts.map((part) => [`${part.kind} ${part.name}`, part]));
}
