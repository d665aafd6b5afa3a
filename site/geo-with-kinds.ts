/** geo with all kinds of data. */
import type { DataKind } from '../core/cli/geo/data-kind.ts';
import { geoWith, runGeo } from '../core/cli/geo/geo-program.ts';
import type { Program } from '../core/cli/terminal/command.ts';
import type { Terminal } from '../core/cli/terminal/terminal.ts';
import { drbd } from './data/drbd/kind.ts';
import { postgres } from './data/postgres/kind.ts';

export const dataKinds: readonly DataKind[] = [postgres, drbd];

export const geo: Program = geoWith(dataKinds);

export const geoProgram = (argv: readonly string[], terminal: Terminal): Promise<number> =>
  runGeo(geo, argv, terminal);
