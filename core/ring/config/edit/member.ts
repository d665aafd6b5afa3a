/** Adds, removes and replaces a member in booth.conf, and changes no other line. */
import { problem, type Problem, err } from '../../../base/problem.ts';
import type { MemberRole } from '../../../base/role.ts';
import { excerpt } from '../excerpt.ts';
import type { ResolveHostName } from '../members.ts';
import { judgeEdit, type ConfigEdit } from './check-edit.ts';
import { endedLines, joinLines, newLines, readLines, writtenValue, type FileLine } from './text.ts';
import type { ConfigBytes } from './ticket.ts';

/** Addresses as they stand in booth.conf. */
export type MemberEdit =
  | { readonly kind: 'add'; readonly role: MemberRole; readonly address: string }
  | { readonly kind: 'remove'; readonly address: string }
  /** The new member gets the role and the line of the old one. */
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
    after: joinLines(after),
    findings: [],
    coveredCodes: new Set(),
    isForced,
    resolve,
  });
}

function edited(lines: readonly FileLine[], edit: MemberEdit): FileLine[] | Problem {
  if (edit.kind === 'add') {
    const last = lines.findLastIndex(isMember) + 1;
    const written = lineOf(edit.role, edit.address);
    return [...endedLines(lines.slice(0, last)), ...written, ...lines.slice(last)];
  }
  const at = lines.findIndex((line) => isMember(line) && line.statement?.value === edit.address);
  const role = lines[at]?.statement?.key;
  if (role === undefined) {
    const names = lines.filter(isMember).map(({ statement }) => statement?.value);
    const message = `${excerpt(edit.address)} is not a member in booth.conf; its members are ${names.join(', ')}`;
    return problem('member-unknown', message);
  }
  const written = edit.kind === 'replace' ? lineOf(role, edit.by) : [];
  return [...lines.slice(0, at), ...written, ...lines.slice(at + 1)];
}

/** The members as they are written. It is empty if the text cannot be read. */
export function memberAddresses(bytes: Uint8Array): readonly string[] {
  const lines = readLines(bytes, '');
  return lines.ok
    ? lines.value.filter(isMember).flatMap(({ statement }) => statement?.value ?? [])
    : [];
}

const isMember = ({ statement }: FileLine): boolean =>
  statement?.key === 'site' || statement?.key === 'arbitrator';

const lineOf = (role: string, address: string): readonly FileLine[] =>
  newLines([`${role} = ${writtenValue(address) ?? ''}`]);
