/** The files in which a site keeps what it knows about its host. They are beside the data directory, so a rewind leaves them. */
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import { emptyHostRecord, HostRecord } from '../documents/host.ts';
import { PostgresFailure } from './failure.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { lastLines, runAsOwner } from './programs.ts';
import { ownFolder, type Server } from './server.ts';

export const hostFile = (server: Server): string => join(ownFolder(server), 'host.json');
export const acceptedFile = (server: Server): string => join(ownFolder(server), 'accepted');

/** A damaged file counts as none: the next check and the next note of the primary replace it. */
export function readHostRecord(server: Server): HostRecord {
  try {
    const text = Buffer.from(readAsOwner(server.owner, hostFile(server)) ?? '', 'latin1');
    const record: unknown = JSON.parse(text.toString());
    return Check(HostRecord, record) ? record : emptyHostRecord;
  } catch {
    return emptyHostRecord;
  }
}

/** Other processes write, because the disk of the database may stall. */
export async function writeHostRecord(server: Server, text: string): Promise<void> {
  const path = hostFile(server);
  for (const line of [
    ['dd', `of=${path}.new`, 'conv=fsync', 'status=none'],
    ['mv', '-f', `${path}.new`, path],
    ['sync', ownFolder(server)],
  ]) {
    const input = line[0] === 'dd' ? text : '';
    const { code, stderr } = await runAsOwner(server.owner, line, { input, timeoutMs: 60_000 });
    if (code !== 0) throw new PostgresFailure(`cannot write ${path}: ${lastLines(stderr)}`);
  }
}

/** Each line has the id of a difference, and then its description. */
export const readAccepted = (server: Server): ReadonlyMap<string, string> =>
  new Map(
    [
      ...Buffer.from(readAsOwner(server.owner, acceptedFile(server)) ?? '', 'latin1')
        .toString()
        .matchAll(/^(\w+) (.*)$/gm),
    ].map(([, id = '', problem = '']) => [id, problem]),
  );

export function writeAccepted(server: Server, accepted: ReadonlyMap<string, string>): void {
  const lines = [...accepted].map(([id, problem]) => `${id} ${problem.replaceAll('\n', ' ')}\n`);
  writeAsOwner(server.owner, acceptedFile(server), Buffer.from(lines.join('')).toString('latin1'));
}
