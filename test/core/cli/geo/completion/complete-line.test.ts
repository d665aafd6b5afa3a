import { expect, test } from 'vitest';
import type { CommandFacts } from '../../../../../core/cli/geo/completion/command-facts.ts';
import { completeLine } from '../../../../../core/cli/geo/completion/complete-line.ts';

const command = (name: string, takes: string): CommandFacts => ({
  names: [name],
  takes,
  does: `does ${name}`,
  options: [
    { spellings: ['-c', '--config'], value: 'file', help: 'the ring' },
    { spellings: ['--node'], value: 'node', help: 'another one' },
    { spellings: ['--full'], value: null, help: 'more' },
  ],
  examples: [],
});

const commands = [
  command('booth ticket grant', '<ticket> [<site>]'),
  command('booth ticket revoke', '<ticket>'),
  command('tag create', '<tag> <id>...'),
  command('tag', ''),
  command('order', '<id> [kind=<kind>] [<option>=<value>...]'),
];
const names: Readonly<Record<string, readonly string[]>> = {
  ticket: ['ticket-a', 'web'],
  site: ['192.0.2.11', 'other'],
  node: ['alpha'],
  id: ['web', 'db'],
  kind: ['Optional', 'Mandatory'],
  option: ['score=', 'symmetrical=true', 'symmetrical=false'],
};

/** The last word is the one that is being typed. */
test.each<[line: string, words: string]>([
  ['', 'booth tag order'],
  ['b', 'booth'],
  ['booth ', 'ticket'],
  ['booth ticket ', 'grant revoke'],
  ['booth ticket grant ', 'ticket-a web'],
  ['booth ticket grant w', 'web'],
  ['booth ticket grant web ', '192.0.2.11 other'],
  ['booth ticket grant web other ', ''],
  ['booth --full ticket --node alpha grant web o', 'other'],
  ['help booth ticket r', 'revoke'],
  ['tag ', 'create'],
  ['tag create t web d', 'db'],
  ['tag create --', '--config --node --full --help'],
  ['tag create --node ', 'alpha'],
  ['tag create --node=', '--node=alpha'],
  ['tag create -c ', ':files'],
  ['order web ', 'kind= score= symmetrical='],
  ['order web kind=', 'kind=Optional kind=Mandatory'],
  ['order web symmetrical=f', 'symmetrical=false'],
  ['unknown ', ''],
])('"%s"', (line, words) => {
  const typed = line.split(' ');
  const { suggestions, isFileWanted } = completeLine(
    commands,
    typed.slice(0, -1),
    typed.at(-1) ?? '',
    (kind) => (kind === 'file' ? null : (names[kind] ?? [])),
  );
  const found = [...(isFileWanted ? [':files'] : []), ...suggestions.map(({ word }) => word)];
  expect(found.join(' ')).toBe(words);
});
