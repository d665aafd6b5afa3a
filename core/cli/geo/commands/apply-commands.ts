/** Defines `geo apply`, `geo diff` and `geo export`, which describe all sites in one file. */
import { TASK_COMMAND } from '../../../api/task-routes.ts';
import { exitCode } from '../../../client/exit-code.ts';
import { type Command, ringFlags } from '../../terminal/command.ts';
import type { FlagName } from '../../terminal/options.ts';

const flags: readonly FlagName[] = [
  ...ringFlags,
  '--state-dir',
  '--self',
  '--known-hosts',
  '--skip-offline',
  '--output-format',
];

export const applyCommands: readonly Command[] = [
  {
    name: 'apply',
    takes: '<file>',
    does: 'create or change the ring from a YAML or JSON file; makes all sites match it; --force: even if that interrupts a service',
    flags: [...flags, '--dry-run', '--force', '--prune', '--replace-data'],
    example: 'apply ring.yaml',
    run: async (...call) => (await import('../ring-file/apply.ts')).applyFile(...call),
  },
  {
    name: 'diff',
    takes: '[<file>]',
    does: 'show what "geo apply" would change and restart; without a file, show how the sites differ',
    flags: [...flags, '--prune'],
    usageExit: exitCode.trouble,
    example: 'diff ring.yaml',
    run: async (...call) => (await import('../ring-file/diff.ts')).diffRing(...call),
  },
  {
    name: 'export',
    takes: '[<file>]',
    does: 'describe the running ring as a file for "geo apply"; also names what the file omits',
    flags: [...flags, '--force'],
    example: 'export ring.yaml',
    run: async (...call) => (await import('../ring-file/export.ts')).exportFile(...call),
  },
];

/** Only daemons run it, so no help lists it. */
export const taskCommand: Command = {
  name: TASK_COMMAND,
  takes: '',
  does: 'carry out a task of geo apply',
  flags: [...flags, '--dry-run'],
  example: TASK_COMMAND,
  run: async (...call) => (await import('../ring-file/answer-task.ts')).answerTask(...call),
};
