/**
 * Carries out grants and revokes requested over HTTP. Each is sent to the site as `booth grant` and
 * `booth revoke` send it, so that tickets change in one way only. A change continues when its client
 * disconnects, and its outcome can be read later.
 */
import { randomBytes } from 'node:crypto';
import type { OperationDocument } from '../../api/documents.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { RingMember } from '../../ring/config/model.ts';
import { unknownTicket } from '../../ring/config/unknown-ticket.ts';
import { findMember } from '../../ring/config/own-member.ts';
import { apiLimits } from '../http/limits.ts';
import type { Begun, Changes, WantedChange } from '../http/world.ts';
import type { Log } from '../../ring/member/ports.ts';
import { requestChangeAt, type ChangeSettings } from './send-to-site.ts';
import type { CopiesDocument } from '../../ring/member/copies-document.ts';
import { dataAtRisk, overlapRisk } from '../../ring/member/forced-loss.ts';

interface Operation {
  readonly wanted: WantedChange;
  readonly begun: Begun;
}

/** Changes requested from this daemon; the list is lost when the daemon ends. */
export function ringChanges(
  settings: ChangeSettings,
  log: Log,
  epochMs: () => number,
  copiesOf: (ticket: string) => CopiesDocument | null = () => null,
): Changes {
  const operations = new Map<string, Operation>();
  const start = (wanted: WantedChange, site: RingMember): Begun => {
    const id = randomBytes(9).toString('base64url');
    let document = {
      ...newDocument(id, wanted, site, epochMs()),
      ...risksOf(wanted, site, copiesOf(wanted.ticket)),
    };
    const ended = requestChangeAt(settings, wanted, site, log).then(({ outcome, comment }) => {
      document = { ...document, state: 'ended', outcome, message: comment };
    });
    const begun = { now: () => document, ended };
    operations.set(id, { wanted, begun });
    return begun;
  };
  return {
    begin: (wanted) => {
      const known = findSame(operations.values(), wanted);
      if (known !== null) return Promise.resolve(known);
      const site = siteOf(settings, wanted);
      if (!site.ok) return Promise.resolve(site);
      if (!makeRoom(operations)) return Promise.resolve(err(tooMany));
      return Promise.resolve(ok(start(wanted, site.value)));
    },
    find: (id) => operations.get(id)?.begun.now() ?? null,
  };
}

function risksOf(
  { change, isForced }: WantedChange,
  site: RingMember,
  copies: CopiesDocument | null,
): Pick<OperationDocument, 'warnings'> {
  if (change !== 'grant' || isForced !== true) return {};
  const risks = [...(copies === null ? [] : dataAtRisk(copies, site.address.text)), overlapRisk];
  return { warnings: risks.map(({ code, message }) => ({ code, message })) };
}

/** Finds the change with the same Idempotency-Key; a different request with that key is an error. */
function findSame(
  operations: Iterable<Operation>,
  wanted: WantedChange,
): Result<Begun, Problem> | null {
  if (wanted.idempotencyKey === null) return null;
  for (const { wanted: before, begun } of operations) {
    if (before.user !== wanted.user || before.idempotencyKey !== wanted.idempotencyKey) continue;
    const isSame = (['change', 'ticket', 'site', 'isForced'] as const).every(
      (field) => before[field] === wanted[field],
    );
    return isSame ? ok(begun) : err(keyReused);
  }
  return null;
}

const keyReused = problem(
  'change-key-reused',
  'this Idempotency-Key was already used for a different request: use a new key',
);

const tooMany = problem(
  'change-too-many',
  `${String(apiLimits.operationsMax)} changes are still in progress: try again when one has ended`,
);

/** The site that receives the request. */
function siteOf(
  { config, self }: ChangeSettings,
  { ticket, site }: WantedChange,
): Result<RingMember, Problem> {
  if (!config.tickets.some(({ name }) => name === ticket))
    return err(
      unknownTicket(
        ticket,
        config.tickets.map(({ name }) => name),
      ),
    );
  const found = site === undefined ? ok(self) : findMember(config.members, site, self);
  if (!found.ok || found.value.role === 'site') return found;
  const text = `${found.value.address.text} is an arbitrator, which cannot hold tickets: name a site`;
  return err(problem('change-not-a-site', text));
}

/** Drops the oldest ended changes; false: too many are still under way. */
function makeRoom(operations: Map<string, Operation>): boolean {
  const isUnderWay = ({ begun }: Operation): boolean => begun.now().state === 'under-way';
  const ended = [...operations].filter(([, operation]) => !isUnderWay(operation));
  for (const [id] of ended.slice(0, -apiLimits.operationsKeptMax)) operations.delete(id);
  return operations.size - ended.length < apiLimits.operationsMax;
}

const newDocument = (
  id: string,
  { change, ticket, user }: WantedChange,
  site: RingMember,
  startedEpochMs: number,
): OperationDocument => ({
  id,
  change,
  ticket,
  user,
  startedEpochMs,
  site: site.address.text,
  state: 'under-way',
  outcome: null,
  message: null,
});
