/**
 * Keeps what the page shows up to date. A browser allows few connections to one server, and a ring has other work: one of
 * its tabs asks for all, at each event and every few seconds, and a hidden tab does not ask.
 */
import type { OperationListDocument } from '../api/page-documents.ts';
import type { Readiness } from '../ring/view/explanation.ts';
import { namedReadiness } from '../ring/view/member-names.ts';
import { ask, type Answer } from './ask.ts';
import { isFailingOver } from './words.ts';

export interface News {
  readonly ring: Readiness;
  /** Moves that this member carries out, or has carried out lately. */
  readonly moves: OperationListDocument['operations'];
  /** When it came, by `performance.now()` of this tab. */
  readonly atMs: number;
}

type Told = Answer<Omit<News, 'atMs'>>;

/** For what no event of this member tells: renewals, and resources of other sites. */
const ASK_EVERY_MS = 5000;
/** While a ticket changes its site, the texts have countdowns. */
const ASK_AGAIN_MS = 1000;
/** Events come in groups. */
const GATHER_MS = 50;
/** After the stream was refused, for instance because too many are open, or has ended. */
const STREAM_AGAIN_MS = 3000;

/** Members behind one proxy have different paths. */
const shared = `geobooth ${location.pathname}`;

/** Returns what ends it. */
export function followRing(onAnswer: (answer: Answer<News>) => void): () => void {
  const show = (told: Told): void =>
    onAnswer(told.ok ? { ok: true, value: { ...told.value, atMs: performance.now() } } : told);
  const tabs = new BroadcastChannel(shared);
  tabs.onmessage = ({ data }: MessageEvent<Told>) => show(data);
  const showAll = (told: Told): void => {
    tabs.postMessage(told);
    show(told);
  };
  let shown = new AbortController();
  const onVisibility = (): void => {
    shown.abort();
    if (document.hidden) return;
    shown = new AbortController();
    const { signal } = shown;
    void askAll().then(show);
    // The tab that has the lock asks; when it is closed or hidden, the next one does.
    navigator.locks
      .request(shared, { signal }, () => keepAsking(signal, showAll))
      .catch(() => undefined);
  };
  document.addEventListener('visibilitychange', onVisibility);
  onVisibility();
  return () => {
    document.removeEventListener('visibilitychange', onVisibility);
    shown.abort();
    tabs.close();
  };
}

async function keepAsking(signal: AbortSignal, tell: (told: Told) => void) {
  let wake = (): void => undefined;
  const onEvent = (): void => wake();
  signal.addEventListener('abort', onEvent);
  void followEvents(signal, onEvent);
  while (!signal.aborted) {
    // An event that comes while the answer is on its way counts too.
    const woken = new Promise<void>((resolve) => (wake = resolve));
    const told = await askAll();
    tell(told);
    const isChanging = told.ok && told.value.ring.tickets.some(isFailingOver);
    await Promise.race([woken, pause(isChanging ? ASK_AGAIN_MS : ASK_EVERY_MS)]);
    await pause(GATHER_MS);
  }
}

async function askAll(): Promise<Told> {
  const [ring, moves] = await Promise.all([
    ask<Readiness>('readiness'),
    ask<OperationListDocument>('operations'),
  ]);
  if (!ring.ok) return ring;
  if (!moves.ok) return moves;
  return { ok: true, value: { ring: namedReadiness(ring.value), moves: moves.value.operations } };
}

async function followEvents(signal: AbortSignal, onEvent: () => void): Promise<void> {
  while (!signal.aborted) {
    await readStream(signal, onEvent).catch(() => undefined);
    // The member may have stopped.
    onEvent();
    await pause(STREAM_AGAIN_MS);
  }
}

/** Every event has a name of its own, which an `EventSource` would have to know. Ends when the member closes the stream. */
async function readStream(signal: AbortSignal, onEvent: () => void): Promise<void> {
  const { body } = await fetch('../events', { signal });
  const reader = body?.pipeThrough(new TextDecoderStream()).getReader();
  for (;;) {
    const part = await reader?.read();
    if (part === undefined || part.done) return;
    // The others are signs of life.
    if (part.value.includes('data:')) onEvent();
  }
}

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
