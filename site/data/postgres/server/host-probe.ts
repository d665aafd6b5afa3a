/** Examines the files of this host. Programs do that as the owner of the server, so a stalled mount never blocks the keeper. */
import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import type { Certificate } from '../documents/host.ts';
import { someOf, type Installed } from '../decide/host-differences.ts';
import type { FileNeed } from '../decide/host-needs.ts';
import { PostgresFailure } from './failure.ts';
import { lastLines, runAsOwner, type Ended, type Run } from './programs.ts';
import type { Server } from './server.ts';

const PROBE_MS = 10_000;

async function probe({ owner }: Server, line: readonly string[], run: Run = {}): Promise<Ended> {
  const ended = await runAsOwner(owner, line, { timeoutMs: PROBE_MS, ...run });
  if (ended.code === null)
    throw new PostgresFailure(`${line[0] ?? ''} has failed: ${lastLines(ended.stderr)}`);
  return ended;
}

const FLAGS = { exists: 'e', readable: 'r', writable: 'w', executable: 'x' } as const;
/** The paths are its input, because a word of a command may be a secret. A folder is no program. */
const TEST_SCRIPT =
  'while read -r flag path; do if test "-$flag" "$path" && { test "$flag" != x || test -f "$path"; }; then echo 1; else echo 0; fi; done';

/** For each need, the first of its paths that passes the test; null: none does. */
export async function findFiles(
  server: Server,
  needs: readonly Pick<FileNeed, 'paths' | 'test'>[],
): Promise<readonly (string | null)[]> {
  const input = needs
    .flatMap(({ paths, test }) =>
      paths.map((one) => `${FLAGS[test]} ${one.replaceAll('\n', '')}\n`),
    )
    .join('');
  const { code, stdout, stderr } = await probe(server, ['sh', '-c', TEST_SCRIPT], { input });
  if (code !== 0) throw new PostgresFailure(`cannot test files with sh: ${lastLines(stderr)}`);
  const answers = stdout.split('\n');
  return needs.map(({ paths }) => paths[answers.splice(0, paths.length).indexOf('1')] ?? null);
}

export const UNEXAMINED = 'cannot be examined';

/** Why the server could not use that library; null: it could. Loading it would run its code, which can crash the server. */
export async function faultOfLibrary(
  server: Server,
  path: string,
  functions: readonly string[],
  run: Run,
): Promise<string | null> {
  const { code, stdout, stderr } = await probe(server, ['ldd', path], run);
  const output = stdout + stderr;
  const missing = [...output.matchAll(/(\S+) => not found|version `(\S+)' not found/g)].map(
    ([, library, version]) => library ?? version ?? '',
  );
  if (missing.length > 0) return `needs ${someOf([...new Set(missing)])}, which this host lacks`;
  // With 126 and 127, ldd itself could not be run.
  if (code !== 0)
    return `${code === 126 || code === 127 ? UNEXAMINED : 'cannot be loaded'} (${lastLines(output, 1)})`;
  if (functions.length === 0) return null;
  // PostgreSQL calls only functions that have such a symbol.
  const input = functions.map((name) => `pg_finfo_${name}\n`).join('');
  const found = await probe(server, ['grep', '-azxFf', '-', path], { input });
  if (found.code !== 0 && found.code !== 1) return `${UNEXAMINED} (${lastLines(found.stderr, 1)})`;
  const symbols = new Set(found.stdout.split('\0'));
  const absent = functions.filter((name) => !symbols.has(`pg_finfo_${name}`));
  return absent.length === 0 ? null : `lacks the functions ${someOf(absent)}`;
}

export const icuVersionIn = (text: string): string => /libicui18n\.so\.(\d+)/.exec(text)?.[1] ?? '';

export async function findInstalled({ owner, bindir }: Server, run: Run): Promise<Installed> {
  const [libc, linked] = await Promise.all([
    runAsOwner(owner, ['getconf', 'GNU_LIBC_VERSION'], { timeoutMs: PROBE_MS }),
    runAsOwner(owner, ['ldd', join(bindir, 'postgres')], { timeoutMs: PROBE_MS, ...run }),
  ]);
  return {
    libc: /^glibc (\S+)/.exec(libc.stdout)?.[1] ?? 'unknown',
    icu: linked.code === 0 ? icuVersionIn(linked.stdout) : 'unknown',
  };
}

/** null: the file has no certificate. */
export async function readCertificate(server: Server, path: string): Promise<Certificate | null> {
  const { stdout } = await probe(server, ['head', '-c', '65536', '--', path]);
  try {
    const parsed = new X509Certificate(stdout);
    const { fingerprint256, issuer, subject, subjectAltName = '', validFrom, validTo } = parsed;
    const selfSigned = /snakeoil|\.geobooth\/server\.pem$/.test(path)
      ? 'placeholder'
      : 'self-signed';
    return {
      fingerprint: fingerprint256.replaceAll(':', ''),
      issuer: /^O=(.*)/m.exec(issuer)?.[1] ?? issuer.replaceAll('\n', ', '),
      kind: issuer === subject && parsed.verify(parsed.publicKey) ? selfSigned : 'issued',
      names: [...subjectAltName.matchAll(/DNS:([^,]+)/g)]
        .slice(0, 20)
        .map(([, name = '']) => name.toLowerCase()),
      isValid: Date.parse(validFrom) <= Date.now() && Date.now() <= Date.parse(validTo),
    };
  } catch {
    return null;
  }
}
