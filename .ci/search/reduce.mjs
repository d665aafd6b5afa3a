// Shortens a failing order of faults. Each attempt takes minutes and may not repeat the failure, so it makes only a few.

/** The faults that a failed run has played, if it names them. */
export const faultsIn = (output) => /GEOBOOTH_FAULTS="([^"]+)"/.exec(output)?.[1].split(';') ?? [];

/** Returns the shortest of the last one, two or four faults that `fails`, or else all of them. */
export async function reduce(faults, fails) {
  for (const count of [1, 2, 4].filter((one) => one < faults.length))
    if (await fails(faults.slice(-count))) return faults.slice(-count);
  return faults;
}
