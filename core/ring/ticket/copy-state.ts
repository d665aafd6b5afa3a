import type { TicketState } from './state.ts';

/** An optional field that the copy forgot would be lost at the next change. `isAhead` only marks a record on disk. */
type EveryField = {
  readonly [Name in keyof Required<Omit<TicketState, 'isAhead'>>]: TicketState[Name];
};

/** Field by field: with so many of them, `{ ...state }` was the largest source of garbage in a renewal. */
export const copyState = (state: TicketState): EveryField => ({
  term: state.term,
  vote: state.vote,
  holder: state.holder,
  promise: state.promise,
  lease: state.lease,
  gate: state.gate,
  copies: state.copies,
  floor: state.floor,
  sole: state.sole,
  servedEpochMs: state.servedEpochMs,
  abstainUntil: state.abstainUntil,
  frozen: state.frozen,
  isManual: state.isManual,
  isUnconfirmed: state.isUnconfirmed,
  unheard: state.unheard,
  role: state.role,
  startUp: state.startUp,
  election: state.election,
  plannedElection: state.plannedElection,
  calledAt: state.calledAt,
  round: state.round,
  nextRenewalAt: state.nextRenewalAt,
  doubtedAt: state.doubtedAt,
  followedRound: state.followedRound,
  backers: state.backers,
  silent: state.silent,
  commit: state.commit,
  handler: state.handler,
  handlerMs: state.handlerMs,
  grantRequest: state.grantRequest,
  revokeRequest: state.revokeRequest,
  copyRequests: state.copyRequests,
  passOn: state.passOn,
  failedElections: state.failedElections,
  isSteppingDown: state.isSteppingDown,
  lostLease: state.lostLease,
  isCutOff: state.isCutOff,
  isTermContested: state.isTermContested,
  lastAdminRequest: state.lastAdminRequest,
  claims: state.claims,
  heard: state.heard,
  lastState: state.lastState,
});
