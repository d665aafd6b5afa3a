/**
 * Shows the progress of moves, which a daemon carries out even if this command ends. Ctrl-C cancels them, and
 * the tickets return to their sites.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { OperationDocument } from '../../../api/documents.ts';
import { problem, type Problem } from '../../../base/problem.ts';
import { printable, type Terminal } from '../../terminal/terminal.ts';
import { askApi, type ApiPeer } from '../../../client/ask-api.ts';
import { presentStepText } from '../../../api/move-step-text.ts';
import { endedStepLine } from './move-lines.ts';
import { REQUEST_MS } from '../../../client/dial.ts';

/** The ended move, or the problems that ended the watch; the daemon may still carry out the move then. */
export type WatchedMove = OperationDocument | readonly Problem[];

export const UNWATCHED = 'move-unwatched';

const LOOK_AGAIN_MS = 400;
/** Time for the daemon to restart; it then continues its moves. */
const OFFLINE_MS_MAX = 60_000;

export interface MoveWatch {
  /** Prints each step, and resolves when the move has ended. */
  readonly follow: (begun: OperationDocument) => Promise<WatchedMove>;
  /** True after Ctrl-C: start no more moves. */
  readonly isCancelled: () => boolean;
  readonly close: () => void;
}

export function watchMoves(peer: ApiPeer, terminal: Terminal): MoveWatch {
  const active = new Map<string, OperationDocument>();
  const line = liveLine(terminal);
  let interrupts = 0;
  const ask = (method: 'GET' | 'DELETE', id: string) =>
    askApi(peer, {
      method,
      path: `/operations/${encodeURIComponent(id)}`,
      timeoutMs: REQUEST_MS,
      answer: OperationDocument,
    });
  const onInterrupt = (): void => {
    interrupts += 1;
    if (interrupts > 1) {
      line.say('stopped watching; the daemon continues. See "geo status" for the tickets');
      process.exit(130);
    }
    line.say(
      'cancelling: tickets that have left their site return to it (Ctrl-C again: stop watching)',
    );
    for (const id of active.keys()) void ask('DELETE', id);
  };
  process.on('SIGINT', onInterrupt);
  const show = (): void => {
    const texts = [...active.values()].map((one) => {
      const text = presentStepText(one, Date.now());
      return text === null ? null : `${one.ticket}: ${text}`;
    });
    line.show(texts.filter((text) => text !== null).join(' | '));
  };
  const follow = async (begun: OperationDocument): Promise<WatchedMove> => {
    let told = 0;
    let now = begun;
    let heardAtMs = performance.now();
    for (;;) {
      const { steps = [], ticket } = now;
      const ended = steps.filter(({ endedEpochMs }) => endedEpochMs !== null);
      for (const step of ended.slice(told)) line.say(endedStepLine(ticket, step));
      told = Math.max(told, ended.length);
      if (now.state === 'ended') return now;
      active.set(now.id, now);
      show();
      await sleep(LOOK_AGAIN_MS);
      const asked = await ask('GET', now.id);
      if (asked.ok) {
        now = asked.value;
        heardAtMs = performance.now();
      } else if (asked.error.kind !== 'offline' || performance.now() > heardAtMs + OFFLINE_MS_MAX) {
        return [unwatched(now), ...asked.error.problems];
      }
    }
  };
  return {
    follow: async (begun) => {
      if (interrupts > 0) void ask('DELETE', begun.id);
      const end = await follow(begun);
      active.delete(begun.id);
      show();
      return end;
    },
    isCancelled: () => interrupts > 0,
    close: () => {
      process.off('SIGINT', onInterrupt);
      line.show('');
    },
  };
}

function unwatched({ ticket, from = '', site }: OperationDocument): Problem {
  const message = `unknown whether the move of ${ticket} from ${from} to ${site} succeeded: see "geo status". If no site holds the ticket, the daemon that moves it returns it once it runs again; to grant it yourself: geo grant ${ticket} SITE`;
  return problem(UNWATCHED, message);
}

interface LiveLine {
  /** Prints a line that stays. */
  readonly say: (text: string) => void;
  /** Replaces the last text on a terminal, however many lines it takes; does nothing elsewhere. */
  readonly show: (text: string) => void;
}

/** Goes back to the beginning of a text, and clears the terminal from there on. */
export function clearText(shown: string, columns: number): string {
  if (shown === '') return '';
  const linesAbove = Math.floor((shown.length - 1) / columns);
  return `${linesAbove === 0 ? '' : `\u001b[${String(linesAbove)}A`}\r\u001b[J`;
}

function liveLine(terminal: Terminal): LiveLine {
  let shown = '';
  const clear = (): string => clearText(shown, process.stderr.columns || 80);
  const draw = (text: string): void => {
    if (terminal.draw === undefined) terminal.err(text);
    else terminal.draw(text, 'err');
  };
  return {
    say: (text) => {
      draw(`${clear()}${printable(text)}\n`);
      shown = '';
    },
    show: (text) => {
      if (!terminal.isWatched) return;
      const next = printable(text);
      draw(`${clear()}${next}`);
      shown = next;
    },
  };
}
