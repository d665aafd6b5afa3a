/** Adds and removes ticket, order and colocation constraints, and deletes constraints by id. */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import {
  addColocation,
  addColocationSets,
  removeColocations,
} from '../../../cluster/cib/edit/colocation-constraint.ts';
import { deleteConstraints } from '../../../cluster/cib/edit/constraint.ts';
import type { Edit } from '../../../cluster/cib/edit/document.ts';
import type { NameValues } from '../../../cluster/cib/edit/name-values.ts';
import {
  addOrder,
  addOrderSets,
  orderActions,
  removeOrders,
} from '../../../cluster/cib/edit/order-constraint.ts';
import type { ResourceSet } from '../../../cluster/cib/edit/resource-set.ts';
import {
  addTicketConstraint,
  addTicketSets,
  removeTicketConstraint,
} from '../../../cluster/cib/edit/ticket-constraint.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { readPairs } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { addConstraint } from './add-constraint.ts';
import { readSetWords } from './set-words.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { constraintShow } from './constraint-show.ts';
import { noteUnknownTickets } from '../cib-access/unknown-tickets.ts';
import { parseRole } from '../../../cluster/cib/role.ts';

/** The words before the first `NAME=VALUE`, and the rest. */
function plainAndPairs(words: readonly string[]): readonly [string[], string[]] {
  const at = words.findIndex((word) => word.includes('='));
  return at < 0 ? [[...words], []] : [words.slice(0, at), words.slice(at)];
}

/** `ticket add TICKET [ROLE] RESOURCE [loss-policy=…] [id=…]`. */
export async function ticketAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [plain, rest] = plainAndPairs(call.words);
  const options = readPairs(rest);
  const [ticket, first, second] = plain;
  if (ticket === undefined || first === undefined || plain.length > 3) {
    return misusedBecause(call, terminal, 'expected a ticket and a resource');
  }
  if (!options.ok) return misused(call, terminal, options.error);
  if (options.value.has('rsc-role')) {
    return misusedBecause(call, terminal, 'write the role before the resource, not as rsc-role=');
  }
  const wanted = {
    ticket,
    role: second === undefined ? null : first,
    resource: second ?? first,
    options: options.value,
  };
  const exit = await addConstraint(call, terminal, (root) =>
    addTicketConstraint(root, wanted, call.flags.has('--force')),
  );
  if (exit === exitCode.success) await noteUnknownTickets(call, [ticket], terminal);
  return exit;
}

export async function ticketRemove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [ticket, resource, ...more] = call.words;
  if (ticket === undefined || resource === undefined || more.length > 0) {
    return misusedBecause(call, terminal, 'expected a ticket and a resource');
  }
  return changeCib(call, terminal, (root) => removeTicketConstraint(root, ticket, resource));
}

type AddSets = (
  root: XmlElement,
  sets: readonly ResourceSet[],
  options: NameValues,
  isForced: boolean,
) => Edit;

const setCommand =
  (add: AddSets) =>
  async (call: Call, terminal: Terminal): Promise<ExitCode> => {
    const words = readSetWords(call.words);
    if (!words.ok) return misused(call, terminal, words.error);
    const { sets, options } = words.value;
    return addConstraint(call, terminal, (root) =>
      add(root, sets, options, call.flags.has('--force')),
    );
  };

const addSetsOfTicket = setCommand(addTicketSets);
export const orderSet = setCommand(addOrderSets);
export const colocationSet = setCommand(addColocationSets);

/** `ticket set RESOURCE … [set …] setoptions ticket=TICKET [loss-policy=…] [id=…]`. */
export async function ticketSet(call: Call, terminal: Terminal): Promise<ExitCode> {
  const exit = await addSetsOfTicket(call, terminal);
  const words = readSetWords(call.words);
  const ticket = words.ok ? words.value.options.get('ticket') : undefined;
  if (exit === exitCode.success && ticket !== undefined) {
    await noteUnknownTickets(call, [ticket], terminal);
  }
  return exit;
}

