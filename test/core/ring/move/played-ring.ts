/**
 * A ring of two sites as a move sees it: who holds the ticket, what runs where, who answers. Steps of
 * half a second; every request takes one. What is granted and revoked is as the ring does it.
 */
import type { SiteObservation } from '../../../../core/ring/readiness/site-readiness.ts';
import type { SiteTicketReport } from '../../../../core/ring/report/member-report.ts';
import type {
  Answer,
  MoveOrder,
  MoveState,
  Side,
  MoveFacts,
  SiteRequest,
} from '../../../../core/ring/move/model.ts';
import type { Decision } from '../../../../core/ring/move/progress.ts';
import { newMove, stepMove } from '../../../../core/ring/move/step.ts';

export const order: MoveOrder = {
  id: 'one',
  ticket: 't',
  from: 'A',
  to: 'B',
  user: 'ops',
  startedEpochMs: 1_000_000,
  timeoutMs: 60_000,
  isForced: false,
};

const STEP_MS = 500;
const EXPIRE_MS = 10_000;
const ACQUIRE_AFTER_MS = 2000;
/** Within acquire-after. */
const STOP_STEPS = 3;

export interface PlayedSite {
  isUp: boolean;
  /** A booth daemon has no reports. */
  isMute: boolean;
  /** Its cluster does not say what it runs. */
  isUnseen: boolean;
  /** Its daemon refuses every grant. */
  refuses: boolean;
  /** What runs never stops. */
  isStuck: boolean;
  /** What is started fails. */
  isBroken: boolean;
  /** Its cluster does not try again what has failed, and says so. */
  isFinal: boolean;
  /** It has a promotable clone, of which no instance is promoted in its first steps. */
  unpromotedSteps: number;
  /** Of an older release, it cannot be told to stop first. */
  isOlder: boolean;
  isStandby: boolean;
  /** Its cluster does not take the end of a standby. */
  refusesWork: boolean;
  /** The answer to a revoke is lost, which takes so many steps and cannot be called off. */
  revokeSteps: number | null;
  policy: 'stop' | 'fence' | 'freeze';
  isFenced: boolean;
  /** Since when it stops, in steps. */
  stoppingSteps: number;
  state: 'started' | 'starting' | 'stopping' | 'stopped' | 'failed';
  obstacles: SiteTicketReport['obstacles'];
  keeper?: SiteTicketReport['keeper'];
  /** Further resources, whose state does not change. */
  others: SiteTicketReport['resources'];
}

const newSite = (state: PlayedSite['state']): PlayedSite => ({
  isUp: true,
  isMute: false,
  isUnseen: false,
  refuses: false,
  isStuck: false,
  isBroken: false,
  isFinal: false,
  isOlder: false,
  isStandby: false,
  refusesWork: false,
  isFenced: false,
  revokeSteps: null,
  unpromotedSteps: 0,
  policy: 'stop',
  state,
  stoppingSteps: 0,
  obstacles: [],
  others: [],
});

export class PlayedRing {
  nowMs = 1000;
  holder: Side | 'C' | null = 'from';
  term = 5;
  quorum = 2;
  /** The target has marked home as behind. */
  isHomeBehind = false;
  others: MoveFacts['others'] = [];
  readonly sites: Record<Side, PlayedSite> = { from: newSite('started'), to: newSite('stopped') };
  readonly asked: string[] = [];
  state: MoveState = newMove(order, this.nowMs);
  answer: Answer | null = null;
  /** When a holder that is down has lost its lease. */
  private lostAtMs: number | null = null;
  private revokingSide: Side | null = null;

  facts(): MoveFacts {
    const address = { from: 'A', to: 'B', C: 'C' } as const;
    return {
      nowMs: this.nowMs,
      epochMs: 1_000_000 + this.nowMs,
      timing: { expireMs: EXPIRE_MS, acquireAfterMs: ACQUIRE_AFTER_MS },
      holder:
        this.holder === null
          ? { kind: 'nobody', term: this.term }
          : { kind: 'site', address: address[this.holder], term: this.term },
      from: this.seen('from'),
      to: this.seen('to'),
      quorum: this.quorum,
      others: this.others,
      answer: this.answer,
    };
  }

  /** One look, one decision, and what the ring makes of it. */
  step(decide: (state: MoveState, facts: MoveFacts) => Decision = stepMove): void {
    const facts = this.facts();
    this.answer = null;
    const { state, request } = decide(this.state, facts);
    this.state = state;
    this.nowMs += STEP_MS;
    if (request !== null) {
      this.asked.push(`${request.change} ${order[request.site]}`);
      this.answer = this.carryOut(request.change, request.site);
    }
    this.workOn('from');
    this.workOn('to');
    this.endRevoke();
    this.loseLease();
  }

  /** To the end, or to the stage that is named. */
  run(until: MoveState['stage']['kind'] = 'ended'): MoveState['stage'] {
    for (let steps = 0; steps < 2000 && this.state.stage.kind !== until; steps += 1) this.step();
    return this.state.stage;
  }

  /** Both run: what may never be, as long as every site is heard. */
  get isDouble(): boolean {
    return this.sites.from.state !== 'stopped' && this.sites.to.state !== 'stopped';
  }

