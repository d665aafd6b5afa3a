/** The daemon's log: its level, its format, and the lines that signals ask for. */
import type { Problem } from '../base/problem.ts';
import { commit, version } from '../base/version.ts';
import { logDestination } from '../host/log-destination.ts';
import { hasShortLeases } from '../ring/ticket/lease-times.ts';
import { createLogger, type Logger } from '../host/logger.ts';
import { systemLog } from '../host/system-log.ts';
import type { Member } from '../ring/member/model.ts';
import type { Log, LogEvent } from '../ring/member/ports.ts';
import type { TicketState } from '../ring/ticket/state.ts';
import type { DaemonSettings } from './settings.ts';

/** In the background the log also goes to the system log; in the foreground systemd or the user keeps it. */
export function openLogger(
  inForce: () => DaemonSettings,
  isInBackground: boolean,
  epochMs: () => number = Date.now,
): Logger {
  const settings = inForce();
  const { flags, self } = settings;
  return createLogger({
    format: flags.logFormat ?? 'auto',
    level: levelOf(settings),
    destination: logDestination(2, () => hasShortLeases(inForce().config)),
    member: self.address.text,
    epochMs,
    system: isInBackground ? systemLog(`boothd-${self.role}`) : null,
  });
}

export const levelOf = ({ flags, config }: DaemonSettings): LogEvent['level'] =>
  Math.max(flags.debugLevel, config.debugLevel) > 0 ? 'debug' : 'info';

export const logProblem = (log: Log, { code, severity, message }: Problem): void => {
  log.write({ level: severity, event: code, message, fields: {} });
};

/** Logs the problem as a warning, because the daemon continues. */
export const logWarning = (log: Log, found: Problem): void => {
  logProblem(log, { ...found, severity: 'warning' });
};

export function logStart(log: Log, name: string, { config }: DaemonSettings): void {
  const message = `${name} has started: geobooth ${version}, ${config.path}`;
  log.write({ level: 'info', event: 'started', message, fields: { version, commit } });
}

/** SIGUSR1: logs the state of every ticket, as booth does. */
export function logTickets(member: Member, log: Log): void {
  for (const [ticket, { state }] of member.tickets) {
    const { role, term, holder, lease, promise, abstainUntil } = state;
    const fields = {
      ticket,
      state: role,
      term,
      holder: { ...holder },
      lease: lease?.until ?? null,
      promise: promise?.until ?? null,
      abstainUntil,
    };
    const message = `${ticket}: ${role}, term ${String(term)}, ${holderText(member, holder)}`;
    log.write({ level: 'info', event: 'snapshot', message, fields });
  }
}

function holderText({ setup }: Member, holder: TicketState['holder']): string {
  if (holder.kind === 'unknown') return 'holder unknown';
  if (holder.kind !== 'member') return 'revoked';
  const found = setup.config.members.find(({ id }) => id === holder.id);
  const address = found?.address.text ?? `member ${String(holder.id)}`;
  return holder.isReleased ? `released by ${address}` : `held by ${address}`;
}
