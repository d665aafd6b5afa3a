/** Says what a forced grant may lose. */
import { warning, type Problem } from '../../base/problem.ts';
import type { CopiesDocument } from './copies-document.ts';

/** Empty: the ring knows of no data for the ticket. */
export function dataAtRisk({ sites, hasFloor }: CopiesDocument, site: string): readonly Problem[] {
  const text = sites.some(({ address, isBehind }) => address === site && isBehind)
    ? `the copy of the data at ${site} is behind; a forced grant loses the acknowledged writes that it lacks`
    : hasFloor === true
      ? `a forced grant does not check that the data at ${site} is complete; if it was restored from an older state, the later writes are lost`
      : null;
  return text === null ? [] : [warning('forced-loses-data', text)];
}

export const overlapRisk = warning(
  'forced-may-overlap',
  'a forced grant waits for no other site; if one still runs the service, it runs twice, and the writes of one side are lost',
);
