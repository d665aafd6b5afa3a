// Checks that pcs-equality.test.ts covers every comparable command, and that geo recognizes every pcs command.
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { geo as geoTable } from '../../../../../../site/geo-with-kinds.ts';
import { unsupportedCommands } from '../../../../../../core/cli/geo/other-tools/unsupported-commands.ts';
import { describeWith } from '../../../../../support/requirements.ts';
import { readScripts } from '../../../../../core/cli/geo/pcs/equal-lines.ts';

/** Commands of geo that work on a CIB in a file and cannot be compared there, and why. */
const notCompared: Readonly<Record<string, readonly string[]>> = {
  'pcs makes booth resources of the files in /etc/booth only: booth-resources.test.ts has its XML':
    [...['booth create ip', 'booth remove', 'booth delete']],
  'pcs does it on a running cluster only': [
    ...['resource safe-disable', 'resource move', 'cluster cib-push', 'resource failcount reset'],
    ...['resource cleanup', 'resource refresh', 'stonith cleanup', 'stonith refresh'],
    ...['monitor', 'start', 'stop', 'promote', 'demote'].map(
      (action) => `resource debug-${action}`,
    ),
  ],
  'words of an older pcs': ['resource show', 'stonith show', 'resource group'],
  'it shows the ring too, which pcs does not have': ['status'],
  'pcs adds what corosync.conf says; the parts are compared one by one': ['config', 'config show'],
  'geo lists constraints as pcs 0.12 does, Debian has 0.11: lists.test.ts has that form': [
    ...['constraint', 'constraint list', 'constraint config', 'constraint show'],
    ...['location', 'order', 'colocation', 'ticket'].flatMap((kind) =>
      ['config', 'show'].map((verb) => `constraint ${kind} ${verb}`),
    ),
    ...['constraint ticket', 'constraint colocation'],
  ],
};

/** What pcsd asks pcs for, and no person. */
const ofPcsd = [
  ...['resource get_resource_agent_info', 'stonith get_fence_agent_info', 'alert get_all_alerts'],
  ...['property get_cluster_properties_definition', 'node pacemaker-status'],
  'cluster remove_nodes_from_cib',
];

const namesOf = (commands: typeof geoTable.commands): readonly string[] =>
  commands.flatMap(({ name }) => name.split('|'));

/** The longest of the names that a line begins with; a noun of geo is a command only by itself. */
const commandIn = (names: readonly string[], words: readonly string[]): string | undefined => {
  const line = words.filter((word) => !word.startsWith('--')).join(' ');
  const isIn = (name: string): boolean =>
    name.includes(' ') || !Object.hasOwn(geoTable.nouns, name)
      ? `${line} `.startsWith(`${name} `)
      : line === name;
  return names.filter(isIn).toSorted((a, b) => b.length - a.length)[0];
};

test('every CIB command and alias is compared with pcs, or has a documented exception', () => {
  const onFiles = namesOf(geoTable.commands.filter(({ flags }) => flags.includes('-f')));
  const lines = readScripts().flatMap((script) => script.lines);
  const compared = new Set(
    lines
      .filter(({ isRefused, only }) => !isRefused && only === null)
      .map(({ words }) => commandIn(onFiles, words)),
  );
  const missing = onFiles.filter((name) => !compared.has(name));
  expect(missing.toSorted()).toEqual(Object.values(notCompared).flat().toSorted());
});

describeWith(['linux', 'pcs'], 'every pcs command', () => {
  test('exists in geo, or geo suggests an alternative', () => {
    const program = join(import.meta.dirname, '../../../../../core/cli/geo/pcs/pcs-commands.py');
    const commands = execFileSync('/usr/bin/python3', [program], { encoding: 'utf8' }).trim();
    const known = namesOf([...geoTable.commands, unsupportedCommands]);
    const unknown = commands
      .split('\n')
      .filter((one) => commandIn(known, one.split(' ')) === undefined)
      .filter((one) => !known.some((name) => name.startsWith(`${one} `)));
    expect(unknown.toSorted()).toEqual(ofPcsd.toSorted());
  });
});
