/** Keeps beside the data directory what a keeper must still know of replication slots after a restart. */
import { join } from 'node:path';
import { Check } from 'typebox/schema';
import { parseJson } from '../../../../core/base/json.ts';
import { readAsOwner, writeAsOwner } from '../../../../core/host/owned-files.ts';
import { SlotRecord } from '../documents/notes.ts';
import { ownFolder, type Server } from './server.ts';

export const slotRecordFile = (server: Server): string => join(ownFolder(server), 'slots.json');

export function slotRecordOf(server: Server): SlotRecord | undefined {
  const stored = parseJson(readAsOwner(server.owner, slotRecordFile(server)) ?? '{}');
  return Check(SlotRecord, stored) ? stored : undefined;
}

export const storeSlotRecord = (server: Server, record: SlotRecord): void =>
  writeAsOwner(server.owner, slotRecordFile(server), `${JSON.stringify(record)}\n`);
