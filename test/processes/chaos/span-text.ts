// Instants, tenures, runs and requests as failures and timelines print them.
import type { OperatorRequest } from './evidence.ts';
import type { ResourceRun, Tenure } from './tenure.ts';

export const ms = (spanMs: number): string => `${spanMs.toFixed(0)} ms`;

/** An instant as the traces print it: seconds of the minute, to the millisecond. */
export const clockText = (atMs: number): string =>
  Number.isFinite(atMs) ? new Date(atMs).toISOString().slice(14, 23) : 'now';

export const tenureText = ({ site, fromMs, toMs, endedBy }: Tenure): string =>
  `${site} had it ${clockText(fromMs)} to ${clockText(toMs)} (${endedBy ?? 'still'})`;

export const runText = ({ site, resource, fromMs, toMs }: ResourceRun): string =>
  `${resource} at ${site} ${clockText(fromMs)} to ${clockText(toMs)}`;

export const requestText = ({
  verb,
  site,
  beganAtMs,
  endedAtMs,
  outcome,
}: OperatorRequest): string =>
  `${verb} ${site} ${clockText(beganAtMs)} to ${clockText(endedAtMs)} (${outcome})`;