  private seen(side: Side): SiteObservation {
    const { isUp, isMute, isUnseen, isOlder, isStandby, policy, state, obstacles, ...site } =
      this.sites[side];
    const { isStuck, isFinal, keeper } = site;
    if (!isUp) return { kind: 'silent', reason: 'no connection' };
    if (isMute) return { kind: 'mute', reason: 'a booth daemon' };
    const isHeldHere = this.holder === side && this.revokingSide !== side;
    if (isUnseen) {
      const unseen = [{ code: 'cluster-unseen', message: 'cibadmin has hung' }];
      const about = { resources: [], waitingFor: [], obstacles: unseen };
      return { kind: 'report', ticket: { ticket: 't', isHeldHere, ...about } };
    }
    const waitingFor =
      isHeldHere || state === 'stopped' ? [] : [{ resource: 'web', reason: 'it takes its time' }];
    const hasFailed = state === 'failed' || (isStuck && isStandby);
    const reason = hasFailed ? 'no disk' : '';
    const isUnpromoted = state === 'started' && this.sites[side].unpromotedSteps-- > 0;
    const resources = [
      { id: 'web', state, reason, isFinal: isFinal && hasFailed, isUnpromoted },
      ...site.others,
    ];
    const running = state === 'stopped' ? [] : [{ resource: 'web', reason: 'it takes its time' }];
    const harsh = policy === 'stop' ? [] : [`web (loss-policy=${policy})`];
    const standby = isOlder ? {} : { standby: { isOn: isStandby, running, harsh } };
    const copies = [{ site: 'A', isBehind: this.isHomeBehind }];
    return {
      kind: 'report',
      ticket: {
        ticket: 't',
        isHeldHere,
        resources,
        waitingFor,
        obstacles,
        copies,
        keeper,
        ...standby,
      },
    };
  }

  private carryOut(change: SiteRequest['change'], side: Side): Answer {
    const site = this.sites[side];
    const no = (comment: string): Answer => ({ isDone: false, wasIdle: false, comment });
    if (!site.isUp) return no('no connection');
    if (change === 'standby' || change === 'unstandby') {
      if (change === 'standby' && this.holder !== side) return no('not granted here');
      if (change === 'unstandby' && site.refusesWork) return no('crm_ticket has failed');
      site.isStandby = change === 'standby';
      return { isDone: true, wasIdle: false, comment: '' };
    }
    if (change === 'revoke') {
      if (this.holder === null) return { isDone: false, wasIdle: true, comment: 'not owned' };
      if (site.revokeSteps !== null) {
        this.revokingSide = side;
        return no('no answer');
      }
      this.lose(side);
      this.holder = null;
      return { isDone: true, wasIdle: false, comment: 'revoke succeeded' };
    }
    if (this.holder !== null) return no('already granted');
    if (site.refuses) return no('before-acquire-handler failed');
    if (side === 'from' && this.isHomeBehind) return no('its copy is behind');
    this.term += 1;
    this.holder = side;
    return { isDone: true, wasIdle: false, comment: 'grant succeeded' };
  }

  /** What a site's cluster makes of a loss, with which a standby for a move ends. */
  private lose(side: Side): void {
    const site = this.sites[side];
    if (site.state !== 'stopped' && site.policy === 'fence') site.isFenced = true;
    if (site.state !== 'stopped' && site.policy === 'freeze') site.isStuck = true;
    if (!site.refusesWork) site.isStandby = false;
  }

  private endRevoke(): void {
    const side = this.revokingSide;
    if (side === null) return;
    const site = this.sites[side];
    site.revokeSteps = (site.revokeSteps ?? 0) - 1;
    if (site.revokeSteps > 0) return;
    site.revokeSteps = null;
    this.revokingSide = null;
    this.lose(side);
    this.holder = null;
  }

  private workOn(side: Side): void {
    const site = this.sites[side];
    if (!site.isUp) {
      // The guard has stopped it, or the host is gone.
      site.state = 'stopped';
    } else if (this.holder === side && !site.isStandby) {
      const next = { stopped: 'starting', starting: 'started', stopping: 'starting' } as const;
      if (site.state === 'starting' && site.isBroken) site.state = 'failed';
      else if (site.state !== 'started' && site.state !== 'failed') site.state = next[site.state];
    } else if (site.state !== 'stopped' && !site.isStuck) {
      site.stoppingSteps = site.state === 'stopping' ? site.stoppingSteps + 1 : 0;
      site.state = site.stoppingSteps >= STOP_STEPS ? 'stopped' : 'stopping';
    }
  }

  /** The lease of a holder that has gone runs out, and the other site takes the ticket. */
  private loseLease(): void {
    const { holder } = this;
    if (holder === null || holder === 'C' || this.sites[holder].isUp) {
      this.lostAtMs = null;
      return;
    }
    this.lostAtMs ??= this.nowMs + EXPIRE_MS + ACQUIRE_AFTER_MS;
    const other = holder === 'from' ? 'to' : 'from';
    if (this.nowMs < this.lostAtMs || !this.sites[other].isUp) return;
    this.lose(holder);
    this.holder = other;
    this.term += 1;
  }
}
