/** Reads configuration and key from a reload request. */
import type { ConfigReload } from '../../api/documents.ts';
import { CONFIG_BYTES_MAX } from '../../api/config-limits.ts';
import { fileBytes } from '../../base/file-text.ts';
import { problem, type Problem, err, ok, type Result } from '../../base/problem.ts';
import type { KeyFile } from '../../client/here/ring-files.ts';
import { tooLarge } from '../http/config-files.ts';
import type { SentFiles } from '../settings.ts';

/** The files sent with the request; null for each that was not sent. */
export function sentFiles({ text, key }: ConfigReload): Result<SentFiles, readonly Problem[]> {
  if (text === undefined)
    return key === undefined ? ok({ text: null, key: null }) : err([keyWithoutText]);
  const bytes = fileBytes(text);
  if (bytes.length > CONFIG_BYTES_MAX) return err([tooLarge]);
  return ok({ text: bytes, key: key === undefined ? null : keyFileOf(key) });
}

const keyWithoutText = problem(
  'api-invalid',
  'a key is accepted only together with the configuration that names it',
);

const keyFileOf = ({ name, data }: NonNullable<ConfigReload['key']>): KeyFile => ({
  name,
  bytes: Buffer.from(data, 'base64'),
});
