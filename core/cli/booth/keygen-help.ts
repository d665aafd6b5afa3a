/** The help of booth-keygen, which has no commands. */
import { exitCodeLines } from '../../client/exit-code.ts';

export const keygenHelp = (): string => `\
Usage:
  booth-keygen [FILE]

Creates a random key of 64 bytes that only its owner can read. FILE is an
absolute path [default /etc/booth/authkey] and must not exist yet. Copy FILE to
every member, and write into booth.conf: authfile = FILE

Exit codes:
${exitCodeLines('booth-keygen', null).join('\n')}

Examples:
  booth-keygen
  booth-keygen /etc/booth/booth.key
`;
