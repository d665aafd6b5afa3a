/** Lists the resources of a ticket for `geo export`, in an order in which all sites can start them. */
import type { TiedResource } from '../model.ts';
import { mapValues } from '../parts.ts';
import {
  hideSecrets,
  type Fields,
  withOverrides,
  leaveOut,
  type Exporting,
} from './export-fields.ts';
import { surveyedCluster, sitesOf } from './plan.ts';

/** By the name of the site. */
type Copies = ReadonlyMap<string, TiedResource>;

/** `above`: the resource of the ticket's data, if the file has it. */
export function exportResources(
  ticket: string,
  above: readonly string[],
  scene: Exporting,
): readonly Fields[] {
  const sites = sitesOf(scene.survey);
  const ordered = inStartOrder(copiesOf(ticket, scene), scene);
  const exported = new Set([...above, ...ordered.keys()]);
  const previous = new Map(sites.map(({ label }) => [label, above]));
  return [...ordered].map(([name, copies]) => {
    const fields = [...copies].map(([label, resource]) => {
      const after = resource.after.filter((one) => exported.has(one));
      const isUsual = after.join() === previous.get(label)?.join();
      previous.set(label, [name]);
      return [label, { ...fieldsOf(resource, scene), after: isUsual ? undefined : after }] as const;
    });
    return {
      name,
      agent: [...copies.values()][0]?.agent,
      ...(copies.size < sites.length ? { sites: [...copies.keys()] } : {}),
      ...withOverrides(fields),
    };
  });
}

function copiesOf(ticket: string, scene: Exporting): Map<string, Copies> {
  const all = sitesOf(scene.survey).flatMap((site) =>
    (surveyedCluster(site)?.found.resources ?? []).map((resource) => ({
      label: site.label,
      resource,
    })),
  );
  const found = new Map<string, Copies>();
  for (const { label, resource } of all.filter((one) => one.resource.ticket === ticket))
    found.set(resource.name, new Map(found.get(resource.name)).set(label, resource));
  for (const { resource } of all)
    if (resource.ticket !== ticket && found.has(resource.name))
      leaveOut(resource.name, 'the sites tie it to different tickets', scene);
  return new Map([...found].filter(([name]) => !scene.ignored.has(name)));
}

function inStartOrder(waiting: Map<string, Copies>, scene: Exporting): ReadonlyMap<string, Copies> {
  const ordered = new Map<string, Copies>();
  for (;;) {
    const next = [...waiting].find(([, copies]) =>
      [...copies.values()].every(({ after }) => after.every((first) => !waiting.has(first))),
    );
    if (next === undefined) break;
    ordered.set(...next);
    waiting.delete(next[0]);
  }
  for (const name of waiting.keys())
    leaveOut(name, 'the sites start it in different orders', scene);
  return ordered;
}

const fieldsOf = (
  { name, agent, parameters, secrets, operations, meta, clone, lossPolicy }: TiedResource,
  scene: Exporting,
): Fields => ({
  agent,
  parameters: hideSecrets(parameters, { owner: name, secrets }, scene),
  operations: mapValues(operations, (all) => (all.length === 1 ? all[0] : all)),
  meta,
  clone: clone ?? undefined,
  'loss-policy': lossPolicy ?? undefined,
});