/** `order [ACTION] A then [ACTION] B [OPTION=VALUE …]`; without words, lists order constraints. */
export async function orderAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  if (call.words.length === 0) return constraintShow(call, terminal);
  const [plain, rest] = plainAndPairs(call.words);
  const at = plain.indexOf('then');
  const first = actionAndResource(plain.slice(0, Math.max(0, at)));
  const then = actionAndResource(plain.slice(at + 1));
  const surplus = then === null ? surplusAfter(plain.slice(at + 1)) : null;
  if (at > 0 && first !== null && surplus !== null) {
    const message = `unexpected "${surplus}": an order constraint has no score; options follow as NAME=VALUE, such as kind=Mandatory`;
    return misusedBecause(call, terminal, message);
  }
  if (at < 0 || first === null || then === null) {
    const message = `expected: [ACTION] RESOURCE then [ACTION] RESOURCE; actions: ${orderActions.join(', ')}`;
    return misusedBecause(call, terminal, message);
  }
  const options = readPairs(rest);
  if (!options.ok) return misused(call, terminal, options.error);
  const wanted = {
    first: first.resource,
    firstAction: first.action,
    then: then.resource,
    thenAction: then.action,
    options: options.value,
  };
  return addConstraint(call, terminal, (root) => addOrder(root, wanted, call.flags.has('--force')));
}

function actionAndResource(
  words: readonly string[],
): { readonly action: string; readonly resource: string } | null {
  const [first, second, ...more] = words;
  if (first === undefined || more.length > 0) return null;
  if (second === undefined) return { action: 'start', resource: first };
  return orderActions.some((action) => action === first)
    ? { action: first, resource: second }
    : null;
}

/** The first word too many behind `[ACTION] RESOURCE`. */
function surplusAfter(words: readonly string[]): string | null {
  const isAction = orderActions.some((action) => action === words[0]);
  return words[isAction ? 2 : 1] ?? null;
}

export const orderRemove = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing resource')
    : changeCib(call, terminal, (root) => removeOrders(root, call.words));

/** `colocation add [ROLE] A with [ROLE] B [SCORE] [OPTION=VALUE …]`. */
export async function colocationAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [plain, rest] = plainAndPairs(call.words);
  const options = readPairs(rest);
  const ends = readEnds(plain);
  if (!ends.ok) return misused(call, terminal, [ends.error]);
  if (!options.ok) return misused(call, terminal, options.error);
  const wanted = { ...ends.value, options: options.value };
  return addConstraint(call, terminal, (root) =>
    addColocation(root, wanted, call.flags.has('--force')),
  );
}

interface Ends {
  readonly source: string;
  readonly sourceRole: string | null;
  readonly target: string;
  readonly targetRole: string | null;
  readonly score: string | null;
}

function readEnds(words: readonly string[]): Result<Ends, Problem> {
  const at = words.indexOf('with');
  const [source, target] = [words.slice(0, Math.max(0, at)), words.slice(at + 1)];
  const [first, second] = source;
  if (first === undefined || source.length > 2 || target.length === 0) return correctSyntax(words);
  const [word = ''] = target;
  const isRoled = target.length > 1 && isRole(word);
  const [resource, score = null, ...more] = isRoled ? target.slice(1) : target;
  if (resource === undefined || more.length > 0) {
    return err(problem('usage', 'expected after "with": [ROLE] RESOURCE [SCORE]'));
  }
  return ok({
    source: second ?? first,
    sourceRole: second === undefined ? null : first,
    target: resource,
    targetRole: isRoled ? word : null,
    score,
  });
}

/** An error with the current syntax, filled in from a line in the old syntax without `with`. */
function correctSyntax(words: readonly string[]): Result<never, Problem> {
  const [a, b, score] = words.includes('with') ? [] : words;
  const scored = score === undefined ? '' : ` score=${score}`;
  const today = a === undefined || b === undefined ? 'A with B' : `${a} with ${b}${scored}`;
  return err(problem('usage', `write: geo constraint colocation add ${today}`));
}

const isRole = (word: string): boolean => parseRole(word) !== null;

export async function colocationRemove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [source, target, ...more] = call.words;
  if (source === undefined || more.length > 0) {
    return misusedBecause(call, terminal, 'expected one or two resources');
  }
  return changeCib(call, terminal, (root) => removeColocations(root, source, target ?? null));
}

export const constraintDelete = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing constraint id')
    : changeCib(call, terminal, (root) => deleteConstraints(root, call.words));
