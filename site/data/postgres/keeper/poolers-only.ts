/** The work of a keeper whose resource is stopped: the poolers of its site must still follow the primary. It never touches the server. */
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { writeKeeperState } from '../agent/keeper-process.ts';
import { writeRuntimeFile, type Resource } from '../agent/resource.ts';
import { stoppedNote, stoppedReport } from '../decide/stopped-keeper.ts';
import { controlPoolers, type PoolerControl } from '../poolers/tend.ts';
import { poolersFile } from '../server/server.ts';
import type { Mail } from './mail.ts';

const hasPoolers = ({ record }: PoolerControl): boolean =>
  record.poolers.length + record.paused.length > 0;

/** Returns a function that tells the agent's stop whether a keeper must remain. That action must not read the disk for it. */
export function poolerFlag(resource: Resource, poolers: PoolerControl): () => void {
  let noted: boolean | null = null;
  return () => {
    if (noted === hasPoolers(poolers)) return;
    noted = hasPoolers(poolers);
    writeRuntimeFile(resource, 'poolers', noted ? '' : null);
  };
}

/** Returns the function that makes one step. False: no pooler is left, or the server has been released. */
export function poolerStepper(
  resource: Resource,
  poolers: PoolerControl,
  mail: Mail,
): () => boolean {
  const run = randomUUID();
  let known: readonly string[] = [];
  return () => {
    if (!hasPoolers(poolers) || !existsSync(poolersFile(resource))) return false;
    const { ring } = mail.read();
    const warnings = controlPoolers(poolers, {
      epochMs: Date.now(),
      run,
      ring,
      isOpenPrimary: false,
      host: mail.host(),
      holdFor: null,
    });
    mail.send(stoppedReport(resource.id, ring, warnings), stoppedNote(run, poolers.record));
    const findings = warnings.map(({ message }) => message);
    for (const message of findings) if (!known.includes(message)) poolers.say(message);
    known = findings;
    writeKeeperState(resource, { condition: 'changing', canPromote: false, reason: '' });
    return true;
  };
}
