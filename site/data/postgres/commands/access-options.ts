/** Reads the options for TLS and for the addresses of the sites. */
import { resolve } from 'node:path';
import type { Call } from '../../../../core/cli/terminal/command.ts';
import type { AccessWish, TlsFiles } from '../documents/access.ts';

export function tlsOptionsIn(flags: Call['flags']): TlsFiles {
  const files: TlsFiles = {};
  for (const name of ['ca', 'cert', 'key'] as const) {
    const value = flags.get(`--tls-${name}`);
    if (value !== undefined) files[name] = value === 'none' ? value : resolve(value);
  }
  return files;
}

export function accessWishIn(flags: Call['flags']): AccessWish {
  const networks = flags.get('--allow-from');
  return { ...tlsOptionsIn(flags), ...(networks !== undefined && { networks }) };
}
