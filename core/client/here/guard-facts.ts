/**
 * What the guard of an embedded cluster has stopped, and what it is going to stop. `geo status` needs that when the
 * daemon is dead or hangs: its own files are older than the acts of the guard.
 */
import { connect } from 'node:net';
import { guardReportPath, guardSocketPath } from '../../host/guard-paths.ts';
import { readJsonLines } from '../../host/json-lines.ts';
import { isRecord } from '../../base/json.ts';
import { readText } from '../../host/owned-files.ts';

export interface GuardAct {
  readonly ticket: string;
  readonly atEpochMs: number;
  readonly stopped: readonly string[];
  /** They may still run. */
  readonly failed: readonly string[];
  /** Why the self-fence command did not take this host down; absent: it did not fail, as far as is known. */
  readonly fenceFailure?: string;
}

export interface GuardFacts {
  /** What it did while no daemon was connected, the newest last. */
  readonly acts: readonly GuardAct[];
  /** By ticket: when it stops the resources unless a daemon renews the lease. */
  readonly stopsAt: Readonly<Record<string, number>>;
}

const ANSWER_MS = 2000;

/** Empty if there is no guard, or this user may not ask it. */
export async function readGuardFacts(stateDir: string): Promise<GuardFacts> {
  const stopsAt = await askStops(guardSocketPath(stateDir));
  return { acts: readActs(guardReportPath(stateDir)), stopsAt };
}

/** The guard greets everybody who connects. */
const askStops = (path: string): Promise<GuardFacts['stopsAt']> =>
  new Promise((resolve) => {
    const socket = connect(path);
    const end = (found: GuardFacts['stopsAt']): void => {
      socket.destroy();
      resolve(found);
    };
    socket.setTimeout(ANSWER_MS, () => {
      end({});
    });
    socket.on('error', () => {
      end({});
    });
    socket.on('close', () => {
      resolve({});
    });
    readJsonLines(socket, (greeting) => {
      end(isRecord(greeting) ? numbersIn(greeting['stopsAt']) : {});
    });
  });

function readActs(path: string): readonly GuardAct[] {
  try {
    const acts: unknown = JSON.parse(readText(path));
    return Array.isArray(acts) ? acts.filter(isAct) : [];
  } catch {
    return [];
  }
}

const numbersIn = (value: unknown): Readonly<Record<string, number>> =>
  isRecord(value)
    ? Object.fromEntries(
        Object.entries(value).flatMap(([name, one]) =>
          typeof one === 'number' ? [[name, one] as const] : [],
        ),
      )
    : {};

const isAct = (value: unknown): value is GuardAct =>
  isRecord(value) &&
  typeof value['ticket'] === 'string' &&
  typeof value['atEpochMs'] === 'number' &&
  Array.isArray(value['stopped']) &&
  Array.isArray(value['failed']) &&
  ['undefined', 'string'].includes(typeof value['fenceFailure']);
