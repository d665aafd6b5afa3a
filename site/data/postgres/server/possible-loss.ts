/** Remembers that a promotion may have lost commits, so that a new keeper still warns of it. */
import { join } from 'node:path';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import type { Data } from '../decide/facts.ts';
import { ownFolder, type Server } from './server.ts';

/** Afterwards, only the history has it. */
const SHOWN_MS = 3_600_000;

const fileOf = (server: Server): string => join(ownFolder(server), 'possible-loss');

export const notePossibleLoss = (server: Server, message: string): void =>
  writeAsOwner(server.owner, fileOf(server), `${new Date().toISOString()} ${message}\n`);

export function recentLossOf(server: Server): Data['loss'] {
  const [, time = '', message = ''] =
    /^(\S+) (.*)/.exec(readAsOwner(server.owner, fileOf(server)) ?? '') ?? [];
  const epochMs = Date.parse(time);
  return Math.abs(Date.now() - epochMs) < SHOWN_MS ? { epochMs, message } : undefined;
}
