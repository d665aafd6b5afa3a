/** Runs `geo booth status`, which prints tickets, peers and daemon in the format of pcs. */
import type { Readiness } from '../../../ring/view/explanation.ts';
import { type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { parsePeerList } from '../../../client/peer-list.ts';
import { parseStatusLine } from '../../../client/daemon-status-line.ts';
import { parseTicketList } from '../../../client/ticket-list.ts';
import { printAnswerText, printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { askRing, type RingAnswers } from '../ring-queries/ring-answers.ts';
import type { Call } from '../../terminal/command.ts';

/**
 * Prints all three sections, or only an error if one is unavailable. The problems of the ring follow in a
 * section of their own, so that scripts written for pcs still work; `--full` prints all of them.
 */
export async function boothStatus(call: Call, terminal: Terminal): Promise<ExitCode> {
  const answers = await askRing(call);
  if (!answers.ok) return tellErrors(terminal, answers.error);
  const isFull = call.flags.has('--full');
  const isText = call.format === 'text';
  const readiness = isFull || isText ? await askReadiness(call) : null;
  if (isText) {
    printAnswerText(terminal, sectionsOf(answers.value));
  } else {
    const document = statusDocument(answers.value);
    if (!document.ok) return tellErrors(terminal, [document.error]);
    if (readiness === null) printJson(terminal, document.value);
    else if (readiness.ok) printJson(terminal, { ...document.value, readiness: readiness.value });
  }
  if (readiness === null) return exitCode.success;
  // A booth daemon has no readiness, which is an error only if --full asked for it.
  if (!readiness.ok) return isFull ? tellErrors(terminal, readiness.error) : exitCode.success;
  if (isText) {
    const { readinessLines, troubleLines } = await import('../output/explanation-text.ts');
    const lines = isFull ? readinessLines(readiness.value) : troubleLines(readiness.value);
    if (lines.length > 0) printAnswerText(terminal, `READINESS:\n${lines.join('\n')}\n\n`);
  }
  return exitCode.success;
}

async function askReadiness(call: Call): Promise<Result<Readiness, readonly Problem[]>> {
  const { ringReadiness } = await import('../ring-queries/ring-from-http.ts');
  return ringReadiness(call);
}

/** Skips empty sections; each section ends with an empty line. */
function sectionsOf({ list, peers, daemon }: RingAnswers): string {
  const sections: readonly (readonly [string, string])[] = [
    ['TICKETS', list],
    ['PEERS', peers],
    ['DAEMON STATUS', daemon.line === null ? '' : `${daemon.line}\n`],
  ];
  return sections
    .filter(([, text]) => text !== '')
    .map(([title, text]) => `${title}:\n${text}\n`)
    .join('');
}

function statusDocument(answers: RingAnswers): Result<object, Problem> {
  const list = parseTicketList(answers.list);
  const peers = parsePeerList(answers.peers);
  if (!list.ok) return err(list.error);
  if (!peers.ok) return err(peers.error);
  const { isRunning, line } = answers.daemon;
  return ok({
    server: answers.server.address.text,
    ...list.value,
    peers: peers.value,
    daemon: { isRunning, ...(line === null ? {} : { lockFile: parseStatusLine(line) }) },
  });
}
