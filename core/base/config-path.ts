/** Resolves the name of a configuration as booth's option `-c` does. Its resource agent takes the same values. */

const CONFIG_FOLDER = '/etc/booth/';

/**
 * The file that `-c` names: a path if it contains `/`, else a name in /etc/booth, to which
 * `.conf` is added if it has no dot.
 */
export function configPath(argument = 'booth'): string {
  if (argument.includes('/')) return argument;
  return `${CONFIG_FOLDER}${argument}${argument.includes('.') ? '' : '.conf'}`;
}
