/** What the embedded cluster is started with, and how it logs what it finds. */
import type { Problem } from '../../core/base/problem.ts';
import type { NodeReference } from '../../core/cluster/cib/patch-node.ts';
import type { AgentFolders } from '../../core/host/agent-folders.ts';
import { offsetSAt } from '../../core/host/named-time.ts';
import type { Moment } from '../embedded/contract.ts';
import type { Clock, Log, TicketCommit } from '../../core/ring/member/ports.ts';
import { leftoverEvent } from '../../core/cluster/transition/leftovers.ts';
import { type GuardReport, reportText } from '../guard/protocol.ts';
import type { GuardParent } from '../guard/parent.ts';

export interface EmbeddedOptions {
  /** Holds `cib.xml`, its backup copies, and the files of daemon and guard; for one daemon only. */
  readonly stateDir: string;
  readonly node: NodeReference;
  readonly agents: AgentFolders;
  readonly clock: Pick<Clock, 'now' | 'epochMs'>;
  readonly log: Log;
  /** Gives the renewals that were sent, but have not been passed to `renew` yet. Absent: there are none. */
  readonly takeRenewals?: () => readonly TicketCommit[];
  /** Null: no guard, so resources keep running if the daemon dies. */
  readonly guard: {
    readonly command: readonly string[];
    /** The guard that has started this process, if there is one. */
    readonly parent?: GuardParent | null;
    readonly selfFence: readonly string[] | null;
    /** Watchdog device; null: none. */
    readonly watchdog: string | null;
  } | null;
}

export const momentOf = ({ clock }: EmbeddedOptions): Moment => ({
  now: clock.now(),
  epochMs: clock.epochMs(),
  offsetS: offsetSAt(clock.epochMs() / 1000),
});

export const note = (options: EmbeddedOptions, found: Problem): void => {
  const { severity: level, code: event, message, where } = found;
  const fields = where?.file === undefined ? {} : { file: where.file };
  options.log.write({ level, event, message, fields });
};

export function logLeftovers(
  { log }: EmbeddedOptions,
  { ticket, leftovers = {} }: GuardReport,
): void {
  for (const [resource, ended] of Object.entries(leftovers))
    log.write(leftoverEvent(ticket, resource, ended));
}

export const logReport = (options: EmbeddedOptions, report: GuardReport): void => {
  logLeftovers(options, report);
  const message = `while no daemon was running, the guard acted for ticket ${report.ticket}: ${reportText(report)}`;
  const fields = { ticket: report.ticket, failed: report.failed };
  options.log.write({ level: 'error', event: 'guard-acted', message, fields });
};
