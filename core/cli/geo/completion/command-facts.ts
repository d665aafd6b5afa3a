/** Lists the commands of geo with their options, for completion and the manual pages. */
import type { Command, Program } from '../../terminal/command.ts';
import { type ExtraOptions, flagSpellings, optionsNamed } from '../../terminal/options.ts';

export interface CommandFacts {
  /** The words after `geo`; the first name is shown, the others are aliases. */
  readonly names: readonly [string, ...string[]];
  /** The arguments, as the help writes them: `<ticket> [<site>]`. */
  readonly takes: string;
  readonly does: string;
  readonly options: readonly OptionFacts[];
  /** Whole command lines. */
  readonly examples: readonly string[];
}

export interface OptionFacts {
  /** `-c`, `--config`. */
  readonly spellings: readonly string[];
  /** Placeholder of the value in lower case; null: the option takes no value. */
  readonly value: string | null;
  readonly help: string;
}

export const allCommands = ({ commands, options }: Program): readonly CommandFacts[] =>
  commands.map((command) => factsOfRow(command, options));

function factsOfRow(command: Command, extra?: ExtraOptions): CommandFacts {
  const [first = '', ...others] = command.name.split('|');
  return {
    names: [first, ...others],
    takes: command.takes,
    does: command.does,
    options: optionsNamed(command.flags, extra).map((option) => ({
      spellings: flagSpellings(option),
      value: option.value?.toLowerCase() ?? null,
      help: option.help,
    })),
    examples: [`geo ${command.example}`],
  };
}
