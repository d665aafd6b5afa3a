/** Derives from the settings of a server which files, programs and libraries it needs. */
import type { Lack } from '../documents/host.ts';

/** Each standby takes one and a new copy two. A keeper that finds no other free connection takes one too. */
export const sendersNeeded = (sites: number): number => Math.max(4, sites + 1);

export const IGNORED_DELAY: Lack = {
  id: 'delay',
  kind: 'unknown',
  problem:
    'geobooth overrides recovery_min_apply_delay, because a standby must be able to take over at once',
  remedy: 'remove that setting, and keep a delayed replica outside of the ring',
};

export interface FileNeed {
  /** The need is met if one of these passes the test. */
  readonly paths: readonly string[];
  readonly test: 'exists' | 'readable' | 'writable' | 'executable';
  /** Such as `the program wal-g`. It is the same at all sites. */
  readonly what: string;
  readonly neededBy: string;
  /** It may be something else than a file of this host, such as a word of a command. */
  readonly isGuess: boolean;
}

export interface LibraryNeed {
  readonly name: string;
  readonly neededBy: string;
  /** The C functions that it must have. */
  readonly functions: readonly string[];
}

export interface NamedSetting {
  readonly name: string;
  readonly value: string;
}

export interface Surroundings {
  readonly pgdata: string;
  /** Including PATH. */
  readonly variables: Readonly<Record<string, string>>;
}

