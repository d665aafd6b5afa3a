/**
 * Creates a key and a self-signed certificate for TLS (RFC 5280). A library that does so would stay in the memory of the
 * daemon, a tenth of all it needs, for something that happens once in its life.
 */
import { generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { parseAddress } from '../base/address.ts';

/** Long, because clients compare the certificate itself and ignore its expiry. */
const VALID_YEARS = 20;
const YEAR_MS = 365.25 * 24 * 3_600_000;
/** Allows for clients whose clock is behind. */
const BACKDATED_MS = 24 * 3_600_000;
/** From then on, dates have four digits for the year. */
const LONG_DATES_SINCE = 2050;

/** Object identifiers, encoded. */
const ECDSA_WITH_SHA256 = Buffer.from('06082a8648ce3d040302', 'hex');
const COMMON_NAME = Buffer.from('0603550403', 'hex');
const SUBJECT_ALT_NAME = Buffer.from('0603551d11', 'hex');
const VERSION_3 = Buffer.from('020102', 'hex');

/** PEM: the private key (P-256), then the certificate, which names addresses or hosts. */
export function makePem(server: string, otherNames: readonly string[] = []): string {
  const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const algorithm = sequence(ECDSA_WITH_SHA256);
  const name = sequence(
    element(0x31, sequence(COMMON_NAME, element(0x0c, Buffer.from(`geobooth ${server}`)))),
  );
  const names = sequence(...[server, ...otherNames].map(altName));
  const now = Date.now();
  const content = sequence(
    element(0xa0, VERSION_3),
    // Positive, and with a first byte that is not 0.
    element(0x02, Buffer.from([0x40]), randomBytes(15)),
    algorithm,
    name,
    sequence(date(now - BACKDATED_MS), date(now + VALID_YEARS * YEAR_MS)),
    name,
    publicKey.export({ type: 'spki', format: 'der' }),
    element(0xa3, sequence(sequence(SUBJECT_ALT_NAME, element(0x04, names)))),
  );
  const signature = sign('sha256', content, privateKey);
  const certificate = sequence(content, algorithm, element(0x03, Buffer.from([0]), signature));
  const lines = certificate.toString('base64').match(/.{1,64}/g) ?? [];
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
  return `${key}-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}

const altName = (server: string): Buffer => {
  const address = parseAddress(server);
  return address === null ? element(0x82, Buffer.from(server)) : element(0x87, address.bytes);
};

function date(epochMs: number): Buffer {
  const digits = new Date(epochMs).toISOString().replace(/\.\d+|[-:T]/g, '');
  return Number(digits.slice(0, 4)) < LONG_DATES_SINCE
    ? element(0x17, Buffer.from(digits.slice(2)))
    : element(0x18, Buffer.from(digits));
}

const sequence = (...parts: readonly Uint8Array[]): Buffer => element(0x30, ...parts);

/** Tag, length and content, as DER has them. */
function element(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const content = Buffer.concat(parts);
  const { length } = content;
  const size = length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([tag, ...(length < 0x80 ? [length] : size)]), content]);
}
