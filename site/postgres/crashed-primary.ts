/**
 * A primary that crashed during a transaction with more than 64 subtransactions never accepts connections as a standby: it
 * waits for a record that only a primary writes. A recovery in single-user mode ends with a checkpoint that lets it open.
 */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { asOwner, writeAsOwner } from '../../core/host/postgres/owner.ts';
import { hasFile } from '../../core/host/postgres/server.ts';
import type { Resource } from './resource.ts';

/** Only such a server may add that checkpoint, because no other copy has more WAL of its timeline. */
const MARK = 'geobooth.crashed';

export const isCrashedPrimary = (resource: Resource): boolean => hasFile(resource, MARK);

/** `control`: the output of pg_controldata, before the start as a standby changes it. */
export function noteCrash(resource: Resource, control: string): void {
  // A copy that was taken from a running primary has the same state.
  const isCopy = hasFile(resource, 'backup_label');
  if (/cluster state: +in production$/m.test(control) && !isCopy)
    writeAsOwner(resource.owner, join(resource.pgdata, MARK), '');
}

/** Call it before the server may receive or write any WAL. */
export const forgetCrash = ({ owner, pgdata }: Resource): void =>
  asOwner(owner, () => rmSync(join(pgdata, MARK), { force: true }));
