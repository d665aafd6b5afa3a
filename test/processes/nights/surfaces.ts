/**
 * Asks every surface of a member about one ticket, so that tests can compare the answers: an operator believes
 * whichever is read first.
 */
import { expect } from 'vitest';
import type { TicketVerdict } from '../../../core/cli/geo/ring-queries/shown-status.ts';
import type { Explanation, Readiness } from '../../../core/ring/view/explanation.ts';
import { stepText } from '../../../core/ring/view/headline-without-daemon.ts';
import { addressNamed, type MemberNames } from '../../../core/ring/view/member-names.ts';
import type { CommandOutcome } from '../../support/run-command.ts';
import { TICKET } from '../member-process.ts';
import type { Ring } from '../ring.ts';

export interface Answer {
  readonly code: number | null;
  /** Standard output, then standard error. */
  readonly text: string;
  /** Address of the site that the surface shows as the holder; null: nobody, or unknown. */
  readonly holder: string | null;
  /** The surface's words for how the ticket stands; empty: none. */
  readonly state: string;
  /** What it suggests to type, with the host if it names one; empty: nothing. */
  readonly next: string;
}

export interface Surfaces {
  readonly status: Answer;
  readonly statusJson: Answer;
  readonly explain: Answer;
  readonly explainJson: Answer;
  readonly doctor: Answer;
  /** The plan of a move, which is not made. */
  readonly move: Answer;
  readonly history: Answer;
  readonly list: Answer;
}

/** Not all surfaces at once: on a busy machine the daemon would not answer in time. */
export async function askSurfaces(ring: Ring, member: number, ticket = TICKET): Promise<Surfaces> {
  const outcomeOf = ({ code, stdout, stderr }: CommandOutcome): Outcome => ({
    code,
    stdout,
    text: `${stdout}${stderr}`,
  });
  const geo = (...words: readonly string[]) => ring.geo(member, ...words).then(outcomeOf);
  const json = ['--output-format', 'json'];
  const explain = ['booth', 'ticket', 'explain', ticket];
  const [status, statusJson, explained, explainedJson] = await Promise.all([
    geo('status'),
    geo('status', ...json),
    geo(...explain),
    geo(...explain, ...json),
  ]);
  const [doctor, move, history, list] = await Promise.all([
    geo('doctor'),
    geo('booth', 'ticket', 'move', ticket, '--dry-run'),
    geo('booth', 'history', ticket, '--full').then(lastEventOfTicket),
    ring.booth(member, 'list').then(outcomeOf),
  ]);
  const names = parsed<StatusDocument>(statusJson.stdout)?.readiness?.memberNames ?? {};
  const readText = (outcome: Outcome, line: RegExp) => readNamedText(names, outcome, line);
  return {
    status: readText(status, new RegExp(`^${ticket} .*$`, 'm')),
    statusJson: { ...statusJson, ...statusIn(statusJson.stdout, ticket) },
    explain: readText(explained, /^.+$/m),
    explainJson: { ...explainedJson, ...explanationIn(explainedJson.stdout) },
    doctor: readText(unfolded(doctor), new RegExp(`^.*\\b${ticket}: .*$`, 'm')),
    move: readText(move, new RegExp(`^${ticket}: from .*$`, 'm')),
    history: readText(history, /^.+$/m),
    list: readText(list, new RegExp(`^ticket: ${ticket}, .*$`, 'm')),
  };
}

/** Surfaces that have nothing to say about a night, and why. */
type Silent = Partial<Readonly<Record<keyof Surfaces, string>>>;

/** Whichever command is typed first tells the same cause, and a surface that cannot know it does not claim to. */
export function expectTold(surfaces: Surfaces, cause: RegExp, silent: Silent = {}): void {
  const names = Object.keys(surfaces) as (keyof Surfaces)[];
  const told = names.map((name) => {
    // Lines are folded for a terminal.
    const text = surfaces[name].text.replaceAll(/\s+/g, ' ');
    return `${name} ${cause.test(text) ? 'tells it' : `does not: ${silent[name] ?? text}`}`;
  });
  const expected = names.map((name) => {
    const why = silent[name];
    return `${name} ${why === undefined ? 'tells it' : `does not: ${why}`}`;
  });
  expect(told).toEqual(expected);
}

/** Waits, without a program, until a member's verdict on the ticket is as expected; then its surfaces can be asked. */
export const untilVerdict = (ring: Ring, member: number, expected: RegExp) =>
  ring.until<Explanation>(member, `/tickets/${TICKET}/explain`, ({ verdict }) =>
    expected.test(verdict?.text ?? ''),
  );

type Outcome = Pick<Answer, 'code' | 'text'> & { readonly stdout: string };
type Told = Pick<Answer, 'holder' | 'state' | 'next'>;

interface StatusDocument {
  readonly verdicts: readonly TicketVerdict[];
  readonly readiness: Readiness | null;
}

/** The lines of `geo doctor` are folded for a terminal. */
const unfolded = ({ stdout, ...rest }: Outcome): Outcome => ({
  ...rest,
  stdout: stdout.replace(/\n {8}(?!→)/g, ' '),
});

const unsaid: Told = { holder: null, state: '', next: '' };

/** `line`: the one that tells how the ticket stands. */
function readNamedText(names: MemberNames, { stdout, ...rest }: Outcome, line: RegExp): Answer {
  const state = line.exec(stdout)?.[0] ?? '';
  const [, named = ''] =
    /(?:leader: |: from |granted to |moved to |held by |(?:up|DOWN|starting) at )([\w.-]+\w)/.exec(
      state,
    ) ?? [];
  const holder = /^[\d.]+$/.test(named) ? named : addressNamed(names, named);
  const [, next = ''] = /(on \S+(?: member)?: geo .*)$/m.exec(stdout) ?? [];
  return { ...rest, holder, state, next };
}

function statusIn(stdout: string, ticket: string): Told {
  const { readiness = null, verdicts = [] } = parsed<StatusDocument>(stdout) ?? {};
  const holder = readiness?.tickets.find((one) => one.ticket === ticket)?.holder ?? null;
  const found = verdicts.find((one) => one.ticket === ticket);
  if (found === undefined) return unsaid;
  return { holder, state: found.text, next: found.next === null ? '' : stepText(found.next) };
}

function explanationIn(stdout: string): Told {
  const found = parsed<Partial<Explanation>>(stdout);
  const { holder = null, verdict, next = null } = found ?? {};
  return { holder, state: verdict?.text ?? '', next: next === null ? '' : stepText(next) };
}

/** null: a command that fails prints no document. */
function parsed<T>(stdout: string): T | null {
  return stdout.startsWith('{') ? (JSON.parse(stdout) as T) : null;
}

/** Events about the service may come before or after it. */
function lastEventOfTicket(history: Outcome): Outcome {
  const line =
    history.stdout
      .trimEnd()
      .split('\n')
      .findLast((one) => !/: the service is | was found running /.test(one)) ?? '';
  return { ...history, stdout: line, text: history.text.replace(history.stdout, () => line) };
}
