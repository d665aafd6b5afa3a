/** Writes a file so that other readers of YAML, such as Ansible, also keep `no` and `010` as text. */
import { stringify } from 'yaml';

/** These need no quotes, because every reader writes them back as they are. */
function plain(_: unknown, value: unknown): unknown {
  if (value === 'true' || value === 'false') return value === 'true';
  return typeof value === 'string' && /^(?:0|[1-9]\d{0,8})$/.test(value) ? Number(value) : value;
}

export const yamlText = (content: unknown, comments: readonly string[]): string =>
  comments.map((line) => `# ${line.replaceAll(/\s+/g, ' ')}\n`).join('') +
  stringify(content, plain, {
    compat: 'yaml-1.1',
    lineWidth: 0,
    aliasDuplicateObjects: false,
    blockQuote: false,
  });
