/**
 * The operators of the sites: they ask, follow where they are sent, and read what they are told. What
 * their clients make of an answer, the shipped client decides.
 */
import { assert } from '../../core/base/assert.ts';
import { instantOf } from '../../core/base/instant.ts';
import { reactToAnswer } from '../../core/client/change-reaction.ts';
import type { ClientAnswer } from '../../core/ring/wire/message.ts';
import { createClients, type ClientAnswered } from './clients.ts';
import { hand } from '../../site/simulation/engine/daemon.ts';
import type { Ring } from '../../site/simulation/engine/ring.ts';
import type { Asked } from '../../site/simulation/observation.ts';
import type { MoveAct, OperatorAct } from '../../site/simulation/plan.ts';
import { hostOf } from '../../site/simulation/strike.ts';
import { forge } from './strangers.ts';

/** An operator who is sent on more often than this gives up. */
const REDIRECTS_MAX = 3;

interface Question extends Asked {
  readonly askedAtMs: number;
  readonly isWaitingForCommit: boolean;
  readonly isWithoutQuorum?: boolean;
  /** Without it a client gives up when it was told to wait for the third time. */
  readonly isWaiting: boolean;
  readonly redirects: number;
  /** Where to grant it after this revoke. */
  readonly moveTo: string | null;
  /** null: the client waits for its answer. */
  readonly hangsUpAfterMs: number | null;
}

export interface Operators {
  readonly act: (act: Exclude<OperatorAct, MoveAct>) => void;
  /** Asks every member that runs for its list. */
  readonly listAll: () => void;
}

export function createOperators(ring: Ring): Operators {
  const questions = new Map<number, Question>();
  /** Answered finally; an answer after that is seen all the same. */
  const ended = new Set<number>();
  /** How often each client was told to wait; those whose program has ended are gone. */
  const waiting = new Map<
    number,
    { readonly interimAnswers: number; readonly hangUp: () => void }
  >();
  const lists = new Map<number, string>();
  const onAnswer = ({ host, connection, answer, isFinal, isHeard }: ClientAnswered): void => {
    if (answer?.form === 'text') {
      if (lists.has(connection)) ring.observe({ kind: 'listed', host, text: answer.text });
      return;
    }
    const question = questions.get(connection);
    if (question === undefined) return;
    const { askedAtMs } = question;
    const asked = { ...askedOf(question), host, askedAtMs };
    ring.observe({ kind: 'answered', ...asked, result: answer?.result ?? null, isFinal, isHeard });
    if (isHeard && answer !== null) judge(question, answer, isFinal);
    if (!isFinal || ended.has(connection)) return;
    ended.add(connection);
    if (isHeard) goOn(question, answer);
  };
  /** The client's program goes on, or ends. */
  const judge = (
    question: Question,
    answer: Exclude<ClientAnswer, { form: 'text' }>,
    isFinal: boolean,
  ): void => {
    const client = waiting.get(question.request);
    if (client === undefined) return;
    const { result } = answer;
    const leader = answer.form === 'ticket' ? answer.leader : null;
    const reaction = reactToAnswer(
      { ...question, change: question.verb },
      { result, leader },
      client,
    );
    if (reaction.kind === 'wait') {
      const interimAnswers = client.interimAnswers + 1;
      waiting.set(question.request, { ...client, interimAnswers });
      return;
    }
    waiting.delete(question.request);
    if (reaction.kind === 'redirect') return;
    ring.observe({ kind: 'exited', ...askedOf(question), code: reaction.exit, result });
    if (!isFinal) client.hangUp();
  };
  const clients = createClients(ring, onAnswer);
  /** What an answer leads the operator to do next. */
  const goOn = (question: Question, answer: ClientAnswer | null): void => {
    const { moveTo, redirects } = question;
    if (answer?.form === 'ticket' && answer.result === 'redirect' && redirects < REDIRECTS_MAX) {
      const holder = [...ring.hosts.values()].find(({ member }) => member.id === answer.leader);
      if (holder !== undefined)
        askSoon({ ...question, host: holder.name, redirects: redirects + 1 });
    } else if (answer?.form === 'ticket' && answer.result === 'success' && moveTo !== null)
      askSoon({ ...question, host: moveTo, verb: 'grant', moveTo: null, redirects: 0 });
  };
  const askSoon = (question: Question): void => {
    ring.time.after(1, () => {
      ask(question);
    });
  };
  const ask = (wanted: Omit<Question, 'request' | 'askedAtMs'>): void => {
    const { host, ticket, verb, isForced, isWaiting, isWaitingForCommit, hangsUpAfterMs } = wanted;
    const options = {
      isImmediate: isForced,
      isWithoutQuorum: wanted.isWithoutQuorum === true,
      isWaiting,
      isWaitingForCommit,
    };
    const command = verb === 'grant' ? 'grant' : 'revoke-request';
    const from = hostOf(ring, host).member.id;
    const client = clients.send(host, { command, from, ticket, options });
    if (client === null) return;
    const { connection, hangUp } = client;
    const question = { ...wanted, request: connection, askedAtMs: ring.time.nowMs() };
    questions.set(connection, question);
    waiting.set(connection, { interimAnswers: 0, hangUp });
    ring.observe({ kind: 'asked', ...askedOf(question) });
    if (hangsUpAfterMs === null) return;
    ring.time.after(hangsUpAfterMs, () => {
      if (ended.has(connection)) return;
      ring.observe({ kind: 'hung-up', ...askedOf(question) });
      hangUp();
    });
  };
  return {
    act: (act) => {
      if (act.kind === 'forge') {
        forge(ring, act);
        return;
      }
      if (act.kind === 'grant-by-hand') {
        const { cluster, isUp } = hostOf(ring, act.host);
        // Beside a running member it is an operator's own decision, which is reported and left as it is.
        if (!isUp) cluster?.grantByHand(act.ticket);
        return;
      }
      if (act.kind === 'break-ticket') {
        breakTicket(ring, act);
        return;
      }
      if (act.kind === 'unfreeze') {
        const { host, ticket } = act;
        const from = hostOf(ring, host).member.id;
        clients.send(host, { command: 'unfreeze', from, ticket });
        return;
      }
      if (act.kind === 'set-ready') {
        const { host, ticket, value } = act;
        const from = hostOf(ring, host).member.id;
        clients.send(host, { command: 'attr-set', from, ticket, attribute: 'ready', value });
        return;
      }
      ask({ ...questionOf(act), redirects: 0 });
    },
    listAll: () => {
      for (const { name, member } of ring.hosts.values()) {
        const client = clients.send(name, { command: 'list', from: member.id });
        if (client !== null) lists.set(client.connection, name);
      }
    },
  };
}

