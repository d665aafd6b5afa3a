/**
 * Formats and parses what `geo invite` prints for `geo join`: a token, who is invited, and where to ask. The
 * number in the first word is that of the format.
 */
import { printToken, readToken, type TokenText } from './token.ts';

export interface Invitation {
  readonly token: TokenText;
  /** Address of the invited member in booth.conf. */
  readonly member: string;
  /** Address of the member that invites. */
  readonly from: string;
  /** Where that answers now; differs from `from` while a cluster has not brought that address up. */
  readonly address: string;
  readonly port: number;
  /** Present if booth.conf lacks the member until it answers: its role, or the address of the member that it replaces. */
  readonly change?: string;
}

const FORMAT = 'geobooth1';
const OTHER_FORMAT = /^geobooth[0-9]+\./;

export const printInvitation = ({ token, change, ...place }: Invitation): string => {
  const { member, from, address, port } = place;
  const words = [member, from, address, String(port), ...(change === undefined ? [] : [change])];
  const text = Buffer.from(words.join(' ')).toString('base64url');
  return printToken(token).replace('geobooth', `${FORMAT}.${text}`);
};

/** `other-format`: a newer release has printed it; null: it is no invitation, or incomplete. */
export function readInvitation(text: string): Invitation | 'other-format' | null {
  const [format = '', place = '', ...rest] = text.split('.');
  if (format !== FORMAT) return OTHER_FORMAT.test(text) ? 'other-format' : null;
  const token = readToken(['geobooth', ...rest].join('.'));
  const words = Buffer.from(place, 'base64url').toString('utf8');
  const form = /^(\S+) (\S+) (\S+) (\d{1,5})(?: (\S+))?$/;
  const [, member, from, address, port, change] = form.exec(words) ?? [];
  if (token === null || member === undefined || from === undefined || address === undefined)
    return null;
  const found = { token, member, from, address, port: Number(port) };
  return change === undefined ? found : { ...found, change };
}
