/** Checks the key `was`, so that each previous name leads to exactly one ticket or resource. */
import { excerpt } from '../../ring/config/excerpt.ts';
import type { Path } from './read-yaml.ts';
import { dataResourcesIn, type FileScene, listOf } from './wanted-site.ts';

interface Named {
  readonly name: string;
  readonly was?: string | undefined;
  readonly path: Path;
}

export function checkRenames(scene: FileScene): void {
  const tickets = Object.entries(scene.content.tickets ?? {});
  checkKind(
    'ticket',
    tickets.map(([name, { was }]) => ({ name, was, path: ['tickets', name] })),
    scene,
  );
  checkKind(
    'resource',
    tickets.flatMap(([ticket, fields]) => [
      ...dataResourcesIn(ticket, fields, scene).map((name) => ({ name, path: [] })),
      ...(fields.resources ?? []).map(({ name, was }, index) => ({
        name,
        was,
        path: ['tickets', ticket, 'resources', index],
      })),
    ]),
    scene,
  );
}

function checkKind(kind: string, all: readonly Named[], { content, refuse }: FileScene): void {
  const names = new Set(all.map(({ name }) => name));
  const ignored = new Set(listOf(content.ignore));
  const successors = new Map<string, string>();
  for (const { name, was, path } of all) {
    if (!was) continue;
    const [at, old, rival] = [[...path, 'was'], excerpt(was), successors.get(was)];
    if (was === name) refuse(at, `was must be the previous name of ${name}, not its current name`);
    else if (names.has(was))
      refuse(
        at,
        `${name} cannot be the new name of ${old}, because the file still has that ${kind}; remove the ${kind} or this key`,
      );
    else if (ignored.has(was))
      refuse(
        at,
        `${name} cannot be the new name of ${old}, because that is listed under ignore; remove it there`,
      );
    else if (rival !== undefined)
      refuse(at, `${old} is already renamed to ${rival}; remove one of the two`, 'apply-duplicate');
    successors.set(was, rival ?? name);
  }
}
