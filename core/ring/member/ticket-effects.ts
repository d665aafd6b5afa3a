/** Adds names, units and the sender to the effects of a ticket, so that the daemon can carry them out. */
import { type Instant, msBetween } from '../../base/instant.ts';
import type { LogEvent } from '../../base/log-event.ts';
import {
  type CommitEffect,
  OWNER_NOBODY,
  type RenewEffect,
  type TicketEffect,
} from '../ticket/effect.ts';
import { waitAtGate } from '../ticket/gate.ts';
import type { Handover } from '../wire/handover.ts';
import { validForOfMs } from '../wire/valid-for.ts';
import type { MemberEffect } from './effect.ts';
import { withFieldsForReleases } from './handover-on-wire.ts';
import { withRenewal } from './headroom.ts';
import type { Member, Moment, TicketSlot } from './model.ts';
import type { HandlerRun, TicketCommit } from './ports.ts';
import { refuse } from './refused-packets.ts';

export interface Translation {
  readonly member: Member;
  readonly moment: Moment;
  readonly slot: TicketSlot;
}

/** Translates one effect of a ticket. `handover`: the block for its messages; null: they have none. */
export function translate(
  scene: Translation,
  effect: TicketEffect,
  handover: Handover | null = null,
): readonly MemberEffect[] {
  const { member, slot } = scene;
  const ticket = slot.config.name;
  switch (effect.kind) {
    case 'persist':
      return [{ ticket, ...effect }];
    case 'send': {
      const { validForMs, ...message } =
        handover === null
          ? effect.message
          : withFieldsForReleases(scene, effect.to, effect.message, handover);
      const { config, self } = member.setup;
      const validFor = validForOfMs(validForMs, config.leaseUnit);
      const { leaseUnit } = config;
      const { senderInfo } = member;
      const whole = {
        from: self.id,
        ticket,
        validFor,
        isMarked: true,
        leaseUnit,
        senderInfo,
        handover: handover ?? undefined,
        // Last, as with keys after a spread Node 20 leaves 700 bytes of old garbage each time.
        ...message,
      };
      return [{ kind: 'send', ticket, to: effect.to, message: whole, isResend: effect.isResend }];
    }
    case 'commit':
      return [
        { kind: 'commit', ticket, sequence: effect.sequence, change: changeOf(scene, effect) },
      ];
    case 'renew':
      return [{ kind: 'renew', ticket, change: changeOf(scene, effect) }];
    case 'run-handler':
      return handlerOf(scene, effect.leaseUntil);
    case 'stop-handler':
      return [{ kind: 'stop-handler', ticket }];
    case 'answer':
      return answerTicketRequest(scene, effect.request, effect);
    case 'event':
      noteRelease(scene, effect.event);
      noteRenewal(scene, effect.event);
      return [
        {
          kind: 'event',
          ticket,
          event: {
            ...effect.event,
            message: `${ticket}: ${effect.event.message}`,
            fields: { ticket, ...effect.event.fields },
          },
        },
      ];
    case 'refused':
      return refuse(member, effect.from, effect.reason);
  }
}

function noteRenewal({ slot, moment }: Translation, { event, fields }: LogEvent): void {
  if (event !== 'renewed') return;
  slot.headroom = withRenewal(slot.headroom, Number(fields['leftMs']), moment.now);
  slot.renewedEpochMs = moment.epochMs;
}

function noteRelease(
  { slot, moment: { epochMs } }: Translation,
  { event, fields: { why } }: LogEvent,
): void {
  const isRelease =
    event === 'lease-running-out' || event === 'lease-lost' || event === 'step-down';
  if (!isRelease || typeof why !== 'string') return;
  const { renewedEpochMs } = slot;
  const lapse = event === 'step-down' || renewedEpochMs === undefined ? {} : { renewedEpochMs };
  slot.release = { why: why.slice(0, 500), epochMs, ...lapse };
}

function changeOf(
  { member, moment, slot }: Translation,
  commit: CommitEffect | RenewEffect,
): TicketCommit {
  const ticket = slot.config.name;
  const promise = commit.owner === OWNER_NOBODY ? null : slot.state.promise;
  const until = commit.leaseUntil ?? promise?.until ?? moment.now;
  const expiresMs = moment.epochMs + msBetween(moment.now, until);
  // Another site may take over then, so the guard must stop the resources even in maintenance mode.
  const isPauseIgnored =
    commit.stopMs === Infinity &&
    [...member.peers.values()].some((peer) => peer.ignoresDeclarations);
  return {
    ticket,
    granted: commit.granted,
    owner: commit.owner,
    expiresEpochSecs: Math.round(expiresMs / 1000),
    term: commit.term,
    configName: member.setup.config.name,
    leaseUntil: commit.leaseUntil,
    ...(commit.killAt === undefined ? {} : { killAt: commit.killAt }),
    ...(commit.isWithoutQuorum === true ? { isWithoutQuorum: true } : {}),
    ...(commit.stopAt === null ? {} : { stopAt: commit.stopAt, issuedAt: moment.now }),
    ...(commit.stopMs === null || isPauseIgnored ? {} : { declaredStopMs: commit.stopMs }),
  };
}

function handlerOf(scene: Translation, leaseUntil: Instant | null): readonly MemberEffect[] {
  const run = handlerRun(scene, leaseUntil);
  return run === null ? [] : [{ kind: 'run-handler', ticket: run.ticket, run }];
}

/** The command and environment of the before-acquire-handler; null: the ticket has none. */
export function handlerRun(
  { member, moment, slot }: Translation,
  leaseUntil: Instant | null,
): HandlerRun | null {
  const { config, self } = member.setup;
  const { handler, name } = slot.config;
  const { lease } = slot.state;
  if (handler === null) return null;
  const expiresMs = moment.epochMs + msBetween(moment.now, leaseUntil ?? moment.now);
  const environment = {
    BOOTH_TICKET: name,
    BOOTH_LOCAL: self.address.text,
    BOOTH_CONF_NAME: config.name,
    BOOTH_CONF_PATH: config.path,
    BOOTH_TICKET_EXPIRES: String(Math.round(expiresMs / 1000)),
    // Before a site has the ticket its term is not known yet.
    ...(lease === null ? {} : { BOOTH_TICKET_TERM: String(lease.since) }),
  };
  return { ticket: name, handler, environment };
}

function answerTicketRequest(
  { member, moment, slot }: Translation,
  request: number,
  { result, reason, isFinal, leader }: Extract<TicketEffect, { kind: 'answer' }>,
): readonly MemberEffect[] {
  const pending = member.requests.get(request);
  if (pending === undefined) return [];
  if (isFinal) member.requests.delete(request);
  const { state, config } = slot;
  const held = state.lease?.until ?? state.promise?.until ?? moment.now;
  // A client that waits for the stops of another site is told how long these may take.
  const scene = {
    config,
    now: moment.now,
    self: member.setup.self,
    members: member.counted.members,
  };
  const until = reason === 'step-down' ? (waitAtGate(state, scene)?.until ?? held) : held;
  const leftMs = Math.max(0, msBetween(moment.now, until));
  return [
    {
      kind: 'answer',
      ticket: config.name,
      connection: pending.connection,
      isFinal,
      answer: {
        form: 'ticket',
        result,
        ...(reason === undefined ? {} : { reason }),
        ticket: config.name,
        leader,
        term: state.term,
        validFor: validForOfMs(leftMs, member.setup.config.leaseUnit),
      },
    },
  ];
}
