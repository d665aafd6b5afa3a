// Waits for what a host says. A question to its daemon costs a small part of a process of `geo`, so use `untilSaid` only
// where the output of the command is the subject, or the daemon does not know the answer.
import { askLocal } from '../../core/client/ask-local.ts';
import type { Readiness } from '../../core/ring/view/explanation.ts';
import { namedReadiness } from '../../core/ring/view/member-names.ts';
import { waitUntil } from '../support/wait-until.ts';
import type { Lab } from './lab.ts';

type Hosts<Name extends string> = Pick<Lab<Name>, 'host' | 'run'>;

export const PATIENCE = { timeoutMs: 180_000, everyMs: 500 };
/** For a probe that starts a program. */
export const SLOWING = { ...PATIENCE, slowsToMs: 5000 };

export const oneLine = (text: string): string =>
  text.replaceAll(' \\\n', ' ').replaceAll(/\s+/g, ' ').trim();

/** Runs a line that may fail. `text` is all that it prints, on one line, because `geo` folds its output for a terminal. */
export async function outcomeOf<Name extends string>(
  lab: Pick<Lab<Name>, 'run'>,
  host: Name,
  line: string,
) {
  const { code, stdout, stderr } = await lab.run(host, line);
  return { code, text: oneLine(`${stdout}${stderr}`) };
}

/** Repeats the line until its output matches, or until it succeeds if nothing is expected. Returns that output. */
export const untilSaid = <Name extends string>(
  lab: Pick<Lab<Name>, 'run'>,
  host: Name,
  line: string,
  expected?: RegExp,
): Promise<string> =>
  waitUntil(
    `"${line}" on ${host} to ${expected === undefined ? 'succeed' : `say ${String(expected)}`}`,
    async () => {
      const { code, text } = await outcomeOf(lab, host, line);
      if (expected?.test(text) ?? code === 0) return text;
      throw new Error(text);
    },
    SLOWING,
  );

/** The document that `geo status` shows. It throws unless the daemon answers. */
export async function readinessAt<Name extends string>(
  lab: Hosts<Name>,
  host: Name,
  ring = 'booth',
): Promise<Readiness> {
  const socket = lab.host(host).pathOf(`/var/lib/geobooth/${ring}/api.sock`);
  const question = { method: 'GET', path: '/readiness', headers: {}, body: null } as const;
  const answer = await askLocal(socket, { ...question, timeoutMs: 20_000 }, 1 << 24);
  if (!answer.ok || answer.value.status !== 200)
    throw new Error(`the daemon of ${host} does not answer`);
  return JSON.parse(answer.value.text);
}

/** The first lines and the problems of `geo status`, on one line. */
export function summaryOf(readiness: Readiness): string {
  const { tickets, findings } = namedReadiness(readiness);
  const verdicts = tickets.map(({ ticket, verdict }) => `${ticket} ${verdict?.text ?? ''}`);
  const problems = findings.map(({ state, message, next }) => `${state}: ${message} ${next ?? ''}`);
  return oneLine([...verdicts, ...problems].join(' | '));
}

/** Waits until the daemon of the host reports something. A pattern is tried on `summaryOf`. */
export const untilReported = <Name extends string>(
  lab: Hosts<Name>,
  host: Name,
  expected: RegExp | ((readiness: Readiness) => boolean),
): Promise<Readiness> =>
  waitUntil(
    `${host} to report ${String(expected)}`,
    async () => {
      const readiness = await readinessAt(lab, host);
      const summary = summaryOf(readiness);
      if (expected instanceof RegExp ? expected.test(summary) : expected(readiness))
        return readiness;
      throw new Error(summary);
    },
    PATIENCE,
  );

/** Waits until `geo status --check` at the host would say OK, with a service at the member of that name. */
export const untilProtected = <Name extends string>(lab: Hosts<Name>, host: Name, holder: string) =>
  untilReported(
    lab,
    host,
    (readiness) =>
      summaryOf(readiness).includes(`up at ${holder}`) &&
      readiness.tickets.every(
        ({ level, verdict }) =>
          level === 'protected' && verdict?.weight !== 'warning' && verdict?.weight !== 'error',
      ),
  );
