/** The requests with which a host joins the ring, and members come to trust each other. */
import {
  TrustDocument,
  PortsRequest,
  MemberRestriction,
  MemberTrust,
  TrustRequest,
  PortsDocument,
  JoinDocument,
} from './join-documents.ts';
import { WitnessSettingList } from './witness-documents.ts';

/** Rows of the table in `routes.ts`. */
export const joinRoutes = {
  joinPorts: {
    method: 'POST',
    url: '/join/ports',
    need: 'invited',
    summary: 'Try the ports of the host that joins, and send a datagram to its ring port',
    body: PortsRequest,
    answers: { 200: PortsDocument },
  },
  joinTrust: {
    method: 'POST',
    url: '/join/trust',
    need: 'invited',
    summary: 'Exchange tokens with the host that joins, so that both hosts trust each other',
    body: TrustRequest,
    answers: { 200: TrustDocument },
  },
  memberTrust: {
    method: 'POST',
    url: '/members/trust',
    need: 'administer',
    summary: 'Exchange tokens with a new member, which another member has admitted',
    body: MemberTrust,
    answers: { 200: TrustDocument },
  },
  joinUndo: {
    method: 'DELETE',
    url: '/join/trust',
    need: 'invited',
    summary: 'Withdraw the trust, because the host could not join',
    answers: { 200: JoinDocument },
  },
  joinEnd: {
    method: 'POST',
    url: '/join/end',
    need: 'invited',
    summary: 'Mark the invitation as used, because the host has joined',
    answers: { 200: JoinDocument },
  },
  joinWitness: {
    method: 'GET',
    url: '/join/witness',
    need: 'invited',
    summary: 'The settings of the witness, unless the host that joins only votes',
    answers: { 200: WitnessSettingList },
  },
  restrictMember: {
    method: 'POST',
    url: '/members/restrict',
    need: 'administer',
    summary: 'Leave a member only the rights read and operate on this host',
    body: MemberRestriction,
    answers: { 200: JoinDocument },
  },
} as const;
