// Node's own MD5 is unavailable in FIPS mode. This digest only detects changes, and protects nothing.
import { md5 } from '@noble/hashes/legacy.js';
import { element, writeXml } from '../xml/element.ts';
import type { Options } from './model.ts';

/**
 * Computes Pacemaker's `op-digest`, which shows whether an operation ran with today's parameters: the MD5 of one XML
 * element with the parameters as attributes sorted by name, a blank before and a newline after it. Recurring operations
 * include their timeout.
 */
export function operationDigest(parameters: Options, recurringTimeoutMs?: number): string {
  const all = new Map(parameters);
  if (recurringTimeoutMs !== undefined) all.set('CRM_meta_timeout', String(recurringTimeoutMs));
  const sorted = [...all].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const text = writeXml(element('parameters', Object.fromEntries(sorted)));
  return Buffer.from(md5(Buffer.from(` ${text}\n`))).toString('hex');
}
