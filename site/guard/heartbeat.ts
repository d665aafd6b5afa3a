/** Asks the guard several times a second whether it still responds. */
import type { Socket } from 'node:net';
import { longestWaitMs, watchProgress } from '../../core/host/hang-timer.ts';
import { writeJsonLine } from '../../core/host/json-lines.ts';
import { afterAnswer, afterAsking, ASK_EVERY_MS, noOpenQuestions } from '../embedded/guard-hang.ts';
import type { ToGuard } from './protocol.ts';

export interface GuardHeartbeat {
  /** Call it for each answer. */
  answered(): void;
  /** Stops asking. */
  end(): void;
}

export interface HeartbeatEvents {
  /** The answers have stopped, but the guard makes progress. On such a host, a new guard would need even longer. */
  readonly onSlow: () => void;
  /** A slow guard has answered all questions. */
  readonly onCaughtUp: () => void;
  /** The answers have stopped, and the guard makes no progress or has been slow for too long. No event follows. */
  readonly onHang: () => void;
}

const SLOW_CHECKS_MAX = longestWaitMs(1000) / ASK_EVERY_MS;

/** Asks the guard with that process id until `end`. */
export function startHeartbeat(
  socket: Socket,
  pid: number,
  events: HeartbeatEvents,
): GuardHeartbeat {
  const question: ToGuard = { kind: 'ask' };
  const hasProgressed = watchProgress(() => [pid]);
  let pulse = noOpenQuestions;
  let slowChecks = 0;
  const timer = setInterval(() => {
    const isWorking = pulse.open > 0 && hasProgressed();
    const next = afterAsking(pulse);
    if (next !== null) {
      pulse = next;
      return writeJsonLine(socket, question);
    }
    if (!isWorking || slowChecks >= SLOW_CHECKS_MAX) {
      clearInterval(timer);
      return events.onHang();
    }
    slowChecks += 1;
    if (slowChecks === 1) events.onSlow();
  }, ASK_EVERY_MS);
  return {
    answered: () => {
      pulse = afterAnswer(pulse);
      if (slowChecks === 0 || pulse.open > 0) return;
      slowChecks = 0;
      events.onCaughtUp();
    },
    end: () => {
      clearInterval(timer);
    },
  };
}
