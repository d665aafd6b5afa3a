/** The rows of the route table that the web page needs beside those of all clients. */
import * as Type from 'typebox';
import { TicketName } from './documents.ts';
import { ChangePlanDocument, ChangePlanQuery } from './move-documents.ts';
import {
  LinkMade,
  LinkRequest,
  LoginRequest,
  OperationListDocument,
  SessionDocument,
  TimeLineDocument,
  TimeLineQuery,
} from './page-documents.ts';

export const pageRoutes = {
  page: {
    method: 'GET',
    url: '/ui/',
    need: 'none',
    summary: 'The web page; it shows nothing without a session',
    answers: {},
  },
  pageFile: {
    method: 'GET',
    url: '/ui/:file',
    need: 'none',
    summary: 'Script, style and icon of the web page',
    params: Type.Object({ file: Type.String({ maxLength: 64 }) }),
    answers: {},
  },
  makeLink: {
    method: 'POST',
    url: '/ui-links',
    need: 'local',
    summary: 'Create a link to the web page that logs in, once and within 5 minutes',
    body: LinkRequest,
    answers: { 201: LinkMade },
  },
  login: {
    method: 'POST',
    url: '/session',
    need: 'none',
    summary: 'Exchange the secret of a link for a session, which a cookie carries',
    body: LoginRequest,
    answers: { 200: SessionDocument },
  },
  logout: {
    method: 'DELETE',
    url: '/session',
    need: 'known',
    summary: 'End the session; its token is deleted',
    answers: { 200: SessionDocument },
  },
  timeLine: {
    method: 'GET',
    url: '/timeline',
    need: 'read',
    summary: 'Who held each ticket from when until when, by the history of this member',
    query: TimeLineQuery,
    answers: { 200: TimeLineDocument },
  },
  operations: {
    method: 'GET',
    url: '/operations',
    need: 'read',
    summary: 'Moves that this member is running, and those that ended in the last 5 minutes',
    answers: { 200: OperationListDocument },
  },
  changePlan: {
    method: 'GET',
    url: '/tickets/:ticket/plan',
    need: 'read',
    summary: 'What a grant or a revoke would do, without doing it',
    params: TicketName,
    query: ChangePlanQuery,
    answers: { 200: ChangePlanDocument },
  },
} as const;
