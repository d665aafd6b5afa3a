/** Reads the names of resource roles. */
import type { ResourceRole } from './model.ts';

const roles: ReadonlyMap<string, ResourceRole> = new Map<string, ResourceRole>([
  ['stopped', 'Stopped'],
  ['started', 'Started'],
  ['unpromoted', 'Unpromoted'],
  ['slave', 'Unpromoted'],
  ['promoted', 'Promoted'],
  ['master', 'Promoted'],
]);

/** Parses a role in any letter case, also the older `Master` and `Slave`; null for an unknown word. */
export const parseRole = (text: string): ResourceRole | null =>
  roles.get(text.toLowerCase()) ?? null;
