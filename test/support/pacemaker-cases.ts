// Reads Pacemaker's regression cases. Tests that use them must declare the requirement `pacemaker-cases`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pacemakerCases } from './machine.ts';

const incomplete = (what: string): Error =>
  new Error(
    `${String(pacemakerCases)} has no ${what}. Correct GEOBOOTH_PACEMAKER_CASES, see test/README.md`,
  );

export function casePath(name: string): string {
  if (pacemakerCases === null || !existsSync(join(pacemakerCases, name))) throw incomplete(name);
  return join(pacemakerCases, name);
}

export const readCaseFile = (name: string): string => readFileSync(casePath(name), 'utf8');

export function caseCibs(): readonly { readonly name: string; readonly text: string }[] {
  const names = readdirSync(casePath('xml')).filter((name) => name.endsWith('.xml'));
  if (names.length === 0) throw incomplete('CIB in xml/');
  return names.map((name) => ({ name, text: readCaseFile(`xml/${name}`) }));
}
