/** Shows differences and problems, without secrets. */
import type { WantedRing } from '../../../apply/file/wanted-ring.ts';
import { listOf } from '../../../apply/file/wanted-site.ts';
import type { RingPlan, PlannedDifference } from '../../../apply/ring/plan.ts';
import type { Problem } from '../../../base/problem.ts';
import { secretsIn, isSecretName } from '../../../host/without-secrets.ts';

/** A path is no secret, even if the name of its parameter says "password". */
export const looksSecret = (name: string, value: string): boolean =>
  (isSecretName(name) && !/^(?:\/[\w.-]+){2,}$|^(?:true|false|yes|no|on|off)$/.test(value)) ||
  secretsIn(value).length > 0;

const HIDDEN = '(secret)';

export const withoutSecretValues = (
  differences: readonly PlannedDifference[],
): readonly PlannedDifference[] =>
  differences.map((difference) => ({
    ...difference,
    details: difference.details.map((detail) => {
      const { key, from, to } = detail;
      const isSecret =
        detail.isSecret ||
        [from, to].some(
          (value) => value !== null && looksSecret(key === 'value' ? difference.name : key, value),
        );
      return isSecret ? { key, from: from && HIDDEN, to: to && HIDDEN, isSecret } : detail;
    }),
  }));

const SIGNS = { created: '+', changed: '~', removed: '-', unlisted: '?' } as const;

const shown = (value: string | null): string =>
  value === null ? '(not set)' : /^\s|\s$|\n/.test(value) ? JSON.stringify(value) : value;

function entryText({ state, kind, name, details, remark }: PlannedDifference): string {
  const texts = details.map(({ key, from, to }) => ({
    key,
    text: state === 'created' ? shown(to) : `${shown(from)} -> ${shown(to)}`,
  }));
  const after = texts.find(({ key }) => key === 'value')?.text ?? remark;
  return [
    `  ${SIGNS[state]} ${kind} ${name}${after === undefined ? '' : `: ${after}`}`,
    ...texts.flatMap(({ key, text }) => (key === 'value' ? [] : `      ${key}: ${text}`)),
  ].join('\n');
}

function grouped(
  pairs: readonly (readonly [string, string])[],
): readonly (readonly [string, readonly string[]])[] {
  const groups = new Map<string, Set<string>>();
  for (const [key, value] of pairs)
    groups.set(key, (groups.get(key) ?? new Set<string>()).add(value));
  return [...groups].map(([key, values]) => [key, [...values]]);
}

/** Hosts with the same difference share a heading. */
export function planText({
  differences,
  interruptions,
}: {
  readonly differences: readonly PlannedDifference[];
  readonly interruptions: RingPlan['interruptions'];
}): string {
  const entries = grouped([
    ...withoutSecretValues(differences).map((one) => [entryText(one), one.place] as const),
    ...interruptions.map(({ what, place }) => [`  ! ${what}`, place] as const),
  ]);
  return grouped(entries.map(([text, places]) => [places.toSorted().join(', '), text]))
    .map(([places, texts]) => `${places}:\n${texts.join('\n')}\n`)
    .join('');
}

/** Joins equal problems of several hosts, names the file, and removes secrets that an agent may have repeated. */
export function shownProblems(
  problems: readonly Problem[],
  file: WantedRing | null,
): readonly Problem[] {
  const all = (file?.members ?? []).flatMap(({ site }) => [
    site.settings,
    ...site.resources.map((one) => one.parameters),
    ...site.databases.map((one) => one.settings),
  ]);
  const secrets = all.flatMap(({ values, secrets: names }) =>
    names.flatMap((name) => values[name] ?? []),
  );
  const keyOf = ({ code, message, where }: Problem): string =>
    JSON.stringify([code, message, where]);
  const places = new Map(
    grouped(problems.flatMap((one) => (one.member ? [[keyOf(one), one.member]] : []))),
  );
  return [...new Map(problems.map((one) => [keyOf(one), one]))].map(
    ([key, { member: _, ...found }]) => ({
      ...found,
      message: [
        ...listOf(places.get(key)?.join(', ')),
        secrets.reduce((text, secret) => text.replaceAll(secret, HIDDEN), found.message),
      ].join(': '),
      ...(found.where === undefined || file === null
        ? {}
        : { where: { file: file.path, ...found.where } }),
    }),
  );
}
