/** geo, the operator's command: pcs's words and grammar, with `geo` for `pcs`. */
import { TASK_COMMAND } from '../../api/task-routes.ts';
import { runLine } from '../terminal/run-program.ts';
import { tellErrors, type Terminal } from '../terminal/terminal.ts';
import type { Call, Command, Program } from '../terminal/command.ts';
import { applyCommands, taskCommand } from './commands/apply-commands.ts';
import { boothCommands } from './commands/booth-commands.ts';
import { constraintCommands } from './commands/constraint-commands.ts';
import { helpSections } from './commands/help-sections.ts';
import { hostCommands } from './commands/host-commands.ts';
import { resourceCommands } from './commands/resource-commands.ts';
import { resourceShowCommands } from './commands/resource-show-commands.ts';
import {
  alertCommands,
  clusterCibCommands,
  nodeCommands,
  propertyCommands,
  tagCommands,
} from './commands/settings-commands.ts';
import { statusCommands } from './commands/status-commands.ts';
import { stonithCommands } from './commands/stonith-commands.ts';
import type { DataKind } from './data-kind.ts';
import { respelled } from './other-tools/pcs-spellings.ts';

/** All of them, in the order of the help. */
const commandsWith = (kinds: readonly DataKind[]): readonly Command[] => [
  ...statusCommands,
  ...applyCommands,
  ...boothCommands,
  ...kinds.flatMap(({ commands }) => commands),
  ...resourceCommands,
  ...constraintCommands,
  ...propertyCommands,
  ...nodeCommands,
  ...stonithCommands,
  ...tagCommands,
  ...alertCommands,
  ...clusterCibCommands,
  ...resourceShowCommands,
  ...hostCommands,
  {
    name: 'completion',
    takes: '<shell>',
    does: 'print the completion script for bash, zsh or fish',
    flags: ['--output-format'],
    example: 'completion fish | source',
    run: async (...call) => (await import('./completion/completion.ts')).completionScript(...call),
  },
];

export const geoWith = (kinds: readonly DataKind[]): Program => ({
  name: 'geo',
  does: 'Keeps a service running at exactly one of several sites. The site that holds its ticket runs it. To set that up, begin with "geo apply". If something is wrong, begin with "geo status".',
  commands: commandsWith(kinds),
  options: Object.fromEntries(kinds.flatMap(({ options }) => Object.entries(options))),
  loadKinds: () => Promise.all(kinds.map((kind) => kind.load())),
  replaced: async () => (await import('./other-tools/unsupported-commands.ts')).unsupportedCommands,
  respell: (argv) => respelled(withBooth(argv)),
  run: runWithNames,
  nouns: {
    booth: 'the daemon, members, tickets and booth.conf',
    ...Object.fromEntries(kinds.map(({ name, does }) => [name, does])),
    resource: 'create, change and show resources',
    constraint: 'tie resources to tickets, nodes and each other',
    property: 'options of the cluster',
    node: 'standby, maintenance and attributes of nodes',
    stonith: 'fence devices',
    tag: 'names for several resources',
    alert: 'programs that run on cluster events',
    cluster: 'write the CIB to a file, and apply a changed CIB',
    config: 'show the whole configuration of the cluster',
    host: 'trust the daemons of other hosts',
    token: 'tokens that give other hosts access to this host',
  },
  sections: helpSections(kinds.map(({ name }) => name)),
  examples: [
    'geo apply ring.yaml',
    'geo status',
    'geo move ticket-a lyon',
    'geo history --since 1d',
    'geo help resource',
  ],
  manner: 'pcs',
});

/** The groups within `geo booth` need not be preceded by that word. `site ticket` is a command of crmsh. */
function withBooth(argv: readonly string[]): readonly string[] {
  const at = argv[0] === 'help' ? 1 : 0;
  const isGroup = ['ticket', 'site', 'member', 'witness'].includes(argv[at] ?? '');
  return isGroup && argv[at + 1] !== 'ticket' ? argv.toSpliced(at, 0, 'booth') : argv;
}

/** Most commands have nothing to do with members, and load nothing for their names. */
async function runWithNames(call: Call, terminal: Terminal): Promise<number> {
  const { command, flags } = call;
  const isNaming = (['--node', '--site', '--to'] as const).some((flag) => flags.has(flag));
  if (!isNaming && (command.memberAt ?? command.hostAt) === undefined)
    return command.run(call, terminal);
  const { withAddresses, mistypedMember, namingTerminal } =
    await import('./ring-queries/named-call.ts');
  const shown = command.showsNames === true ? await namingTerminal(call, terminal) : terminal;
  const addressed = await withAddresses(call);
  const mistake = await mistypedMember(addressed);
  return mistake === null ? command.run(addressed, shown) : tellErrors(terminal, [mistake]);
}

/** What the shells' scripts of `geo completion` ask; nobody types it. */
const COMPLETE = '__complete';

/** Runs a line of geo. */
export async function runGeo(
  geo: Program,
  argv: readonly string[],
  terminal: Terminal,
): Promise<number> {
  if (argv[0] === TASK_COMMAND)
    return runLine({ ...geo, commands: [...geo.commands, taskCommand] }, argv, terminal);
  if (argv[0] !== COMPLETE) return runLine(geo, argv, terminal);
  const { completeWords } = await import('./completion/complete-words.ts');
  return completeWords(geo, argv.slice(1), terminal);
}
