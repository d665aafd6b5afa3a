/** Begins or ends the standby of a site. */
import { ok } from '../../../base/problem.ts';
import type { XmlElement } from '../../xml/element.ts';
import { SITE_STANDBY } from '../site-standby.ts';
import type { Edit } from './document.ts';
import { setProperties } from './property.ts';

export function setSiteStandby(root: XmlElement, isOn: boolean): Edit {
  // Pacemaker does not know the property, which is no reason for a warning here.
  const edit = setProperties(root, new Map([[SITE_STANDBY, isOn ? 'true' : '']]), true);
  return edit.ok ? ok({ ...edit.value, warnings: [] }) : edit;
}
