/**
 * Runs the commands of geostore: sends a request about an attribute to a member and prints the answer.
 *
 * Differs from booth: `set`, `get` and `delete` need an attribute; without one, the C client sends an
 * empty name, which makes the CIB invalid.
 */
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import { exitCode, type ExitCode } from '../../client/exit-code.ts';
import { clientId, findServer, ticketOrOnly } from '../../client/find-server.ts';
import { commandDial } from '../../client/command-dial.ts';
import { requestText } from '../../client/text-request.ts';
import { judgeAttributeName } from '../../ring/member/geo-attributes.ts';
import {
  printAnswerText,
  printJson,
  printParsed,
  tell,
  type Terminal,
} from '../terminal/terminal.ts';
import { type Call, misused } from '../terminal/command.ts';
import { fail, openRing } from './client-commands.ts';
import { checkedName, MAX_NAME_BYTES, MAX_VALUE_BYTES } from './name-field.ts';

type Operation = 'set' | 'get' | 'delete' | 'list';

/** The arguments of a command; '' for those that the operation does not have. */
interface Question {
  readonly operation: Operation;
  readonly attribute: string;
  readonly value: string;
}

/** Number of arguments of each operation. */
const wordCounts: Readonly<Record<Operation, number>> = { set: 2, get: 1, delete: 1, list: 0 };

/** Changes go only to sites, as with the C client. */
const isChange = (operation: Operation): boolean => operation === 'set' || operation === 'delete';

/** Runs one operation. */
export const runAttributeCommand =
  (operation: Operation) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const question = readQuestion(operation, call.words);
    if (!question.ok) return misused(call, terminal, [question.error]);
    const named = checkedName(call.flags.get('-t') ?? null, 'ticket name', MAX_NAME_BYTES);
    if (!named.ok) return misused(call, terminal, [named.error]);
    const ring = await openRing(call, terminal);
    if (ring === null) return exitCode.failure;
    const { config } = ring;
    const site = call.flags.get('-s') ?? null;
    const [self, onlySites] = isChange(operation)
      ? [ring.likely, `geostore ${operation}`]
      : [ring.nearest, null];
    const server = await findServer(config, { site, self, onlySites });
    if (!server.ok) {
      fail(terminal, [server]);
      return onlySites === null && site !== null ? exitCode.unknownSite : exitCode.failure;
    }
    const ticket = ticketOrOnly(config, named.value);
    const from = clientId(config, self);
    if (!ticket.ok || !from.ok) return fail(terminal, [ticket, from]);
    const { attribute, value } = question.value;
    const report = await requestText(
      { command: `attr-${operation}`, from: from.value, ticket: ticket.value, attribute, value },
      server.value,
      { dial: commandDial(ring), requestTimeoutMs: call.requestTimeoutMs },
    );
    if (!report.isDone) {
      tell(terminal, 'error', report.comment);
      return report.exit;
    }
    if (report.comment !== null) tell(terminal, 'info', report.comment);
    if (operation === 'set') tell(terminal, 'info', 'set succeeded');
    if (call.format === 'json') {
      return printAsJson(question.value, { ticket: ticket.value, text: report.text }, terminal);
    }
    printAnswerText(terminal, report.text);
    return exitCode.success;
  };

function readQuestion(operation: Operation, words: readonly string[]): Result<Question, Problem> {
  const refuse = (message: string) => err(problem('usage', message));
  const [attribute = '', value = ''] = words;
  const wanted = wordCounts[operation];
  const surplus = words[wanted];
  if (surplus !== undefined) return refuse(`unexpected "${surplus}"`);
  if (words.length < wanted) {
    return refuse(
      `${operation} needs ${wanted === 2 ? 'an attribute and a value' : 'an attribute'}`,
    );
  }
  if (wanted > 0 && attribute === '') return refuse('the attribute name must not be empty');
  // An empty map, because only the site knows how many attributes it already has.
  const refused = isChange(operation) ? judgeAttributeName(attribute, new Map()) : null;
  if (refused !== null) return refuse(refused);
  const name = checkedName(attribute, 'attribute name', MAX_NAME_BYTES);
  const stored = checkedName(value, 'value', MAX_VALUE_BYTES);
  if (!name.ok) return name;
  return stored.ok ? ok({ operation, attribute, value }) : stored;
}

async function printAsJson(
  { operation, attribute }: Question,
  { ticket, text }: { readonly ticket: string; readonly text: string },
  terminal: Terminal,
): Promise<ExitCode> {
  if (operation === 'list') {
    const { parseAttributeList } = await import('../../client/attribute-list.ts');
    return printParsed(terminal, parseAttributeList(text), (attributes) => ({
      ticket,
      attributes,
    }));
  }
  const value = operation === 'get' ? { value: text.replace(/\n$/, '') } : {};
  printJson(terminal, { operation, ticket, attribute, ...value });
  return exitCode.success;
}
