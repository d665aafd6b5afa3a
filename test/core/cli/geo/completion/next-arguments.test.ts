import { expect, test } from 'vitest';
import {
  alternativesOf,
  wordsAfter,
} from '../../../../../core/cli/geo/completion/next-arguments.ts';

const create =
  '<id> <agent> [<option>=<value>...] [op <operation> <option>=<value>...]... [clone|promotable [<clone id>]]';

test.each<[takes: string, written: string, next: string]>([
  ['', '', ''],
  ['<ticket> [<site>]', '', '<ticket>'],
  ['<ticket> [<site>]', 't', '<site>'],
  ['<ticket> [<site>]', 't s', ''],
  ['<id>...', 'a b c', '<id>'],
  ['<tag> [add <id>...] [remove <id>...]', 't', 'add remove'],
  ['<tag> [add <id>...] [remove <id>...]', 't add a', 'remove <id>'],
  ['<tag> [add <id>...] [remove <id>...]', 't remove a', '<id>'],
  ['sites <address> <address>... [arbitrators <address>...]', 'sites a', '<address>'],
  ['sites <address> <address>... [arbitrators <address>...]', 'sites a b', 'arbitrators <address>'],
  ['[<node> [<name>=[<value>]...]]', 'n', '<name>=[<value>]'],
  ['[target <target> | stonith <id>...]', '', 'target stonith'],
  ['[target <target> | stonith <id>...]', 'stonith a', '<id>'],
  [
    '[<id> prefers|avoids <node>[=<score>]... | <id> rule <expression>]',
    'a',
    'prefers|avoids rule',
  ],
  [
    '[<id> prefers|avoids <node>[=<score>]... | <id> rule <expression>]',
    'a avoids',
    '<node>[=<score>]',
  ],
  [create, 'a ocf:b', '<option>=<value> op clone|promotable'],
  [create, 'a ocf:b op monitor interval=1', '<option>=<value> op clone|promotable'],
  [create, 'a ocf:b clone', '<clone id>'],
  [
    '<id>... setoptions ticket=<ticket> [loss-policy=<policy>]',
    'a setoptions',
    'ticket=<ticket> <id> setoptions',
  ],
])('after "%s", "%s" written: %s', (takes, written, next) => {
  const words = wordsAfter(takes, written.split(' ').filter(Boolean));
  expect(words.toSorted()).toEqual(
    next === '' ? [] : (next.match(/(?:<[^>]*>|[^\s<]+)+/g) ?? []).toSorted(),
  );
});

test('alternatives are words of their own', () => {
  expect(alternativesOf('prefers|avoids')).toEqual(['prefers', 'avoids']);
  expect(alternativesOf('loss-policy=stop|demote')).toEqual([
    'loss-policy=stop',
    'loss-policy=demote',
  ]);
  expect(alternativesOf('<node>|regexp%<pattern>')).toEqual(['<node>', 'regexp%<pattern>']);
});
