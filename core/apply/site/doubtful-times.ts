/** Finds times of operations that are valid, but probably have the wrong unit. */
import { problem, warning, type Problem } from '../../base/problem.ts';
import { spanMsOf } from '../../base/span.ts';
import { parseCibDurationMs } from '../../cluster/cib/value.ts';
import type { Operations, WantedResource } from '../model.ts';

/** No agent finishes within the first of these. */
const [IMPOSSIBLE_MS, SHORT_MS, LONG_MS] = [100, 1000, 3_600_000];

/** `present`: a timeout that the resource has already is not refused, so that other changes remain possible. */
export const doubtfulTimes = (
  { name, operations }: Pick<WantedResource, 'name' | 'operations'>,
  present: Operations,
): readonly Problem[] =>
  Object.entries(operations).flatMap(([action, all]) =>
    all.flatMap((options) =>
      ['timeout', 'interval'].flatMap((key) => {
        const text = options[key] ?? '';
        const spanMs = parseCibDurationMs(text);
        const isOneTime = key === 'interval' && spanMs === 0 && action !== 'monitor';
        const doubt = spanMs === null || isOneTime ? null : doubtAbout(key, text, spanMs);
        if (spanMs === null || doubt === null) return [];
        const isNew = !present[action]?.some((one) => spanMsOf(one[key] ?? '') === spanMs);
        const isImpossible = key === 'timeout' && spanMs > 0 && spanMs < IMPOSSIBLE_MS;
        return (isImpossible && isNew ? problem : warning)(
          'apply-value',
          `the ${action} ${key} of ${name} is ${text}, ${doubt}`,
        );
      }),
    ),
  );

function doubtAbout(key: string, text: string, spanMs: number): string | null {
  if (spanMs === 0 && key === 'interval')
    return 'so no failure would be noticed; give an interval such as 10s';
  if (spanMs < SHORT_MS)
    return 'which is less than a second; write s for seconds, or m for minutes';
  if (spanMs > LONG_MS && /^\d+$/.test(text))
    return 'which is more than an hour, because a number without a unit means seconds; add the unit';
  return text.includes('.') && spanMsOf(text) !== spanMs
    ? 'but the cluster drops the fraction; write a whole number of a smaller unit'
    : null;
}
