/** `geo tag …`: gives several resources a common name. */
import { idOf } from '../../../cluster/cib/edit/document.ts';
import {
  createTag,
  deleteTags,
  taggedBy,
  tagsOf,
  updateTag,
} from '../../../cluster/cib/edit/tag.ts';
import { splitAt, wordsBehind } from '../../terminal/options.ts';
import { type Call, misused, misusedBecause } from '../../terminal/command.ts';
import { readBeside } from '../resource/resource-words.ts';
import { changeCib } from '../cib-access/change-cib.ts';
import { showCib } from '../cib-access/show-cib.ts';
import type { ExitCode } from '../../../client/exit-code.ts';
import type { Terminal } from '../../terminal/terminal.ts';

export async function tagCreate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...resources] = call.words;
  if (id === undefined || resources.length === 0) {
    return misusedBecause(call, terminal, 'expected a tag and at least one resource');
  }
  return changeCib(call, terminal, (root) => createTag(root, id, resources));
}

export async function tagUpdate(call: Call, terminal: Terminal): Promise<ExitCode> {
  const [id, ...rest] = call.words;
  const sections = splitAt(rest, ['add', 'remove']);
  const added = wordsBehind(sections, 'add') ?? [];
  const removed = wordsBehind(sections, 'remove') ?? [];
  if (id === undefined || sections.head.length > 0 || added.length + removed.length === 0) {
    return misusedBecause(call, terminal, 'expected a tag, and resources to add or remove');
  }
  const beside = readBeside(call.flags);
  if (!beside.ok) return misused(call, terminal, beside.error);
  const change = { added, removed, beside: beside.value };
  return changeCib(call, terminal, (root) => updateTag(root, id, change));
}

export const tagDelete = async (call: Call, terminal: Terminal): Promise<ExitCode> =>
  call.words.length === 0
    ? misusedBecause(call, terminal, 'missing tag')
    : changeCib(call, terminal, (root) => deleteTags(root, call.words));

export const tagConfig = (call: Call, terminal: Terminal): Promise<ExitCode> =>
  showCib(call, terminal, {
    text: ({ root }) =>
      tagsOf(root)
        .filter((tag) => call.words.length === 0 || call.words.includes(idOf(tag)))
        .map((tag) => [idOf(tag), ...taggedBy(tag).map((id) => `  ${id}`), ''].join('\n'))
        .join(''),
    json: ({ root }) => ({
      tags: tagsOf(root).map((tag) => ({ tag_id: idOf(tag), idref_list: taggedBy(tag) })),
    }),
  });
