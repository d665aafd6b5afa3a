/** What `geo` knows of a kind of data, such as a database. `site/data/README.md` says how to add one. */
import type { DataOperations } from '../../operations/data-kind.ts';
import type { Command } from '../terminal/command.ts';
import type { ExtraOptions } from '../terminal/options.ts';

export interface DataKind {
  /** Its group of commands, its key in the ring file, and its agent of the provider `geobooth`. */
  readonly name: string;
  /** The line of its group in the help. */
  readonly does: string;
  readonly commands: readonly Command[];
  readonly options: ExtraOptions;
  /** Most commands need none of this, so it is loaded later. */
  readonly load: () => Promise<DataOperations>;
}
