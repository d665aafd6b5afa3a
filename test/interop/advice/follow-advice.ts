// Follows the advice for a problem: runs the printed command on the printed host, and waits until the problem has ended.
import { expect } from 'vitest';
import type { Readiness } from '../../../core/ring/view/explanation.ts';
import { nameOf, withNames } from '../../../core/ring/view/member-names.ts';
import type { Lab } from '../../lab/lab.ts';
import { oneLine, PATIENCE, readinessAt, SLOWING, summaryOf } from '../../lab/until.ts';
import { waitUntil } from '../../support/wait-until.ts';
import { entriesOf, type PrintedStep, stepsIn } from './printed-advice.ts';

/** test/advice.test.ts reads `problem` and `runs` from the sources, so write them as literals, in this order. */
export interface Advice {
  /** The code of a finding, the name of a check of `geo doctor`, or any name for a state in the first lines. */
  readonly problem: string;
  /** How the commands begin that are to be copied from the text, in the order in which they are run. */
  readonly runs: string | readonly string[];
  /** The default is the list of problems of `geo status`. */
  readonly source?: 'first lines' | 'doctor';
  /** Tells the problem from others with the same name. The first lines have no codes, so they need it. */
  readonly says?: RegExp;
  /** Values for the placeholders in capitals. */
  readonly fill?: Readonly<Record<string, string>>;
  /** What the operator does before the command. The text must ask for it with these words. */
  readonly first?: readonly [asked: RegExp, act: () => Promise<unknown>];
  /** What the operator does after the command, with its output. The text must ask for it with these words. */
  readonly afterwards?: readonly [asked: RegExp, act: (output: string) => Promise<unknown>];
  /** The command only shows something, and its output must name the cause. The problem does not end. */
  readonly shows?: RegExp;
  /** Several members have the problem, and the advice for each of them is followed. */
  readonly isForEach?: true;
  /** The host that the text describes instead of naming it, such as "the copy". */
  readonly described?: string;
  /** An option that the text tells the operator to add in this case. */
  readonly adds?: string;
  readonly endsWithinMs?: number;
  readonly input?: string;
  /** The line that prints the advice, if it is not plain `geo status` or `geo doctor`. */
  readonly typed?: string;
}

export interface AdvisedRing {
  readonly hosts: Lab;
  /** The hosts of the members, by each name or address that a text may use. */
  readonly hostOf: (member: string) => string;
  readonly members: readonly string[];
  /** The default is `booth`. */
  readonly name?: string;
}

const findingsFor = ({ findings }: Readiness, { problem, says = /./ }: Advice) =>
  findings.filter(({ state, message }) => state === problem && says.test(message));

interface Printed {
  readonly entry: string;
  /** The member that the problem is about. */
  readonly member: string | null;
}

async function outputAt(
  { hosts }: AdvisedRing,
  host: string,
  { typed, source }: Advice,
): Promise<string> {
  const { stdout, stderr } = await hosts.run(
    host,
    typed ?? (source === 'doctor' ? 'geo doctor' : 'geo status'),
  );
  return `${stdout}${stderr}`;
}

function entriesFor(output: string, { problem, source, says = /./ }: Advice): string[] {
  const entries =
    source === 'doctor'
      ? entriesOf(output, 0).filter((one) =>
          new RegExp(`^(?:ERROR|WARNING|note) +${problem}: `).test(one),
        )
      : entriesOf(output, 0).filter((one) => !/^(?:Ring|Problems:|Notes:|Resources) ?/.test(one));
  return entries.filter((one) => says.test(oneLine(one)));
}

/** Times and counts change between two outputs. */
const withoutNumbers = (text: string): string =>
  oneLine(text).replaceAll(/[\d.]+(?: (?:m?s|min)\b)?|[;:]/g, '');

async function printedAt(ring: AdvisedRing, host: string, advice: Advice): Promise<Printed[]> {
  if (advice.source !== undefined) {
    const output = await outputAt(ring, host, advice);
    const found = entriesFor(output, advice);
    if (found.length === 0) throw new Error(output);
    return found.map((entry) => ({ entry, member: null }));
  }
  const readiness = await readinessAt(ring.hosts, host, ring.name);
  const findings = findingsFor(readiness, advice);
  if (findings.length === 0) throw new Error(summaryOf(readiness));
  const output = await outputAt(ring, host, advice);
  const names = readiness.memberNames ?? {};
  return findings.flatMap(({ message, member }) => {
    const start = withoutNumbers(withNames(names, message)).slice(0, 50);
    const name = member === null ? null : nameOf(names, member);
    return entriesOf(output, 2)
      .filter((entry) => withoutNumbers(entry).includes(start) && entry.includes(name ?? ''))
      .map((entry) => ({ entry, member: name }));
  });
}

