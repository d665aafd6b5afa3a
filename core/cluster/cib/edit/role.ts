/** Translates roles between today's names and the older `Master` and `Slave`, which old CIB schemas need. */
import { type XmlElement, attribute } from '../../xml/element.ts';
import { schemaOf } from '../schema/facts.ts';
import { type Findings, refuse, warn } from './document.ts';
import { parseRole } from '../role.ts';

export const roles = ['Started', 'Stopped', 'Promoted', 'Unpromoted'] as const;
export type Role = (typeof roles)[number];

/**
 * Reads a role in any letter case; null, with an error, for an unknown word. `Master` and `Slave` are accepted with a
 * warning. `where` begins the message.
 */
export function readRole(word: string, where: string, findings: Findings): Role | null {
  const role = parseRole(word);
  if (role !== null) {
    if (role.toLowerCase() !== word.toLowerCase())
      warn(findings, 'edit-deprecated', `${where}: role "${word}" is deprecated, use ${role}`);
    return role;
  }
  refuse(
    findings,
    'edit-value',
    `${where}: "${word}" is not a role, expected ${roles.slice(0, -1).join(', ')} or Unpromoted`,
  );
  return null;
}

/** Today's name for a role; any other text stays as it is. */
export const todaysRole = (word: string): string => parseRole(word) ?? word;

/** The role as the document's schema writes it: schemas before pacemaker-3.7 have only `Master` and `Slave`. */
export function roleWord(root: XmlElement, role: string): string {
  const schema = schemaOf(attribute(root, 'validate-with') ?? '');
  if (schema === null || schema >= 307) return role;
  return role === 'Promoted' ? 'Master' : role === 'Unpromoted' ? 'Slave' : role;
}