/** Whatever the member is doing: both at once never happens, and nothing that binds it changes. */
function breakTicket(
  ring: Ring,
  { host, ticket }: { readonly host: string; readonly ticket: string },
) {
  hand(ring, hostOf(ring, host), ({ member, receiveDatagram }) => {
    const slot = member.tickets.get(ticket);
    assert(slot !== undefined, `${host} has a ticket ${ticket}`);
    const asked = { id: 0, electedTerm: null };
    const times = { since: NEVER, givesUpAt: NEVER };
    slot.state = {
      ...slot.state,
      grantRequest: {
        ...asked,
        ...times,
        isForced: false,
        isHandedOver: false,
        isWaitingForCommit: false,
      },
      revokeRequest: { ...asked, tellMoreAt: null },
    };
    // Whatever arrives has the member look at what is due.
    slot.wakeAt = instantOf(0);
    member.firstWakeAt = slot.wakeAt;
    receiveDatagram(new Uint8Array(0));
  });
}

const NEVER = instantOf(Number.MAX_SAFE_INTEGER);

const askedOf = ({ host, ticket, verb, isForced, request }: Asked): Asked => ({
  host,
  ticket,
  verb,
  isForced,
  request,
});

function questionOf(act: Extract<OperatorAct, { kind: 'grant' | 'revoke' | 'revoke-and-grant' }>) {
  const { host, ticket } = act;
  const patience = { isWaiting: true, isWaitingForCommit: true };
  const plain = { host, ticket, isForced: false, ...patience, moveTo: null };
  if (act.kind === 'revoke-and-grant')
    return {
      ...plain,
      verb: 'revoke',
      moveTo: act.to,
      hangsUpAfterMs: null,
    } as const;
  const hangsUpAfterMs = act.hangsUpAfterMs ?? null;
  if (act.kind === 'revoke') return { ...plain, verb: 'revoke', hangsUpAfterMs } as const;
  const { isForced, isWaitingForCommit, isImpatient = false } = act;
  const asked = { verb: 'grant', isForced, isWaiting: !isImpatient, isWaitingForCommit } as const;
  return { ...plain, ...asked, isWithoutQuorum: act.isWithoutQuorum === true, hangsUpAfterMs };
}
