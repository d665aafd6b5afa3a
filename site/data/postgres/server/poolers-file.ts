/** Keeps the poolers beside the data directory, where only the owner of the server can read their passwords. */
import * as Type from 'typebox';
import { Check } from 'typebox/schema';
import { PoolerRecord, Pooler, SiteServer } from '../documents/poolers.ts';
import { parseJson } from '../../../../core/base/json.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { poolersFile, type Server } from './server.ts';
import { noPoolers, type StoredPoolers } from '../decide/poolers.ts';

const Stored = Type.Object({
  ...PoolerRecord.properties,
  pauseEpochMs: Type.Number(),
  paused: Type.Array(Pooler),
  sites: Type.Optional(Type.Array(SiteServer)),
});

/** If the file is missing or damaged, the other sites have the record. */
export function readPoolers(resource: Server & { readonly isPresent: boolean }): StoredPoolers {
  const bytes = resource.isPresent ? readAsOwner(resource.owner, poolersFile(resource)) : null;
  const stored = parseJson(Buffer.from(bytes ?? '', 'latin1').toString());
  return { ...(Check(Stored, stored) ? stored : noPoolers), leadsTo: {} };
}

/** The result of a check is valid only for the keeper that has made it. */
export const storedText = ({ leadsTo: _leadsTo, ...stored }: StoredPoolers): string =>
  `${JSON.stringify(stored)}\n`;

export const writePoolers = (resource: Server, record: StoredPoolers): void =>
  writeAsOwner(
    resource.owner,
    poolersFile(resource),
    Buffer.from(storedText(record)).toString('latin1'),
  );
