/**
 * Corrects the members of a ring that no other host has joined, for example after a slip in an address. Such a ring has no
 * quorum, which an ordinary change of members needs. It has never granted a ticket either, so its journal has nothing to keep.
 */
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { routes } from '../../api/routes.ts';
import { fileBytes } from '../../base/file-text.ts';
import { hasErrors, type Problem } from '../../base/problem.ts';
import { remotePeer } from '../../client/find-peer.ts';
import { replaceConfig } from '../../client/here/replace-config.ts';
import { isAnswering } from '../../client/member-handle.ts';
import { statePath } from '../../host/state-files.ts';
import { isWitness } from '../../ring/config/witness-address.ts';
import { controlDaemon } from '../config/own-daemon.ts';
import { memberAt, type OperationContext } from '../context.ts';
import type { OwnSite } from './reach-members.ts';

/** Each condition needs evidence. A daemon that does not run cannot say what its journal has. */
export async function isUnjoined(
  context: OperationContext,
  { ring, self }: OwnSite,
): Promise<boolean> {
  const others = ring.config.members.filter(({ id }) => id !== self.id);
  const joined = await Promise.all(
    others.map(
      async (member) =>
        isWitness(member) ||
        (await remotePeer(member.address.text, context.knownHosts)).ok ||
        (await isAnswering(member, ring)),
    ),
  );
  if (others.length === 0 || joined.includes(true)) return false;
  const seen = await memberAt(context, self.address.text).request(routes.ring, {});
  if (!seen.ok) return !existsSync(statePath(context.here().stateDir, 'journal'));
  return (
    seen.value.tickets.every(({ term, state }) => term === 0 && state !== 'granted') &&
    seen.value.members.every(({ heard }) => (heard?.agoMs ?? null) === null)
  );
}

export interface Correction {
  readonly self: string;
  readonly text: string;
  /** The addresses whose invitations must no longer work. */
  readonly removed: readonly string[];
}

const OUTDATED_FILES = ['journal', 'config-revisions', 'known-members.json', 'ring-id'] as const;

/** booth.conf changes last, so that an interrupted run still finds the difference. The invitations then start the daemon. */
export async function correctMembers(
  context: OperationContext,
  { self, text, removed }: Correction,
): Promise<readonly Problem[]> {
  const [here, own] = [context.here(), memberAt(context, self)];
  const list = await own.request(routes.tokens, {});
  for (const { id, user } of list.ok ? list.value.tokens : []) {
    const done = removed.includes(user)
      ? await own.request(routes.deleteToken, { params: { id } })
      : null;
    if (done?.ok === false) return done.error.problems;
  }
  const stopped = (await here.daemonPid()) === null ? [] : await controlDaemon(context, 'stop');
  if (hasErrors(stopped)) return stopped;
  for (const name of OUTDATED_FILES) await rm(statePath(here.stateDir, name), { force: true });
  const written = await replaceConfig(here.configPath, fileBytes(text));
  return written.ok ? [] : [written.error];
}
