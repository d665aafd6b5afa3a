/** Rewrites the access rules of schemas before 2.0 as those of today, with the meaning that Pacemaker gives them. */
import {
  type XmlElement,
  type XmlNode,
  attribute,
  childrenNamed,
  element,
  withChildren,
} from '../../xml/element.ts';
import { idOf, sectionOf, withSection } from '../edit/document.ts';

const kinds = ['read', 'write', 'deny'];

/** `changes` gets a sentence if the document has such rules. */
export function withAclsOfToday(root: XmlElement, changes: string[]): XmlElement {
  if (childrenNamed(sectionOf(root, 'acls'), 'acl_user', 'acl_role').length === 0) return root;
  changes.push('acl_user is now acl_target, role_ref is role, and rights are acl_permission');
  return withSection(root, 'acls', (acls) => withChildren(acls, acls.children.flatMap(today)));
}

function today(of: XmlNode): readonly XmlNode[] {
  if (of.kind !== 'element') return [of];
  if (of.name === 'acl_user') return target(of);
  if (of.name === 'role_ref') return [{ ...of, name: 'role' }];
  return [kinds.includes(of.name) ? permission(of) : withChildren(of, of.children.flatMap(today))];
}

/** Only roles have rights today, so the rights of a user move to a role of its own. */
function target(user: XmlElement): readonly XmlElement[] {
  const children = user.children.flatMap(today);
  if (childrenNamed(user, ...kinds).length === 0)
    return [{ ...user, name: 'acl_target', children }];
  const id = `auto-${idOf(user)}`;
  return [
    { ...user, name: 'acl_target', children: [element('role', { id })] },
    element('acl_role', { id }, children),
  ];
}

function permission(of: XmlElement): XmlElement {
  const [reference, tag, name] = ['ref', 'tag', 'attribute'].map((one) => attribute(of, one));
  const start = { id: idOf(of), kind: of.name };
  if (reference !== null) return element('acl_permission', { ...start, reference });
  if (tag !== null)
    return element('acl_permission', { ...start, 'object-type': tag, attribute: name });
  const xpath = `${attribute(of, 'xpath') ?? ''}${name === null ? '' : `[@${name}]`}`;
  return element('acl_permission', { ...start, xpath });
}
