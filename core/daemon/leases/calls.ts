/** The functions that the two threads of a daemon serve for each other. */
import type { MemberId } from '../../base/address.ts';
import type { Problem, Result } from '../../base/problem.ts';
import type { LineEnd } from '../../host/thread-line.ts';
import type { RingMember } from '../../ring/config/model.ts';
import type { Client } from '../../ring/member/client.ts';
import type { MemberNote } from '../../ring/member/notes.ts';
import type { HandlerRun, LogEvent } from '../../ring/member/ports.ts';
import type { NewConfiguration } from '../../ring/member/reload.ts';
import type { WitnessReport } from '../../ring/report/witness-report.ts';
import type { Probe } from '../../ring/wire/probe.ts';
import type { EventOrigin } from '../daemon-events.ts';
import type { HandlerResults } from '../handler/handler-watch.ts';
import type { DaemonSettings, Seat } from '../settings.ts';
import type { MemberChanges } from './member-changes.ts';

/** What the lease thread is started with. */
export interface ThreadStart {
  readonly settings: DaemonSettings;
  readonly end: LineEnd;
  /** Its only element counts the changes of the member. */
  readonly version: Int32Array;
}

/** What `close` can close. It does nothing for a part that was never opened. */
export type LeasePart = 'journal' | 'sockets' | 'cluster' | 'handlers' | 'witnesses' | 'member';

/** The stages of the start, which the main thread calls in this order. */
export interface StartCalls {
  /** Gives the findings about the journal. */
  readonly openJournal: () => Promise<Result<readonly Problem[], Problem>>;
  readonly openSockets: () => Promise<Result<null, Problem>>;
  /** Gives the seat; null: the cluster has none. */
  readonly openCluster: () => Promise<Result<Pick<Seat, 'isOwn'> | null, Problem>>;
  readonly startMember: () => Promise<Result<null, Problem>>;
  readonly close: (part: LeasePart) => Promise<void>;
  /** Why the health checks let this site take no ticket; null: they do. */
  readonly noteFitness: (unfit: string | null) => void;
}

/** Served once the member runs. See `MemberAccess`. */
export interface MemberCalls {
  /** What has changed since the last call, after the member has taken the note. */
  readonly changes: (note: MemberNote | null) => MemberChanges;
  readonly ping: (peer: MemberId, nonce: number) => void;
  readonly yieldTickets: (tickets: ReadonlySet<string>) => void;
  readonly noteSuccessors: (tickets: readonly string[]) => void;
  readonly obstaclesTo: (next: NewConfiguration) => readonly Problem[];
  readonly reload: (next: NewConfiguration) => Promise<readonly Problem[]>;
  readonly prepareExit: () => Promise<void>;
  readonly followLocal: (local: DaemonSettings['local']) => void;
  readonly handlerResults: (runs: readonly HandlerRun[]) => HandlerResults;
  readonly witness: (
    witness: RingMember,
  ) => { readonly seen: MemberChanges | null; readonly report: WitnessReport } | null;
  readonly hearOfWitness: (told: WitnessReport) => void;
}

/** Served by the main thread from the start. */
export interface MainCalls {
  readonly log: (event: LogEvent, origin: EventOrigin) => void;
  readonly noteFlush: (tookMs: number) => void;
  /** See `OwnReport`. */
  readonly report: (historyFrom: number | null) => Promise<string | null>;
  readonly serveKeeper: (
    request: string,
    client: Client,
  ) => Promise<{ readonly text: string | null; readonly needsSiteKey: boolean }>;
  /** See `ChangeNotices`. */
  readonly noteChange: (peer: MemberId | null) => void;
  readonly takeProbe: (peer: MemberId, probe: Probe) => void;
  /** Taking this call is a sign of life. */
  readonly wake: () => void;
}
