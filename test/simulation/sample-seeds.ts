/** The seeds of a test that draws random cases. The gate uses fixed ones, and the search sets GEOBOOTH_SEED. */
const wanted = process.env['GEOBOOTH_SEED'] ?? '';
if (!/^\d*$/.test(wanted)) throw new Error(`GEOBOOTH_SEED must be a number, not "${wanted}"`);

/** A fixed sample must also show that its cases reach what they test. A small random one may miss that by chance. */
export const isFixedSample = wanted === '';

export const sampleSeeds = (fixedFirst: number, count: number): number[] =>
  Array.from(
    { length: count },
    (_, index) => (isFixedSample ? fixedFirst : Number(wanted)) + index,
  );
