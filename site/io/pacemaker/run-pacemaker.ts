/** Runs a Pacemaker site on this host, with the tools of Pacemaker. All decisions are made in `site/pacemaker`. */
import { randomUUID } from 'node:crypto';
import { type FSWatcher, readFileSync, watch } from 'node:fs';
import { type Problem, type Result, err, ok } from '../../../core/base/problem.ts';
import type { XmlElement } from '../../../core/cluster/xml/element.ts';
import { XML_MAX_CHARACTERS } from '../../../core/cluster/xml/read.ts';
import type { OpenedCluster, Seat } from '../../../core/daemon/settings.ts';
import { writeFileAtomic } from '../../../core/host/atomic-file.ts';
import { errnoText } from '../../../core/host/errno.ts';
import type { Clock, ClusterPort, Log } from '../../../core/ring/member/ports.ts';
import type { ToolCall } from '../../pacemaker/contract.ts';
import type { ToolExit } from '../../pacemaker/crm-ticket-arguments.ts';
import { drivePacemaker, type PacemakerDriver } from '../../pacemaker/drive.ts';
import { contradictions, shortcomings, startPacemaker } from '../../pacemaker/step.ts';
import { type StopsWorld, watchStops } from '../../pacemaker/watch-stops.ts';
import type { Report } from '../cluster-report.ts';
import { startTool, type ToolRun } from './tool.ts';
import { seatToken } from '../../pacemaker/seat.ts';
import { statePath } from '../../../core/host/state-files.ts';

export interface PacemakerOptions {
  /** Its alarm belongs to this site alone. */
  readonly clock: Clock;
  readonly log: Log;
  /** Reads the resources of tickets, to learn of their stops. */
  readonly report: Report;
  /** Reads an answer of `cibadmin` without delaying this thread. Absent: it is read here. */
  readonly readLargeXml?: (text: string) => Promise<Result<XmlElement, Problem>>;
  /** False: the operator has set `dead-man = off`, so the cluster does not enforce leases. */
  readonly isLeaseEnforced: boolean;
  /** The tools, found on PATH, or their paths. */
  readonly programs?: Partial<Readonly<Record<ToolCall['tool'], string>>>;
  readonly lookEveryMs?: number;
  /** Where the cluster keeps its configuration on this host. */
  readonly cibFolder?: string;
}

export interface PacemakerCluster extends Required<
  Pick<OpenedCluster, 'shortcomings' | 'changedThere'>
> {
  readonly port: ClusterPort;
  /** Finds out whether the daemon last ran on this host (`site/pacemaker/seat.ts`). */
  readonly takeSeat: (of: SeatOptions) => Promise<Result<Seat, Problem>>;
  readonly close: () => void;
}

const CIB_FOLDER = '/var/lib/pacemaker/cib';

export function runPacemaker(options: PacemakerOptions): PacemakerCluster {
  const { clock, log, programs, cibFolder = CIB_FOLDER } = options;
  let watcher: FSWatcher | null = null;
  let onChange = (): void => undefined;
  const driver = drivePacemaker(
    {
      clock,
      log,
      defer: setImmediate,
      run: ({ tool, ...call }, done) => {
        // While the folder is missing, only the regular looks find a change.
        watcher ??= watchFolder(cibFolder, () => {
          driver.lookSoon();
          stops.pollSoon();
          onChange();
        });
        const program = programs?.[tool] ?? tool;
        const run = { program, ...call, outputCharactersMax: XML_MAX_CHARACTERS };
        return tool === 'cibadmin' ? startCibadmin(run, options, done) : startTool(run, done);
      },
    },
    startPacemaker(options),
  );
  const stops = watchStops(driver, stopsWorld(options));
  return {
    port: {
      ...stops.port,
      onChange: (listener) => {
        onChange = listener;
      },
    },
    shortcomings: () => shortcomings(driver.state()),
    changedThere: () => contradictions(driver.state()),
    takeSeat: (of) => takeSeat({ ...driver, readStops: stops.readStops }, of, log),
    close: () => {
      watcher?.close();
      stops.close();
      driver.close();
    },
  };
}

/** A few milliseconds of work. */
const SMALL_CHARACTERS_MAX = 16 << 10;

function startCibadmin(
  run: ToolRun,
  { readLargeXml }: PacemakerOptions,
  done: (exit: ToolExit) => void,
): () => void {
  let isCancelled = false;
  const cancel = startTool(run, (exit) => {
    if (readLargeXml === undefined || exit.stdout.length <= SMALL_CHARACTERS_MAX) return done(exit);
    void readLargeXml(exit.stdout).then((document) => isCancelled || done({ ...exit, document }));
  });
  return () => {
    isCancelled = true;
    cancel();
  };
}

const stopsWorld = ({ clock, report }: PacemakerOptions): StopsWorld => ({
  now: () => clock.now(),
  after: (ms, call) => {
    const timer = setTimeout(call, ms).unref();
    return () => {
      clearTimeout(timer);
    };
  },
  report: (tickets, done) => void report(tickets).then(done),
});

function watchFolder(folder: string, onChange: () => void): FSWatcher | null {
  try {
    return watch(folder, { persistent: false }, onChange).on('error', () => undefined);
  } catch {
    return null;
  }
}

interface SeatOptions {
  readonly stateDir: string;
  /** Name of the ring. */
  readonly ring: string;
}

function takeSeat(
  driver: PacemakerDriver & Pick<Seat, 'readStops'>,
  { stateDir, ring }: SeatOptions,
  log: Log,
): Promise<Result<Seat, Problem>> {
  const path = statePath(stateDir, 'seat');
  const kept = tokensIn(path);
  const claim = { ring, kept, token: seatToken(Date.now(), randomUUID()) };
  const keep = async (tokens: readonly string[]): Promise<void> => {
    try {
      await writeFileAtomic(path, `${tokens.join('\n')}\n`, 0o600);
    } catch (thrown) {
      const message = `cannot write ${path}: ${errnoText(thrown)}; after its next start on this host the daemon abstains from votes for a while`;
      log.write({ level: 'warning', event: 'seat-not-kept', message, fields: {} });
    }
  };
  return new Promise((resolve) => {
    driver.takeSeat(claim, ({ token, isOwn, memory, failure }) => {
      const { onSeatLost: onLost, storeMemory: store, readStops } = driver;
      const shared = { isOwn, memory, store, readStops };
      if (failure === null) return resolve(ok({ ...shared, keep: () => keep([token]), onLost }));
      // The cluster may have stored the new token all the same, and this host still has the current memory.
      const noted = isOwn ? keep([token, ...kept].slice(0, TOKENS_MAX)) : Promise.resolve();
      void noted.then(() => {
        resolve(err(failure));
      });
    });
  });
}

const TOKENS_MAX = 20;

function tokensIn(path: string): readonly string[] {
  try {
    return readFileSync(path, 'utf8').split(/\s+/).filter(Boolean);
  } catch {
    return [];
  }
}
