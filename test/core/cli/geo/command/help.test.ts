import { readFileSync, writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { commandList } from '../../../../../core/cli/geo/manual/command-list.ts';
import { follow, groupHelp, programHelp } from '../../../../../core/cli/terminal/command-tree.ts';
import { geo } from '../../../../../site/geo-with-kinds.ts';

const commandOf = (line: string) =>
  follow(geo, geo.respell?.(line.split(' ')) ?? []).found?.command;

test.each([
  ['join', 'booth join'],
  ['invite', 'booth invite'],
  ['grant', 'booth ticket grant'],
  ['revoke', 'booth ticket revoke'],
  ['move', 'booth ticket move'],
  ['drill', 'booth drill'],
  ['standby', 'booth site standby'],
  ['unstandby', 'booth site unstandby'],
  ['site standby', 'booth site standby'],
  ['ticket grant', 'booth ticket grant'],
  ['ticket standby', 'booth ticket standby'],
  ['member add', 'booth member add'],
  ['witness add', 'booth witness add'],
])('geo %s is geo %s', (short, long) => {
  expect(commandOf(long)).toBeDefined();
  expect(commandOf(short)).toBe(commandOf(long));
});

test('the help begins with the commands that a newcomer needs, each on one line', () => {
  const [, front = ''] = /^Every day:\n(.*)^Data:/ms.exec(programHelp(geo)) ?? [];
  expect([...front.matchAll(/^ +(\S+)/gm)].map(([, name]) => name).join(' ')).toBe(
    'status move history standby unstandby apply diff join invite doctor grant revoke',
  );
});

test('the two overviews together lead to every command', () => {
  const help = programHelp(geo) + groupHelp(geo, ['booth']);
  const names = geo.commands.map(({ name }) => name.split('|')[0] ?? '');
  const listed = (name: string) => (name.startsWith('booth ') ? name : name.split(' ')[0]);
  expect(names.filter((name) => !help.includes(`\n  ${listed(name)} `))).toEqual([]);
});

test('the manual lists every command', () => {
  const page = new URL('../../../../../docs/all-commands.md', import.meta.url);
  if (process.env['UPDATE'] === '1') writeFileSync(page, commandList(geo));
  expect(readFileSync(page, 'utf8')).toBe(commandList(geo));
});
