/**
 * Stores the hosts that this user trusts, each with its certificate's fingerprint and a token, in one file
 * that only its owner can read. Concurrent `geo` commands change it one after the other.
 */
import { unlinkSync } from 'node:fs';
import { stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import * as Type from 'typebox';
import type { Static } from 'typebox';
import { Check } from 'typebox/schema';
import { withPort } from '../base/address.ts';
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import { makeFolder, removeUnfinished, writeFileAtomic } from '../host/atomic-file.ts';
import { errnoCode, errnoText } from '../host/errno.ts';
import { lockFolder } from '../host/lock-file.ts';
import { PCSD_PORT } from './ask-pcsd.ts';
import { arbitratorsHosts, ROOTS_HOSTS } from './known-hosts-path.ts';
import { withTrusted } from '../host/pinned-path.ts';
import { readText } from '../host/owned-files.ts';

const KnownHost = Type.Object({
  address: Type.String(),
  port: Type.Integer({ minimum: 1, maximum: 65_535 }),
  /** SHA-256 of the certificate in DER, hexadecimal. */
  fingerprint: Type.String({ pattern: '^[0-9a-f]{64}$' }),
  /** `ID.SECRET`. */
  token: Type.String(),
  user: Type.String(),
  /** Present if the host runs pcsd. */
  kind: Type.Optional(Type.Literal('pcsd')),
  /** Present if this host has joined there with `--vote-only`. */
  onlyVotes: Type.Optional(Type.Boolean()),
});
export type KnownHost = Static<typeof KnownHost>;

export const HostsByName = Type.Record(Type.String(), KnownHost);

const KnownHostsFile = Type.Object({
  version: Type.Literal(1),
  hosts: HostsByName,
});

/** By the name that the operator gave the host. */
export type KnownHosts = Readonly<Record<string, KnownHost>>;

/** Without a file no host is trusted. Fails if other users can read the file, or if it is damaged. */
export async function readKnownHosts(path: string): Promise<Result<KnownHosts, Problem>> {
  const own = await readList(path);
  if (!own.ok) return own;
  // An unprivileged arbitrator can add hosts, but neither replace those of root nor make its list unusable.
  const added = await Promise.all((await addedTo(path)).map(readList));
  const entries = added.flatMap((list) => (list.ok ? Object.entries(list.value) : []));
  // A search by address takes the first entry, and a name that is a number would come before all others.
  const others = entries.filter(([name]) => !Object.hasOwn(own.value, name) && !/^\d+$/.test(name));
  return ok({ ...own.value, ...Object.fromEntries(others) });
}

const addedTo = async (path: string): Promise<readonly string[]> =>
  path === ROOTS_HOSTS ? arbitratorsHosts() : [];

function removeAdded(list: string): void {
  try {
    withTrusted(dirname(list), (folder) => unlinkSync(join(folder, basename(list))));
  } catch (thrown) {
    if (!['ENOENT', 'ELOOP', 'EISDIR'].includes(errnoCode(thrown))) throw thrown;
  }
}

async function readList(path: string): Promise<Result<KnownHosts, Problem>> {
  try {
    const { mode } = await stat(path);
    if ((mode & 0o077) !== 0)
      return err(unusable(path, `other users can read the file; run: chmod 600 ${path}`));
    const parsed: unknown = JSON.parse(readText(path));
    if (Check(KnownHostsFile, parsed)) return ok(parsed.hosts);
    return err(unusable(path, 'it is damaged, or was written by a newer release'));
  } catch (thrown) {
    return errnoCode(thrown) === 'ENOENT' ? ok({}) : err(unusable(path, errnoText(thrown)));
  }
}

/** Changes the file while it is locked against other `geo` commands; resolves when it is on disk. */
export async function changeKnownHosts(
  path: string,
  change: (hosts: KnownHosts) => KnownHosts,
): Promise<Result<KnownHosts, Problem>> {
  try {
    await makeFolder(dirname(path), 0o700);
    const lock = await lockFolder(dirname(path), LOCK_PATIENCE_MS);
    if (!lock.ok) return lock;
    if (lock.value === null)
      return err(unusable(path, 'another geo command has been changing it for 10 s'));
    try {
      const added = await addedTo(path);
      const now = await readKnownHosts(path);
      if (!now.ok) return now;
      const hosts = change(now.value);
      await removeUnfinished(path);
      await writeFileAtomic(path, `${JSON.stringify({ version: 1, hosts }, null, 1)}\n`, 0o600);
      // Their entries are in this file now, and would bring back a host that it has lost.
      for (const list of added) removeAdded(list);
      return ok(hosts);
    } finally {
      await lock.value.release();
    }
  } catch (thrown) {
    return err(unusable(path, errnoText(thrown)));
  }
}

/** Does not write the file if the host is not in it. */
export async function forgetHost(path: string, name: string): Promise<Result<null, Problem>> {
  const now = await readKnownHosts(path);
  if (!now.ok) return now;
  if (!Object.hasOwn(now.value, name)) return ok(null);
  const left = await changeKnownHosts(path, (hosts) =>
    Object.fromEntries(Object.entries(hosts).filter(([known]) => known !== name)),
  );
  return left.ok ? ok(null) : left;
}

const LOCK_PATIENCE_MS = 10_000;

/** Finds a host by name or address; the problem explains how to add it. */
export function knownHost(
  hosts: KnownHosts,
  name: string,
): Result<{ readonly name: string; readonly host: KnownHost }, Problem> {
  const [found] = Object.entries(hosts).filter(
    ([known, { address }]) => known === name || address === name,
  );
  if (found !== undefined) return ok({ name: found[0], host: found[1] });
  const message = `${name} is not a trusted host yet: run "geo token create" on ${name} (for changes, with --right administer; for the key or a copy of the data, with --right key), then "geo host auth ${name}" here; if it runs pcsd, only "geo host auth ${withPort(name, PCSD_PORT)}" here`;
  return err(problem('host-unknown', message));
}

const unusable = (path: string, reason: string): Problem =>
  problem('known-hosts', `cannot use the list of trusted hosts in ${path}: ${reason}`);
