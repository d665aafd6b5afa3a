/**
 * Reads and changes the CIB of a Pacemaker cluster with Pacemaker's tools: `cibadmin --query`, and a patch that applies
 * only to the version that was read.
 */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { CibVersion } from '../../cluster/cib/model.ts';
import { CIB_SCHEMA } from '../../cluster/cib/empty.ts';
import { readVersion, withConfigurationChange } from '../../cluster/cib/version.ts';
import { OUTDATED } from '../here/cib-requests.ts';
import {
  attribute,
  type XmlElement,
  formatXml,
  withoutFormatting,
} from '../../cluster/xml/element.ts';
import { activeAmong } from '../../cluster/scheduler/active-resources.ts';
import { momentHere } from '../../host/named-time.ts';
import { readXml } from '../../cluster/xml/read.ts';
import { askTool, type ToolAnswer } from '../../host/system-tool.ts';
import { removedSetting } from '../../cluster/cib/removed-settings.ts';

const TOOL_MS = 60_000;
const NAME = 'cib of the Pacemaker cluster';
const UNCHANGED = '; nothing has changed';
const MAYBE_CHANGED = '; the change may have been made, so check with "geo cluster cib"';

export interface PacemakerCib {
  /** Name of the CIB in messages and diffs. */
  readonly path: string;
  readonly root: XmlElement;
  /** The text that `cibadmin` printed. */
  readonly text: string;
  readonly isFile: false;
  readonly isPacemaker: true;
}

/** Reads the CIB of the cluster. */
export function openPacemaker(): Result<PacemakerCib, readonly Problem[]> {
  const answer = askTool('cibadmin', ['--query'], { timeoutMs: TOOL_MS });
  if (answer.code !== 0) return err([failed('cibadmin --query', answer)]);
  const read = readXml(answer.stdout, NAME);
  if (!read.ok) return err([read.error]);
  const root = withoutFormatting(read.value);
  return ok({ path: NAME, root, text: answer.stdout, isFile: false, isPacemaker: true });
}

/** Makes the change; fails with the code `OUTDATED` if the configuration has changed since it was read. */
export async function writePacemaker(
  source: Pick<PacemakerCib, 'root'>,
  next: XmlElement,
  stopped: readonly string[] = [],
): Promise<Result<readonly Problem[], readonly Problem[]>> {
  const folder = await mkdtemp(join(tmpdir(), 'geo-cib-'));
  try {
    const [before, after] = [join(folder, 'before.xml'), join(folder, 'after.xml')];
    await writeFile(before, formatXml(source.root), { mode: 0o600 });
    const changed = withConfigurationChange(next, Date.now());
    await writeFile(after, formatXml(changed), { mode: 0o600 });
    const diff = askTool('crm_diff', ['--original', before, '--new', after], {
      timeoutMs: TOOL_MS,
    });
    // Exit code 1 means that the documents differ.
    if (diff.code !== 1 || diff.stdout === '') return err([failed('crm_diff', diff, UNCHANGED)]);
    return await applyPatch(folder, diff.stdout, { root: source.root, stopped }, next);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Exit code of `cibadmin`: the patch is for an older CIB. */
const TOO_OLD = 103;
/** Exit code of `cibadmin`: the patched CIB violates its schema. */
const INVALID = 78;
/** `cibadmin` was killed, lost its connection, or timed out. The cluster may have received the patch before that. */
const UNANSWERED: readonly (number | null)[] = [null, 102, 124];
/** Attempts to patch: results of operations are stored in the CIB too, and raise its version at any time. */
const VERSIONS_MAX = 20;

/** Applies the patch to the current `num_updates`, as only a changed configuration is a conflict. */
async function applyPatch(
  folder: string,
  text: string,
  { root, stopped }: { readonly root: XmlElement; readonly stopped: readonly string[] },
  next: XmlElement,
): Promise<Result<readonly Problem[], readonly Problem[]>> {
  const path = join(folder, 'patch.xml');
  let { numUpdates } = readVersion(root);
  for (let attempt = 1; ; attempt += 1) {
    const patch = text.replace(/(?<=<source [^>]*num_updates=")\d*/, String(numUpdates));
    await writeFile(path, patch, { mode: 0o600 });
    const args = ['--patch', '--xml-file', path];
    const done = askTool('cibadmin', args, { timeoutMs: TOOL_MS });
    if (done.code === 0) return ok([]);
    const said =
      done.code === INVALID ? `${whyInvalid(folder, next, done)}${olderSchema(root)}` : done.said;
    const effect = UNANSWERED.includes(done.code) ? MAYBE_CHANGED : UNCHANGED;
    const found = failed('cibadmin --patch', { ...done, said }, effect);
    const isOutdated = done.code === TOO_OLD || /update diff failed/i.test(done.said);
    if (!isOutdated) return err([found]);
    const now = stopped.length === 0 ? versionNow() : versionWhileStopped(stopped);
    if (now === null || attempt === VERSIONS_MAX || isOtherConfiguration(now, readVersion(root))) {
      return err([{ ...found, code: OUTDATED }]);
    }
    ({ numUpdates } = now);
  }
}

const isOtherConfiguration = (a: CibVersion, b: CibVersion): boolean =>
  a.adminEpoch !== b.adminEpoch || a.epoch !== b.epoch;

/** null also if one of these resources may run. */
function versionWhileStopped(stopped: readonly string[]): CibVersion | null {
  const now = openPacemaker();
  return now.ok && activeAmong(now.value.root, stopped, momentHere()).length === 0
    ? readVersion(now.value.root)
    : null;
}

function versionNow(): CibVersion | null {
  const { code, stdout } = askTool('cibadmin', ['--query', '--no-children'], {
    timeoutMs: TOOL_MS,
  });
  const read = code === 0 ? readXml(stdout, NAME) : null;
  return read?.ok === true ? readVersion(read.value) : null;
}

/** Adds the first fault that `crm_verify` finds, as `cibadmin` says only that the CIB is invalid. */
function whyInvalid(folder: string, next: XmlElement, { said }: ToolAnswer): string {
  const args = ['--xml-file', join(folder, 'after.xml')];
  const verified = askTool('crm_verify', args, { timeoutMs: TOOL_MS });
  // Pacemaker 3 names neither file nor line, only the kind of element.
  const [, fault] = /(?:after\.xml:\d+: |^(?=Element ))([^;]+)/.exec(verified.said) ?? [];
  const reason = removedSetting(next) ?? fault;
  return reason === undefined ? said : `${said} (${reason})`;
}

/** How to upgrade an old schema, which refuses elements of later Pacemaker releases; empty if the schema is new. */
function olderSchema(root: XmlElement): string {
  const schema = attribute(root, 'validate-with') ?? CIB_SCHEMA;
  if (schema.localeCompare(CIB_SCHEMA, 'en', { numeric: true }) >= 0) return '';
  return `; the CIB has the old schema ${schema}, which "pcs cluster cib-upgrade" replaces with the newest`;
}

function failed(what: string, { isInstalled, said }: ToolAnswer, effect = ''): Problem {
  const reason = isInstalled
    ? said
    : 'not installed; run the command on a node of the Pacemaker cluster';
  return problem('cib-pacemaker', `${what}: ${reason}${effect}`);
}