function hostFor(
  ring: AdvisedRing,
  { host }: PrintedStep,
  { member }: Printed,
  { reader, described }: { reader: string; described?: string },
): string {
  if (host === null || host === 'any member' || host === 'this host') return reader;
  if (/^(?:a|the) /.test(host)) return ring.hostOf(described ?? host);
  return ring.hostOf(host === 'there' ? (member ?? 'no member') : host);
}

/** `reader` is the host on which the operator sees the problem. Returns the output of the last command. */
export async function followAdvice(
  ring: AdvisedRing,
  reader: string,
  advice: Advice,
): Promise<string> {
  const { problem, fill = {}, first, afterwards, shows } = advice;
  const starts = [advice.runs].flat();
  const stepFor = (entry: string, start: string) =>
    stepsIn(entry).findLast(({ command }) => command.startsWith(start));
  const found = await waitUntil(
    `${reader} to suggest ${starts.join(' and ')} for ${problem}`,
    async () => {
      const all = await printedAt(ring, reader, advice);
      const usable = all.filter(({ entry }) => starts.every((start) => stepFor(entry, start)));
      if (usable.length < (advice.isForEach ? 2 : 1))
        throw new Error(all.map(({ entry }) => entry).join('\n'));
      return usable;
    },
    advice.source === undefined ? PATIENCE : SLOWING,
  );
  const [{ entry }] = found;
  console.log(`${reader} prints:\n${entry}`);
  for (const [asked] of [first, afterwards].filter(Boolean)) expect(oneLine(entry)).toMatch(asked);
  if (advice.adds !== undefined) expect(oneLine(entry)).toContain(`add ${advice.adds}`);
  await first?.[1]();
  let output = '';
  const steps = (advice.isForEach ? found : found.slice(0, 1)).flatMap((printed) =>
    starts.map((start) => ({ printed, step: stepFor(printed.entry, start) })),
  );
  for (const { printed, step } of steps) {
    const host = hostFor(ring, step, printed, { reader, described: advice.described });
    const line = step.command.replaceAll(/\b[A-Z][A-Z-]+\b/g, (word) => fill[word] ?? word);
    const { code, stdout, stderr } = await ring.hosts.run(
      host,
      `${line} ${advice.adds ?? ''}`,
      advice.input,
    );
    const all = `${stdout}${stderr}`;
    if (shows === undefined) expect(code, `${entry}\n${host}: ${line}\n${all}`).toBe(0);
    else expect(oneLine(all), `${host}: ${line}`).toMatch(shows);
    output = stdout;
  }
  await afterwards?.[1](output);
  if (shows === undefined) await untilEnded(ring, reader, advice);
  return output;
}

async function untilEnded(ring: AdvisedRing, reader: string, advice: Advice): Promise<void> {
  const hasEnded = async (host: string): Promise<true> => {
    const readiness = await readinessAt(ring.hosts, host, ring.name);
    const { says = /./, source } = advice;
    const isShown =
      source === 'first lines'
        ? readiness.tickets.some(({ verdict }) =>
            says.test(withNames(readiness.memberNames ?? {}, verdict?.text ?? '')),
          )
        : findingsFor(readiness, advice).length > 0;
    if (isShown) throw new Error(summaryOf(readiness));
    return true;
  };
  await waitUntil(
    `the end of ${advice.problem}`,
    async () => {
      await Promise.all(ring.members.map(hasEnded));
      const [left] =
        advice.source === undefined ? [] : entriesFor(await outputAt(ring, reader, advice), advice);
      if (left !== undefined) throw new Error(left);
      return true;
    },
    {
      ...(advice.source === 'doctor' ? SLOWING : PATIENCE),
      timeoutMs: advice.endsWithinMs ?? PATIENCE.timeoutMs,
    },
  );
}
