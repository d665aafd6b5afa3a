/** Reads the secret that signs messages to the webhook. */
import { statSync } from 'node:fs';
import { withoutByteOrderMark } from '../base/file-text.ts';
import { problem, type Problem, err, ok, type Result } from '../base/problem.ts';
import { errnoText } from './errno.ts';
import { closing, openTrusted, readAll } from './owned-files.ts';

const SECRET_BYTES_MIN = 16;
const SECRET_BYTES_MAX = 4096;

/** The content of the file without a byte-order mark and a final line end. */
export function readWebhookSecret(path: string): Result<Uint8Array, Problem> {
  const refuse = (why: string): Result<never, Problem> =>
    err(
      problem(
        'webhook-secret-unusable',
        `the webhook gets no events: the secret in ${path} ${why}`,
      ),
    );
  try {
    const { mode, size } = statSync(path);
    if ((mode & 0o077) !== 0) return refuse(`can be read by others: chmod 600 ${path}`);
    const bytes =
      size > SECRET_BYTES_MAX
        ? Buffer.alloc(0)
        : closing(openTrusted(path), (file) => readAll(file, path, SECRET_BYTES_MAX));
    const secret = Buffer.from(withoutByteOrderMark(bytes))
      .toString('latin1')
      .replace(/\r?\n$/, '');
    return secret.length >= SECRET_BYTES_MIN
      ? ok(Buffer.from(secret, 'latin1'))
      : refuse(`must be ${String(SECRET_BYTES_MIN)} to ${String(SECRET_BYTES_MAX)} bytes long`);
  } catch (thrown) {
    return refuse(`cannot be read: ${errnoText(thrown)}`);
  }
}
