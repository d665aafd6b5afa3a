/** Makes the manual pages from the tables that the programs' help is made of. */
import { keywordHelp } from '../../../ring/config/keyword-help.ts';
import { localKeys } from '../../../ring/config/local-config.ts';
import { allCommands, type CommandFacts, type OptionFacts } from '../completion/command-facts.ts';
import { exitCodeTable, meaningWithCommands, type ProgramName } from '../../../client/exit-code.ts';
import { boothProgram } from '../../booth/booth-commands.ts';
import { geostoreProgram } from '../../booth/geostore-commands.ts';
import { keygenHelp } from '../../booth/keygen-help.ts';
import type { Program } from '../../terminal/command.ts';
import { programHelp } from '../../terminal/command-tree.ts';
import { item, literal, page, roff, type Section } from './roff.ts';

/** Text by file name (`geo-booth.8`). */
export type ManualPages = ReadonlyMap<string, string>;

/** All manual pages of this release. */
export function manualPages(geo: Program, version: string): ManualPages {
  const commands = allCommands(geo);
  const nouns = new Map<string, readonly CommandFacts[]>();
  for (const command of commands) {
    const [noun = ''] = command.names[0].split(' ');
    nouns.set(noun, [...(nouns.get(noun) ?? []), command]);
  }
  const about = new Map([
    ...commands.map(({ names: [name], does }): [string, string] => [name, does]),
    ...Object.entries(geo.nouns),
  ]);
  return new Map([
    ['geo.8', geoPage(nouns, about, version)],
    ...[...nouns].map(([noun, own]): [string, string] => {
      const head = {
        name: `geo-${noun}`,
        section: 8,
        does: about.get(noun) ?? '',
        version,
      } as const;
      return [
        `geo-${noun}.8`,
        page(head, [{ title: 'Commands', lines: own.flatMap(commandLines) }, seeAlso(['geo(8)'])]),
      ];
    }),
    [
      'booth.8',
      programPage(
        'booth',
        'list, grant and revoke the tickets of a ring',
        programHelp(boothProgram),
        version,
      ),
    ],
    ['boothd.8', '.so man8/booth.8\n'],
    [
      'geostore.8',
      programPage(
        'geostore',
        'read and set attributes of a ticket',
        programHelp(geostoreProgram),
        version,
      ),
    ],
    ['booth-keygen.8', programPage('booth-keygen', 'write a new key', keygenHelp(), version)],
    ['booth.conf.5', configPage(version)],
  ]);
}

function geoPage(
  nouns: ReadonlyMap<string, readonly CommandFacts[]>,
  about: ReadonlyMap<string, string>,
  version: string,
): string {
  const head = { name: 'geo', section: 8, version } as const;
  return page(
    { ...head, does: 'manage the tickets of a ring of sites, and the resources tied to them' },
    [
      { title: 'Synopsis', lines: [roff('geo COMMAND [ARGUMENT ...] [OPTION ...]')] },
      {
        title: 'Commands',
        lines: [...nouns.keys()].flatMap((noun) =>
          item(`geo ${noun}`, `${about.get(noun) ?? ''}; see geo-${noun}(8)`),
        ),
      },
      exitSection('geo'),
      seeAlso(['booth(8)', 'geostore(8)', 'booth-keygen(8)', 'booth.conf(5)']),
    ],
  );
}

function commandLines({ names, takes, does, options, examples }: CommandFacts): readonly string[] {
  const [name, ...others] = names;
  return [
    `.SS "geo ${roff(name)}"`,
    ...literal(`geo ${name} ${takes}`),
    '.PP',
    roff(sentence(does)),
    ...(others.length === 0 ? [] : ['.PP', roff(`Aliases: geo ${others.join(', geo ')}`)]),
    ...options.flatMap(optionItem),
    ...(examples.length === 0 ? [] : ['.PP', 'Examples:', ...literal(examples.join('\n'))]),
  ];
}

const sentence = (text: string): string => `${text.slice(0, 1).toUpperCase()}${text.slice(1)}.`;

const optionItem = ({ spellings, value, help }: OptionFacts): readonly string[] =>
  item(`${spellings.join(', ')}${value === null ? '' : ` <${value}>`}`, help);

const exitSection = (program: ProgramName): Section => ({
  title: 'Exit status',
  lines: exitCodeTable
    .filter(({ programs }) => programs.includes(program))
    .flatMap((row) => item(String(row.code), meaningWithCommands(row))),
});

const seeAlso = (pages: readonly string[]): Section => ({
  title: 'See also',
  lines: [roff(pages.join(', '))],
});

/** Makes a page from the help of a program: each heading becomes a section. */
function programPage(name: string, does: string, usage: string, version: string): string {
  const parts = usage.split(/^([A-Z][^\n:]*):\n/m).slice(1);
  const sections = parts.flatMap((title, index): readonly Section[] =>
    index % 2 === 1
      ? []
      : [{ title: titles[title] ?? title, lines: literal(parts[index + 1] ?? '') }],
  );
  const others = ['geo(8)', 'booth.conf(5)'];
  return page({ name, section: 8, does, version }, [...sections, seeAlso(others)]);
}

/** Headings of the help that have another name in manual pages. */
const titles: Readonly<Record<string, string>> = { Usage: 'Synopsis', 'Exit codes': 'Exit status' };

function configPage(version: string): string {
  const help = keywordHelp();
  const itemsOf = (scope: 'global' | 'ticket'): readonly string[] =>
    help
      .filter((row) => row.scope === scope)
      .flatMap(({ key, accepts, byDefault, help: text }) => {
        const values = `Takes: ${accepts}.${byDefault === '' ? '' : ` Default: ${byDefault}.`}`;
        return item(key, `${text}. ${values}`);
      });
  const grammar =
    'Each line is KEY = VALUE. A value may be in double quotes; # starts a comment. The file must be the same on all members.';
  const local =
    'Settings of a single host are in NAME.local.conf in the same folder, with the same syntax. booth does not read that file.';
  const head = { name: 'booth.conf', section: 5, version } as const;
  return page({ ...head, does: 'members and tickets of a ring' }, [
    { title: 'Description', lines: [roff(grammar)] },
    { title: 'Options of the ring', lines: itemsOf('global') },
    { title: 'Options of a ticket', lines: itemsOf('ticket') },
    {
      title: 'Options of one host',
      lines: [
        roff(local),
        ...Object.entries(localKeys).flatMap(([key, text]) => item(key, `${text}.`)),
      ],
    },
    {
      title: 'Files',
      lines: [
        ...item('/etc/booth/NAME.conf', 'the configuration'),
        ...item('/etc/booth/NAME.key', 'the key, readable by its owner only'),
        ...item('/etc/booth/NAME.local.conf', 'settings of this host'),
      ],
    },
    seeAlso(['geo(8)', 'booth(8)']),
  ]);
}
