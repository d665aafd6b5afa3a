// Gives all property tests the same inputs in every run. GEOBOOTH_SEED selects other inputs.
import fc from 'fast-check';

const seed = process.env['GEOBOOTH_SEED'] ?? '1';
if (!/^-?\d{1,10}$/.test(seed))
  throw new Error(`GEOBOOTH_SEED must be an integer of up to ten digits, not "${seed}"`);

// Without the second option, fast-check draws at most ten elements, whatever `maxLength` a test names.
fc.configureGlobal({ seed: Number(seed), defaultSizeToMaxWhenMaxSpecified: true });
