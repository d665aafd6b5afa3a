/** A Pacemaker site in virtual time, on a virtual cluster whose tools behave as a test wants. */
import { after, instantOf } from '../../../core/base/instant.ts';
import type { LogEvent } from '../../../core/base/log-event.ts';
import type { TicketCommit } from '../../../core/ring/member/ports.ts';
import type { ToolCall } from '../../../site/pacemaker/contract.ts';
import type { ToolExit } from '../../../site/pacemaker/crm-ticket-arguments.ts';
import { drivePacemaker } from '../../../site/pacemaker/drive.ts';
import { startPacemaker } from '../../../site/pacemaker/step.ts';
import { type Due, createTrueTime } from '../../../site/simulation/engine/events.ts';
import { virtualCib } from '../../../site/simulation/engine/virtual-cib.ts';

const EPOCH_MS = 1_800_000_000_000;
const TOOL_MS = 10;

/** What a tool does; a number: works, and takes so many milliseconds. */
export type Behaviour = ToolExit | number | 'hangs';

export const missing: ToolExit = {
  code: null,
  stdout: '',
  detail: 'cannot run it: no such file',
  cannotRun: true,
};

export function virtualSite(behave: (call: ToolCall) => Behaviour = () => TOOL_MS) {
  const time = createTrueTime();
  const cib = virtualCib();
  const calls: string[] = [];
  const events: LogEvent[] = [];
  let alarm: Due | null = null;
  const site = {
    behave,
    cib,
    time,
    /** Tools that were run, with their arguments. */
    calls,
    events,
    outcomes: new Map<string, string | null>(),
    now: () => instantOf(time.nowMs()),
    pass: (ms: number): void => {
      const untilMs = time.nowMs() + ms;
      while (time.doNext(untilMs));
    },
    /** The least time that an alarm takes. */
    alarmMs: 0,
    /** Commits the changes; their outcomes are added to `outcomes` in the order in which they come. */
    commit: (...changes: readonly TicketCommit[]): void => {
      for (const { ticket } of changes) site.outcomes.delete(ticket);
      driver.port.commit(changes, (outcomes) => {
        for (const { ticket, failure } of outcomes)
          site.outcomes.set(ticket, failure?.message ?? null);
      });
    },
    change: (ticket: string, granted = true, leaseMs = 60_000): TicketCommit => ({
      ticket,
      granted,
      owner: 5,
      expiresEpochSecs: 1000,
      term: 3,
      configName: 'booth',
      leaseUntil: granted ? after(site.now(), leaseMs) : null,
    }),
  };
  const driver = drivePacemaker(
    {
      clock: {
        now: site.now,
        epochMs: () => EPOCH_MS + time.nowMs(),
        setAlarm: (at, call) => {
          if (alarm !== null) time.cancel(alarm);
          alarm = at === null ? null : time.at(Math.max(at, time.nowMs() + site.alarmMs), call);
        },
      },
      log: { write: (event) => void events.push(event) },
      defer: (call) => void time.after(0, call),
      run: (call, done) => {
        calls.push([call.tool, ...call.args].join(' '));
        const how = site.behave(call);
        const tookMs = typeof how === 'number' ? how : how === 'hangs' ? Infinity : TOOL_MS;
        const detail = `no answer within ${String(call.timeoutMs / 1000)} s`;
        const due =
          tookMs > call.timeoutMs
            ? time.after(call.timeoutMs, () => {
                done({ code: null, stdout: '', detail });
              })
            : time.after(tookMs, () => {
                done(typeof how === 'object' ? how : cib.answer(call));
              });
        return () => {
          time.cancel(due);
        };
      },
    },
    startPacemaker({ isLeaseEnforced: true }),
  );
  return Object.assign(site, { driver, port: driver.port });
}