const listIn = (value: string): readonly string[] =>
  (value.match(/"[^"]*"|[^,\s][^,]*/g) ?? [])
    .map((one) => one.trim().replaceAll('"', ''))
    .filter((one) => one !== '');

export const librariesIn = (settings: readonly NamedSetting[]): readonly LibraryNeed[] =>
  settings
    .filter(({ name }) => /^\w+_librar(?:y|ies)$/.test(name))
    .flatMap(({ name: neededBy, value }) =>
      listIn(value).map((name) => ({
        name:
          neededBy === 'local_preload_libraries' && !name.includes('/')
            ? `$libdir/plugins/${name}`
            : name,
        neededBy,
        functions: [],
      })),
    );

/** The same for all the ways to write the name of a library. */
export const plainLibraryName = (name: string): string =>
  name.replace(/^\$libdir\//, '').replace(/\.so$/, '');

/** Where the server looks for a library, as in its dfmgr.c. From version 18, it ignores `$libdir/` before a simple name. */
export function libraryPaths(
  given: string,
  server: { readonly libdir: string; readonly searchPath: string; readonly major: number },
): readonly string[] {
  const name = server.major >= 18 ? given.replace(/^\$libdir\/(?=[^/]*$)/, '') : given;
  const folders = new Set([...server.searchPath.split(':'), '$libdir']);
  const paths = name.includes('/') ? [name] : [...folders].map((folder) => `${folder}/${name}`);
  return ['', '.so'].flatMap((suffix) =>
    paths.map((path) => path.replace(/^\$libdir/, () => server.libdir) + suffix),
  );
}

const DICTIONARY_FILES: Readonly<Record<string, string>> = {
  dictfile: 'dict',
  afffile: 'affix',
  stopwords: 'stop',
  synonyms: 'syn',
  rules: 'rules',
};

/** The files in tsearch_data that the options of a text search dictionary name. */
export const dictionaryFiles = (template: string, options: string): readonly string[] =>
  [...options.matchAll(/(\w+)"? = '?(\w+)/g)].flatMap(([, option = '', base = '']) => {
    const suffix = DICTIONARY_FILES[option.toLowerCase()];
    if (suffix === undefined) return [];
    return `${base}.${suffix === 'dict' && template === 'thesaurus' ? 'ths' : suffix}`;
  });

/** The server creates these, or geobooth overrides them. */
const NOT_NEEDED =
  /^(?:external_pid_file|promote_trigger_file|stats_temp_directory|log_directory|data_directory|config_file)$/;

/** Any setting may name a file, also one of an extension. */
export function filesIn(
  settings: readonly NamedSetting[],
  surroundings: Surroundings,
): readonly FileNeed[] {
  const isOff = (name: string): boolean =>
    settings.some((one) => one.name === name && /^(?:off|false|no|0)$/i.test(one.value));
  return settings.flatMap(({ name, value }): readonly FileNeed[] => {
    if (value === '' || NOT_NEEDED.test(name) || /_librar(?:y|ies)$/.test(name)) return [];
    if (name.startsWith('ssl_') && isOff('ssl')) return [];
    if (name === 'archive_command' && isOff('archive_mode')) return [];
    if (name.endsWith('_command')) return needsOfCommand(name, value, surroundings);
    const isTls = /^ssl_\w+_(?:file|dir)$/.test(name);
    const path = value.replace(/^FILE:/, '');
    if (!isTls && !/^\/[^\s,:%]+$/.test(path)) return [];
    const paths = [path.startsWith('/') ? path : `${surroundings.pgdata}/${path}`];
    // The id must not depend on the path, because each host may keep such a file elsewhere.
    return [
      { paths, test: 'readable', what: `the file of ${name}`, neededBy: '', isGuess: !isTls },
    ];
  });
}

const SHELL_KEYWORDS = /^(?:if|then|elif|else|while|until|do|!|\{|exec|command|time)$/;
/** Commands of the shell itself, and programs whose arguments need not exist. */
const WITHOUT_NEEDS =
  /^(?:test|\[\[?|:|true|false|echo|printf|exit|export|set|unset|umask|ulimit|read|trap|wait|eval|for|case|esac|fi|done|\}|mkdir|touch|rm)$/;
const VOLATILE = /^\/(?:tmp|run|dev|proc|var\/(?:log|lock|tmp|run))(?:\/|$)/;
const TOKEN = /\d*[<>]+&?|[;&|()\n]+|(?:'[^']*'|"[^"]*"|[^\s;&|()<>'"])+/g;

/** The words of each simple command, without redirections and leading assignments. */
function simpleCommands(line: string, { variables }: Surroundings): readonly string[][] {
  const commands: string[][] = [[]];
  let isRedirected = false;
  for (const token of line.match(TOKEN) ?? []) {
    const words = commands.at(-1) ?? [];
    const isPrefix = words.length === 0 && (SHELL_KEYWORDS.test(token) || /^\w+=/.test(token));
    const isRedirection = /^\d*[<>]/.test(token);
    if (/^[;&|()\n]/.test(token)) commands.push([]);
    else if (!isRedirection && !isPrefix) {
      const word = token
        .replaceAll(/['"]/g, '')
        .replaceAll(/\$(?:(\w+)|\{(\w+)[^}]*\})/g, (all, plain?: string, braced?: string) => {
          const value = variables[plain ?? braced ?? ''];
          return value?.startsWith('/') === true ? value : all;
        });
      if (!isRedirected || (words.length > 0 && word.includes('%'))) words.push(word);
    }
    isRedirected = isRedirection;
  }
  return commands;
}

/** Only the first word of a command is certainly a program. Any other word counts only if the primary has such a program or file. */
function needsOfCommand(
  neededBy: string,
  line: string,
  surroundings: Surroundings,
): readonly FileNeed[] {
  const commands = simpleCommands(line, surroundings);
  const program = (word: string, isGuess: boolean): readonly FileNeed[] => {
    if (!/^[\w/][\w./+-]*$/.test(word) || /^[^/].*\//.test(word) || word === 'cd') return [];
    const folders = (surroundings.variables['PATH'] ?? '').split(':');
    const paths = word.startsWith('/') ? [word] : folders.map((folder) => `${folder}/${word}`);
    return [{ paths, test: 'executable', what: `the program ${word}`, neededBy, isGuess }];
  };
  const created = commands.filter(([first]) => first === 'mkdir').flat();
  const argument = (word: string): readonly FileNeed[] => {
    const [, fixed, rest] = /^(?:[\w-]+=|file:\/\/)?(\/[^%$*`\s]*)(.*)$/.exec(word) ?? [];
    if (fixed === undefined) return program(word, true);
    const path = rest === '' ? fixed : fixed.replace(/\/[^/]*$/, '');
    if (path === '' || (rest === '' && VOLATILE.test(path))) return [];
    if (created.some((folder) => folder.startsWith(path))) return [];
    const test = rest !== '' && neededBy === 'archive_command' ? 'writable' : 'exists';
    return [{ paths: [path], test, what: path, neededBy, isGuess: true }];
  };
  return commands.flatMap(([first = '', ...rest]) =>
    WITHOUT_NEEDS.test(first) ? [] : [...program(first, false), ...rest.flatMap(argument)],
  );
}
