/** Explains errors of system calls to people. */

/** The name of a system error, such as `ENOSPC`; undefined for any other error. */
export function systemErrorCode(thrown: unknown): string | undefined {
  const code = thrown instanceof Error && 'code' in thrown ? thrown.code : undefined;
  return typeof code === 'string' ? code : undefined;
}

/** Like `systemErrorCode`, but returns `unknown error` for any other error. */
export const errnoCode = (thrown: unknown): string => systemErrorCode(thrown) ?? 'unknown error';

const meanings: Readonly<Record<string, string>> = {
  EACCES: 'permission denied',
  EADDRINUSE: 'address already in use',
  EADDRNOTAVAIL: 'no such address on this host',
  EAFNOSUPPORT: 'address family not supported here',
  ECONNREFUSED: 'connection refused, no program listens there',
  ECONNRESET: 'connection reset by the other side',
  EDQUOT: 'disk quota exceeded',
  EEXIST: 'a file of that name exists already',
  EHOSTUNREACH: 'no route to the host',
  EINVAL: 'invalid argument',
  EIO: 'input/output error of the device',
  EISDIR: 'this is a directory',
  EMFILE: 'too many open files',
  EMSGSIZE: 'message too long',
  ENETUNREACH: 'network is unreachable',
  ENOBUFS: 'no buffer space',
  ENOENT: 'no such file or directory',
  ENOEXEC: 'not in an executable format (a script needs its #! line)',
  ENOSPC: 'no space left on the device',
  ENOTDIR: 'a part of the path is not a directory',
  EPERM: 'operation not permitted',
  EROFS: 'read-only file system',
};

/** For example `no space left on the device (ENOSPC)`; for other errors their message, on one line. */
export function errnoText(thrown: unknown): string {
  const code = errnoCode(thrown);
  const meaning = meanings[code];
  if (meaning !== undefined) return `${meaning} (${code})`;
  const text = thrown instanceof Error ? thrown.message : String(thrown);
  return text.replaceAll(/\s+/g, ' ').slice(0, 300);
}

/** The same for the name of an error: `no such file or directory (ENOENT)`. */
export const systemErrorText = (code: string): string =>
  errnoText(Object.assign(new Error(code), { code }));
