/** Rewrites words of pcs that mean something else in geo. */

/**
 * In `cluster cib` and `cluster cib-push` of pcs, `--config` takes no value and means the configuration section. In geo it
 * names a ring, and keeps that meaning where it has a value besides the file.
 */
export function respelled(argv: readonly string[]): readonly string[] {
  const at = argv.indexOf('--config');
  const words = argv.filter((word, index) => !word.startsWith('-') && argv[index - 1] !== '-f');
  const [noun, verb, ...rest] = words.filter((word) => !word.includes('='));
  if (at < 0 || noun !== 'cluster' || (verb !== 'cib' && verb !== 'cib-push')) return argv;
  const hasValue = /^[^-][^=]*$/.test(argv[at + 1] ?? '');
  const isFileNext = verb === 'cib-push' && rest.length === 1;
  return hasValue && !isFileNext ? argv : [...argv.toSpliced(at, 1), 'scope=configuration'];
}
