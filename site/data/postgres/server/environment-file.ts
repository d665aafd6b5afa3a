/** Reads Debian's file `environment`, which has the syntax of postgresql.conf. */
import { dirname, resolve } from 'node:path';

export type Pairs = readonly (readonly [name: string, value: string])[];

export interface Files {
  /** Empty: it is no file, or cannot be read. */
  readonly textOf: (path: string) => string;
  readonly namesIn: (folder: string) => readonly string[];
}

export interface EnvironmentFile {
  readonly pairs: Pairs;
  /** The lines that are left out. They are never quoted, because they may have a secret. */
  readonly faults: readonly string[];
}

const LINE =
  /^\s*([\w.-]+)(?:\s*=\s*|\s+(?![^\s#']*=))(?:'((?:[^'\\]|''|\\.)*)'|([^\s#'"]+))\s*(?:#.*)?$/s;

function includedBy(name: string, path: string, files: Files): readonly string[] | null {
  if (/^include(?:_if_exists)?$/i.test(name)) return [path];
  if (name.toLowerCase() !== 'include_dir') return null;
  const names = files.namesIn(path).filter((one) => /^[^.].*\.conf$/.test(one));
  return names.toSorted().map((one) => resolve(path, one));
}

/** `outer`: the files that have included this one. */
export function readEnvironmentFile(
  path: string,
  files: Files,
  outer: readonly string[] = [],
): EnvironmentFile {
  const text = files.textOf(path);
  const faulty = (fault: string): EnvironmentFile => ({ pairs: [], faults: [fault] });
  if (outer.includes(path)) return faulty(`${path} includes itself`);
  if (text.includes('\0')) return faulty(`${path} is not UTF-8 text`);
  const parts = text.split(/\r\n?|\n/).flatMap((line, index): readonly EnvironmentFile[] => {
    if (/^\s*(?:#|$)/.test(line)) return [];
    const where = `line ${String(index + 1)} of ${path}`;
    const [, name, quoted = '', plain] = LINE.exec(line) ?? [];
    if (name === undefined) return [faulty(`${where} does not have the form NAME = 'value'`)];
    const value =
      plain ?? quoted.replaceAll(/''|\\(.)/g, (_, escaped: string | undefined = "'") => escaped);
    if (value.includes('\uFFFD')) return [faulty(`${where} is not UTF-8 text`)];
    const included = includedBy(name, resolve(dirname(path), value), files);
    return (
      included?.map((one) => readEnvironmentFile(one, files, [...outer, path])) ?? [
        { pairs: [[name, value]], faults: [] },
      ]
    );
  });
  return {
    pairs: parts.flatMap(({ pairs }) => pairs),
    faults: parts.flatMap(({ faults }) => faults),
  };
}
