/** Asks the guard several times a second whether it still responds. */
import type { Socket } from 'node:net';
import { afterAnswer, afterAsking, ASK_EVERY_MS, noOpenQuestions } from '../embedded/guard-hang.ts';
import type { ToGuard } from './protocol.ts';
import { writeJsonLine } from '../../core/host/json-lines.ts';

export interface GuardHeartbeat {
  /** Call it for each answer. */
  answered(): void;
  /** Stops asking. */
  end(): void;
}

/** Asks until `end`; calls `onSilence` once if the answers stop. */
export function startHeartbeat(socket: Socket, onSilence: () => void): GuardHeartbeat {
  const question: ToGuard = { kind: 'ask' };
  let pulse = noOpenQuestions;
  const timer = setInterval(() => {
    const next = afterAsking(pulse);
    if (next === null) {
      clearInterval(timer);
      return onSilence();
    }
    pulse = next;
    writeJsonLine(socket, question);
  }, ASK_EVERY_MS);
  return {
    answered: () => {
      pulse = afterAnswer(pulse);
    },
    end: () => {
      clearInterval(timer);
    },
  };
}
