/** How a release reads booth.conf and NAME.local.conf: the values, and what it refuses where. */
import { textOf, type Files } from './host-files.ts';
import { type Answer, type SandboxFile, runLines } from './run-lines.ts';
import { makeFolder, removeSandbox } from './sandbox.ts';

export interface ReadConfiguration {
  /** As `geo booth config --output-format json` prints it; null: it is refused. */
  readonly values: object | null;
  /** `FILE:LINE CODE`, of `geo check`. */
  readonly errors: readonly string[];
}

interface Problem {
  readonly code: string;
  readonly severity: string;
  readonly where?: { readonly file?: string; readonly line?: number };
}

/** Reads every NAME.conf of a folder, with the NAME.local.conf beside it. */
export async function readConfigurations(
  dist: string,
  folder: Files,
): Promise<ReadonlyMap<string, ReadConfiguration>> {
  const files = [...folder.keys()].filter((name) => name.endsWith('.conf'));
  const file = (text: string, mode: number): SandboxFile => ({ text, mode });
  const sandbox = makeFolder({
    ...Object.fromEntries(files.map((name) => [name, file(textOf(folder, name), 0o644)])),
    'ring.key': file('a key that is known to all', 0o600),
  });
  const names = files.filter((name) => !name.endsWith('.local.conf')).sort();
  const lines = names.flatMap((name) =>
    [['booth', 'config'], ['check']].map((words) => [
      'geo',
      ...words,
      '-c',
      `./${name}`,
      '--output-format',
      'json',
    ]),
  );
  const answers = await runLines({ dist, lines, sandbox }).finally(() => removeSandbox(sandbox));
  return new Map(
    names.map((name, index) => [name, readingOf(answers[2 * index], answers[2 * index + 1])]),
  );
}

function readingOf(config: Answer | undefined, check: Answer | undefined): ReadConfiguration {
  const { problems } = JSON.parse(check?.out ?? '') as { readonly problems: readonly Problem[] };
  return {
    values: config?.exit === 0 ? (JSON.parse(config.out) as object) : null,
    errors: problems
      .filter(({ severity }) => severity === 'error')
      .map(({ code, where }) => `${where?.file ?? ''}:${String(where?.line ?? '')} ${code}`),
  };
}

/** Key, scope, what it takes and its default, of the manual page; between them tabs. */
export function keysOf(manual: string): readonly string[] {
  const plain = manual.replaceAll('\\-', '-');
  return plain.split('\n.SH ').flatMap((section) => {
    const scope = /^(?:OPTIONS )?OF (?:THE )?(RING|A TICKET|ONE HOST)/.exec(section)?.[1];
    if (scope === undefined) return [];
    return [...section.matchAll(/\.TP\n\\fB(.+)\\fR\n(.*)/g)].map(([, key = '', text = '']) => {
      const [, takes = '', byDefault = ''] =
        /Takes: (.*?)\.(?: Default: (.*)\.)?$/.exec(text) ?? [];
      return [key, scope.toLowerCase(), takes, byDefault].join('\t');
    });
  });
}
