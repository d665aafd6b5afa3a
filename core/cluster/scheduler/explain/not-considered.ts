/** Names what a plan does not consider although Pacemaker would, so that no simulation passes for more than it is. */
import type { Cib } from '../../cib/model.ts';
import { placedIn } from '../../cib/query.ts';
import { SCORE_INFINITY } from '../../cib/value.ts';
import { isUniqueByDefault } from '../cluster/clone-settings.ts';
import { containerParameters } from '../cluster/container.ts';
import { isBefore, versionOf } from '../cluster/pacemaker-version.ts';

export function leftOut(cib: Cib): readonly string[] {
  const version = versionOf(cib);
  return [
    ...cib.bundles
      .filter((bundle) => containerParameters(bundle, 0).size === 0)
      .map(({ id }) => `restarts of bundle "${id}" after a change of its containers`),
    ...invalidGuests(cib),
    ...(version === null || isBefore(version, [2, 1, 7])
      ? [...ignoredByGroups(cib), ...ignoredByBundles(cib)]
      : []),
    ...(version === null || isBefore(version, [3, 0, 0]) ? clonesTakenForUnique(cib) : []),
  ];
}

/** Pacemaker makes no guest node of these, or another one than was meant. */
const invalidGuests = ({ resources, nodeStates }: Cib): readonly string[] =>
  resources.flatMap((top) =>
    placedIn(top).flatMap(({ primitive: { id, metaAttributes } }) => {
      const name = metaAttributes.get('remote-node');
      if (name === undefined) return [];
      const isMember = nodeStates.some(
        (node) => node.name === name && node.isControllerOnline && !node.isRemote,
      );
      if (top.kind !== 'clone' && name !== id && !isMember) return [];
      const why = top.kind === 'clone' ? 'a clone cannot be a guest node' : 'that name is taken';
      return `that remote-node=${name} of "${id}" is invalid: ${why}`;
    }),
  );

const clonesTakenForUnique = (cib: Cib): readonly string[] =>
  cib.resources
    .filter((resource) => resource.kind === 'clone' && isUniqueByDefault(cib, resource))
    .map(
      ({ id }) =>
        `that Pacemaker before 3.0 runs one instance of clone "${id}" on a node, unless globally-unique is true`,
    );

/** Older versions place a group by its first member, and stop later ones that cannot run there. */
function ignoredByGroups({ resources, colocations }: Cib): readonly string[] {
  const groups = new Map(
    resources.flatMap((resource) =>
      resource.kind === 'group' ? resource.members.map(({ id }) => [id, resource] as const) : [],
    ),
  );
  return colocations.flatMap(({ dependent, primary, score, dependentRole }) => {
    const group = groups.get(dependent);
    const isBinding = score >= SCORE_INFINITY && (dependentRole ?? 'Started') === 'Started';
    const isInside = group === undefined || groups.get(primary) === group;
    if (isInside || !isBinding || group.members[0]?.id === dependent) return [];
    return [
      `that Pacemaker before 2.1.7 ignores the colocation of "${dependent}" when it places group "${group.id}"`,
    ];
  });
}

const ignoredByBundles = ({ bundles, colocations }: Cib): readonly string[] =>
  bundles.flatMap(({ id }) =>
    colocations
      .filter(
        ({ dependent, primary, dependentRole, primaryRole }) =>
          (dependent === id && dependentRole === 'Promoted') ||
          (primary === id && primaryRole === 'Promoted'),
      )
      .map(
        (colocation) =>
          `that Pacemaker before 2.1.7 places the containers of bundle "${id}" without regard to the role in colocation "${colocation.id}"`,
      ),
  );
