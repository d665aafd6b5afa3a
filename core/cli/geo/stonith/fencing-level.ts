/** `geo stonith level …`: sets the order in which fence devices are tried for a node. */
import { problem, type Problem, err, ok, type Result } from '../../../base/problem.ts';
import {
  addFencingLevel,
  clearFencingLevels,
  fencingLevels,
  removeFencingLevels,
  targetText,
  verifyFencingLevels,
  type FencingTarget,
  type LevelChoice,
} from '../../../cluster/cib/edit/fencing-level.ts';
import { splitAt, wordsBehind } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { openSource } from '../cib-access/selected-cib.ts';
import { exitCode, type ExitCode } from '../../../client/exit-code.ts';
import { textOfLines } from '../output/indented.ts';
import { fencingLines } from './fencing-lines.ts';
import { showCib } from '../cib-access/show-cib.ts';
import { type Terminal, tellErrors } from '../../terminal/terminal.ts';

/** `add LEVEL TARGET DEVICE…`. */
export async function levelAdd(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [index, word, ...devices] = call.words;
  if (index === undefined || word === undefined || devices.length === 0) {
    return misusedBecause(call, terminal, 'expected a level, a node and at least one fence device');
  }
  const target = readTarget(word);
  if (!target.ok) return misused(call, terminal, [target.error]);
  const wanted = { index, target: target.value, devices: devicesIn(devices) };
  return changeCib(call, terminal, (root) =>
    addFencingLevel(root, wanted, call.flags.has('--force')),
  );
}

/** Older releases of pcs separate devices with commas. */
const devicesIn = (words: readonly string[]): readonly string[] =>
  words.flatMap((word) => word.split(','));

/** `NODE`, `node%NODE`, `regexp%PATTERN`, `attrib%NAME=VALUE`. */
function readTarget(word: string): Result<FencingTarget, Problem> {
  const [, kind = 'node', text = ''] = /^(?:([^%]*)%)?(.*)$/s.exec(word) ?? [];
  if (kind === 'node') return ok({ kind, text });
  if (kind === 'regexp') return ok({ kind: 'pattern', text });
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? [];
  if (kind === 'attrib' && name !== undefined && value !== undefined) {
    return ok({ kind: 'attribute', name, value });
  }
  const expected = 'NODE, regexp%PATTERN or attrib%NAME=VALUE';
  return err(problem('usage', `"${word}" is not a target; expected ${expected}`));
}

/** `remove LEVEL [target TARGET] [stonith DEVICE…]`; older: `remove LEVEL [TARGET] [DEVICE…]`. */
export async function levelRemove(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [index, ...rest] = call.words;
  if (index === undefined) return misusedBecause(call, terminal, 'missing level');
  const choices = readChoices(index, rest);
  if (!choices.ok) return misused(call, terminal, [choices.error]);
  return changeCib(call, terminal, (root) => removeFencingLevels(root, choices.value));
}

/** `clear [target TARGET | stonith DEVICE…]`; older: `clear [TARGET | DEVICE…]`. */
export async function levelClear(call: Call, terminal: Terminal): Promise<ExitCode> {
  const { words } = call;
  if (words.length === 0) return changeCib(call, terminal, clearFencingLevels);
  const choices = readChoices(null, words);
  if (!choices.ok) return misused(call, terminal, [choices.error]);
  const isTwo = choices.value.some(({ target, devices }) => target !== null && devices !== null);
  if (isTwo) return misusedBecause(call, terminal, 'target and stonith exclude each other');
  return changeCib(call, terminal, (root) => removeFencingLevels(root, choices.value));
}

/** Ways to read ambiguous words, as a node or as a device; the first one that matches a level counts. */
function readChoices(
  index: string | null,
  words: readonly string[],
): Result<readonly LevelChoice[], Problem> {
  const sections = splitAt(words, ['target', 'stonith']);
  const [word, ...more] = sections.head;
  if (word === undefined) {
    const [said, ...others] = wordsBehind(sections, 'target') ?? [null];
    const devices = wordsBehind(sections, 'stonith');
    if (said === undefined || others.length > 0 || devices?.length === 0) {
      return err(problem('usage', 'expected: target TARGET, or stonith DEVICE ...'));
    }
    const target = said === null ? ok(null) : readTarget(said);
    if (!target.ok) return target;
    return ok([{ index, target: target.value, devices: devices && devicesIn(devices) }]);
  }
  if (sections.parts.length > 0) {
    return err(problem('usage', `unexpected "${word}" before "target" or "stonith"`));
  }
  const target = readTarget(word);
  if (!target.ok) return target;
  const devices = more.length === 0 ? null : devicesIn(more);
  return ok([
    ...(index === null && devices !== null ? [] : [{ index, target: target.value, devices }]),
    { index, target: null, devices: devicesIn(sections.head) },
  ]);
}

/** Checks that all nodes and devices named in levels exist. */
export async function levelVerify(call: Call, terminal: Terminal): Promise<ExitCode> {
  const source = await openSource(call);
  if (!source.ok) return tellErrors(terminal, source.error);
  const verdict = verifyFencingLevels(source.value.root);
  return verdict.ok ? exitCode.success : tellErrors(terminal, verdict.error);
}

export const levelConfig = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showCib(call, terminal, {
    text: ({ root }) => textOfLines(fencingLines(root)),
    json: ({ root }) => ({
      levels: fencingLevels(root).map(({ index, target, devices }) => ({
        level: Number(index),
        target_type: target.kind,
        target: targetText(target),
        devices,
      })),
    }),
  });
