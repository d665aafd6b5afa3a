/** Reads and writes the format of AWS credential files: `[name]` begins a profile, and `key = value` belongs to it. */
import { unicodeText } from '../../base/file-text.ts';
import { err, ok, type Result } from '../../base/problem.ts';

export type Profile = Readonly<Record<string, string>>;

/** Lines above the first `[name]` belong to the profile `default`. */
export type Profiles = ReadonlyMap<string, Profile>;

/** The error is the number of the first line that is not understood. It must not be quoted, as it may contain a secret. */
export function readProfiles(bytes: Uint8Array): Result<Profiles, number> {
  const profiles = new Map<string, Profile>();
  let name = 'default';
  for (const [index, raw] of unicodeText(bytes)
    .split(/\r\n?|\n/)
    .entries()) {
    const line = raw.trim();
    if (line === '' || line.startsWith('#') || line.startsWith(';')) continue;
    const [, heading] = /^\[([^\]]+)\]$/.exec(line) ?? [];
    const entry = heading === undefined ? entryIn(line) : {};
    if (entry === null) return err(index + 1);
    name = heading?.trim().replace(/^profile\s+/, '') ?? name;
    profiles.set(name, { ...profiles.get(name), ...entry });
  }
  return ok(profiles);
}

function entryIn(line: string): Profile | null {
  // A SAS token as the portal and `az` print it.
  if (/^"?\??[a-z]{2,5}=\S*&sig=|^"?\??sig=\S*&/.test(line)) return { sas_token: unquoted(line) };
  const [, key, value = ''] = /^(?:export\s+)?([A-Za-z][\w.-]*)\s*=(.*)$/.exec(line) ?? [];
  if (key === undefined) return null;
  // In a command line, quotes enclose an argument.
  const name = key.toLowerCase();
  return { [name]: name === 'credential_process' ? value.trim() : unquoted(value.trim()) };
}

const unquoted = (value: string): string => value.replace(/^"([^"]*)"$|^'([^']*)'$/, '$1$2');

export const profilesText = (profiles: Profiles): string =>
  [...profiles]
    .map(([name, profile]) => {
      const lines = Object.entries(profile).map(([key, value]) => `${key} = ${value}\n`);
      return `[${name}]\n${lines.join('')}`;
    })
    .join('\n');
