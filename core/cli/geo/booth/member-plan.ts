/** Plans a change of the members, and predicts its effect on the tickets. */
import { fileText } from '../../../base/file-text.ts';
import {
  err,
  hasErrors,
  ok,
  problem,
  unlessForced,
  type Problem,
  type Result,
} from '../../../base/problem.ts';
import type { ApiPeer } from '../../../client/ask-api.ts';
import { askRing } from '../../../client/ask-ring.ts';
import { isAnswering } from '../../../client/member-handle.ts';
import { REQUEST_MS } from '../../../client/dial.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { readConfigFile } from '../../../client/here/config-file.ts';
import { lookUpNames, lookUpOrRemember, withUnreachable } from '../../../client/here/host-names.ts';
import type { OwnRing } from '../../../client/here/own-ring.ts';
import { readRingKey, type KeyFile } from '../../../client/here/ring-files.ts';
import { editMember, type MemberEdit } from '../../../ring/config/edit/member.ts';
import type { RingConfig, RingMember } from '../../../ring/config/model.ts';
import { hostsAmong, isWitness } from '../../../ring/config/witness-address.ts';
import { ticketsAfter, type TicketAfter } from '../../../ring/readiness/votes-after.ts';
import type { RingDocument } from '../../../ring/report/ring-documents.ts';
import type { Call } from '../../terminal/command.ts';
import { peerOfSite } from '../../../client/own-peer.ts';
import { showDiff, tell, type Terminal } from '../../terminal/terminal.ts';
import { configDiff } from '../config/edit-config.ts';
import { ownKnowledge } from '../../../client/ring-knowledge.ts';
import { heldIn } from '../ticket/move.ts';
import { lostQuorums } from '../fetch/predict-ring.ts';

export interface Plan {
  readonly edit: MemberEdit;
  readonly text: string;
  /** What changes in booth.conf. */
  readonly diff: string;
  readonly key: KeyFile | null;
  readonly ring: OwnRing;
  readonly after: RingConfig;
  readonly added: readonly RingMember[];
  /** Addresses. */
  readonly removed: readonly string[];
  readonly warnings: readonly Problem[];
  readonly tickets: readonly TicketAfter[];
  readonly local: ApiPeer;
}

/** Checks everything that can be checked before anything changes. */
export async function planChange(
  edit: MemberEdit,
  { here, flags }: Call,
): Promise<Result<Plan, readonly Problem[]>> {
  const ring = await here.ring();
  if (!ring.ok) return ring;
  if (!here.bytes.ok) return err([here.bytes.error]);
  const { config } = ring.value;
  const peer = await peerOfSite(here);
  if (!peer.ok) return err([peer.error]);
  const local = peer.value;
  const seen = await askRing(local);
  if (!seen.ok) return seen;
  const { from, to } = seen.value.membersChange ?? { from: [], to: [] };
  const file = { path: here.configPath, bytes: here.bytes.value };
  const remembered = lookUpOrRemember({ stateDir: here.stateDir, ring: here.ringName });
  // A new member must have an address. One that leaves may have lost its name already.
  const lookUp = edit.kind === 'remove' ? withUnreachable(remembered) : remembered;
  const isRepeated = isListedWitness(edit, config) || (to.length > 0 && isMadeBy(edit, from, to));
  const edited = isRepeated
    ? ok({ bytes: file.bytes, warnings: [] })
    : editMember(file, edit, {
        resolve: await lookUpNames(withName(file.bytes, edit), lookUp),
        isForced: flags.has('--force'),
      });
  if (!edited.ok) return edited;
  const { bytes, warnings } = edited.value;
  const { config: after, problems } = await readConfigFile(here.configPath, {
    text: bytes,
    lookUp,
  });
  if (after === null) return err(problems);
  const key = await readRingKey(here.configPath, bytes);
  if (!key.ok) return err([key.error]);
  const before =
    isRepeated && to.length > 0 ? from : config.members.map(({ address }) => address.text);
  const removed = before.filter((one) =>
    after.members.every(({ address }) => address.text !== one),
  );
  const held = removed.flatMap((site) => obstaclesAt(site, seen.value));
  if (held.length > 0) return err(held);
  return withPrediction(
    { here, flags },
    {
      edit,
      text: fileText(bytes),
      diff: configDiff(file.path, file.bytes, bytes),
      key: key.value,
      ring: ring.value,
      after,
      added: after.members.filter(({ address }) => !before.includes(address.text)),
      removed,
      warnings,
      local,
    },
  );
}

async function withPrediction(
  { here, flags }: Pick<Call, 'here' | 'flags'>,
  plan: Omit<Plan, 'tickets'>,
): Promise<Result<Plan, readonly Problem[]>> {
  // The daemon needs some seconds to notice that a member is gone.
  const kept = hostsAmong(plan.after.members).filter((one) => !plan.added.includes(one));
  const answers = await Promise.all(kept.map((one) => isAnswering(one, plan.ring)));
  const stopped = kept.flatMap(({ address }, index) =>
    answers[index] === true ? [] : address.text,
  );
  const knowledge = await ownKnowledge(here, REQUEST_MS);
  const tickets =
    knowledge === null
      ? []
      : ticketsAfter(knowledge, {
          stopped,
          members: plan.after.members.map(({ address }) => address.text),
        });
  const risks =
    knowledge === null
      ? [
          problem(
            'stops-other-service',
            'this change may stop services: the daemon of this host does not say which members can vote',
          ),
        ]
      : lostQuorums(tickets);
  const warnings = [
    ...plan.warnings,
    ...risks.map((one) => unlessForced({ ...one, severity: 'error' }, flags.has('--force'))),
  ];
  return hasErrors(warnings) ? err(warnings) : ok({ ...plan, tickets, warnings });
}

/** A witness has a new address each time, so one that booth.conf lists was added by an earlier run of the same command. */
const isListedWitness = (edit: MemberEdit, { members }: RingConfig): boolean =>
  edit.kind === 'add' && members.some((one) => isWitness(one) && one.address.text === edit.address);

/** The change that is under way is the one that is asked for. */
function isMadeBy(edit: MemberEdit, from: readonly string[], to: readonly string[]): boolean {
  const isNew = (address: string): boolean => to.includes(address) && !from.includes(address);
  const isGone = (address: string): boolean => from.includes(address) && !to.includes(address);
  if (edit.kind === 'add') return isNew(edit.address);
  return isGone(edit.address) && (edit.kind === 'remove' || isNew(edit.by));
}

function withName(bytes: Uint8Array, edit: MemberEdit): Uint8Array {
  const added = edit.kind === 'add' ? edit.address : edit.kind === 'replace' ? edit.by : '';
  return Buffer.concat([bytes, Buffer.from(added === '' ? '' : `\nsite = ${added}\n`)]);
}

/** A removed site loses its tickets: an operator moves them before. */
function obstaclesAt(site: string, ring: RingDocument): readonly Problem[] {
  const { tickets, doubts } = heldIn(ring, site);
  if (tickets.length === 0) return doubts;
  const message = `${site} holds ${tickets.join(', ')}: move its tickets first (geo booth site drain ${site})`;
  return [problem('member-holds-tickets', message), ...doubts];
}

export function showPlan({ diff, tickets }: Plan, terminal: Terminal): ExitCode {
  showDiff(terminal, diff);
  for (const { outcome, message } of tickets)
    if (outcome !== 'no-quorum') tell(terminal, 'info', message);
  return exitCode.success;
}
