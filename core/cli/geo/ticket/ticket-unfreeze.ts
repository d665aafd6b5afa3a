/**
 * Runs `geo booth ticket unfreeze TICKET [MEMBER]`, which takes a frozen ticket into service again. The
 * request goes over port 9929 like a grant, so it needs the key of the ring.
 */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import { describeFailure } from '../../../client/change-reaction.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { clientId, findServer } from '../../../client/find-server.ts';
import { commandDial } from '../../../client/command-dial.ts';
import type { ClientAnswer } from '../../../ring/wire/message.ts';
import { checkedName, MAX_NAME_BYTES } from '../../booth/name-field.ts';
import { printJson, tellErrors, type Terminal } from '../../terminal/terminal.ts';
import { type Call, misusedBecause } from '../../terminal/command.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import type { OwnRing } from '../../../client/here/own-ring.ts';
import { withTicketHint } from '../cib-access/unknown-tickets.ts';

export async function ticketUnfreeze(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, member = null, surplus] = call.words;
  if (ticket === undefined || surplus !== undefined)
    return misusedBecause(call, terminal, 'name one ticket, and optionally a member');
  const name = checkedName(ticket, 'ticket name', MAX_NAME_BYTES);
  if (!name.ok) return tellErrors(terminal, [name.error]);
  const ring = await call.here.ring();
  if (!ring.ok) return tellErrors(terminal, ring.error);
  const asked = { ticket, member, timeoutMs: call.requestTimeoutMs ?? REQUEST_MS };
  const address = await ask(asked, ring.value);
  if (!address.ok)
    return tellErrors(terminal, [await withTicketHint(call.here, ticket, address.error)]);
  if (call.format === 'json')
    printJson(terminal, { ticket, member: address.value, isFrozen: false });
  else
    terminal.err(
      `${address.value} takes part in ticket "${ticket}" again, after abstaining for at most the time in "expire"; to see who holds it: geo booth ticket explain ${ticket}\n`,
    );
  return exitCode.success;
}

interface Asked {
  readonly ticket: string;
  /** null: the member of this host. */
  readonly member: string | null;
  readonly timeoutMs: number;
}

/** Returns the address of the member that has cleared the freeze. */
async function ask(
  { ticket, member, timeoutMs }: Asked,
  ring: OwnRing,
): Promise<Result<string, Problem>> {
  const { config, self } = ring;
  const from = clientId(config, self);
  const server = await findServer(config, { site: member, self, onlySites: null });
  if (!from.ok) return from;
  if (!server.ok) return server;
  const request = { command: 'unfreeze', ticket } as const;
  const conversation = commandDial(ring)(server.value, { ...request, from: from.value });
  const answer = await conversation.next(timeoutMs);
  conversation.close();
  if (!answer.ok) return answer;
  const address = server.value.address.text;
  const failure = failureOf(answer.value, ticket, address);
  return failure === null ? ok(address) : err(problem('ticket-not-unfrozen', failure));
}

function failureOf(answer: ClientAnswer, ticket: string, address: string): string | null {
  if (answer.form === 'text' || answer.result === 'success') return null;
  if (answer.result === 'no-attribute') return `ticket "${ticket}" is not frozen at ${address}`;
  const asked = { what: 'unfreeze', ticket, attribute: '' };
  return `${address}: ${describeFailure(answer.result, asked)}`;
}
