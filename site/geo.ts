/** The program geo. */
import { runProgram } from '../core/cli/terminal/terminal.ts';
import { geoProgram } from './geo-with-kinds.ts';

void runProgram(geoProgram);
