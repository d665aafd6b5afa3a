/** Adds, removes and replaces a member in booth.conf, and changes no other line. */
import { problem, type Problem, err } from '../../../base/problem.ts';
import type { MemberRole } from '../../../base/role.ts';
import { excerpt } from '../excerpt.ts';
import type { ResolveHostName } from '../members.ts';
import { judgeEdit, type ConfigEdit } from './check-edit.ts';
import { labelsIn, withLabels } from './location.ts';
import {
  endedLines,
  isMemberLine,
  joinLines,
  newLines,
  readLines,
  writtenValue,
  type FileLine,
} from './text.ts';
import type { ConfigBytes } from './ticket.ts';

/** Addresses as they stand in booth.conf. */
export type MemberEdit =
  | { readonly kind: 'add'; readonly role: MemberRole; readonly address: string }
  | { readonly kind: 'remove'; readonly address: string }
  /** The new member gets the role, the location and the line of the old one. */
  | { readonly kind: 'replace'; readonly address: string; readonly by: string };

/** `resolve` knows the host names of the new file. */
export function editMember(
  file: ConfigBytes,
  edit: MemberEdit,
  { resolve, isForced }: { readonly resolve: ResolveHostName; readonly isForced: boolean },
): ConfigEdit {
  const lines = readLines(file.bytes, file.path);
  if (!lines.ok) return lines;
  const after = edited(lines.value, edit);
  if (!Array.isArray(after)) return err([after]);
  return judgeEdit({
    path: file.path,
    before: file.bytes,
    after: joinLines(withLocationEdited(lines.value, after, edit)),
    findings: [],
    coveredCodes: new Set(),
    isForced,
    resolve,
  });
}

function edited(lines: readonly FileLine[], edit: MemberEdit): FileLine[] | Problem {
  if (edit.kind === 'add') {
    const last = lines.findLastIndex(isMemberLine) + 1;
    const written = lineOf(edit.role, edit.address);
    return [...endedLines(lines.slice(0, last)), ...written, ...lines.slice(last)];
  }
  const at = lines.findIndex(
    (line) => isMemberLine(line) && line.statement?.value === edit.address,
  );
  const role = lines[at]?.statement?.key;
  if (role === undefined) {
    const names = lines.filter(isMemberLine).map(({ statement }) => statement?.value);
    const message = `${excerpt(edit.address)} is not a member in booth.conf; its members are ${names.join(', ')}`;
    return problem('member-unknown', message);
  }
  const written = edit.kind === 'replace' ? lineOf(role, edit.by) : [];
  return [...lines.slice(0, at), ...written, ...lines.slice(at + 1)];
}

function withLocationEdited(
  before: readonly FileLine[],
  after: readonly FileLine[],
  edit: MemberEdit,
): readonly FileLine[] {
  const labels = new Map(labelsIn(before));
  const location = labels.get(edit.address);
  if (location === undefined || edit.kind === 'add') return after;
  labels.delete(edit.address);
  if (edit.kind === 'replace') labels.set(edit.by, location);
  return withLabels(after, labels);
}

/** The members as they are written. It is empty if the text cannot be read. */
export function memberAddresses(bytes: Uint8Array): readonly string[] {
  const lines = readLines(bytes, '');
  return lines.ok
    ? lines.value.filter(isMemberLine).flatMap(({ statement }) => statement?.value ?? [])
    : [];
}

const lineOf = (role: string, address: string): readonly FileLine[] =>
  newLines([`${role} = ${writtenValue(address) ?? ''}`]);
