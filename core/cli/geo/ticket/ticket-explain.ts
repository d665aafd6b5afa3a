/** Runs `geo booth ticket explain TICKET`, which explains who holds a ticket and what prevents a failover. */
import { Explanation } from '../../../ring/view/explanation.ts';
import { printJson, type Terminal, tellErrors } from '../../terminal/terminal.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { findingWithRingName, ticketWithRingName } from '../ring-queries/ring-name.ts';
import { askApi } from '../../../client/ask-api.ts';
import { renderExplanation } from '../output/explanation-text.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { selectedPeer } from '../../terminal/selected-peer.ts';
import { REQUEST_MS } from '../../../client/dial.ts';

/** Asks the daemon on the host named by `--node`, else the local one. */
export async function explainTicket(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, surplus] = call.words;
  if (ticket === undefined || surplus !== undefined) {
    return misusedBecause(call, terminal, 'name one ticket');
  }
  const peer = await selectedPeer(call);
  if (!peer.ok) return tellErrors(terminal, [peer.error]);
  const answer = await askApi(peer.value, {
    method: 'GET',
    path: `/tickets/${encodeURIComponent(ticket)}/explain`,
    timeoutMs: call.requestTimeoutMs ?? REQUEST_MS,
    answer: Explanation,
  });
  if (!answer.ok) return tellErrors(terminal, answer.error.problems);
  const { configPath } = call.here;
  const explanation = {
    ...ticketWithRingName(configPath, answer.value),
    findings: answer.value.findings.map((one) => findingWithRingName(configPath, one)),
  };
  if (call.format === 'json') printJson(terminal, explanation);
  else terminal.out(renderExplanation(explanation));
  return exitCode.success;
}
