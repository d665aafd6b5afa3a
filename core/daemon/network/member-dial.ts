/** Connects a running daemon to other members, with the key that each member accepts. */
import { keptLines } from '../../client/kept-lines.ts';
import { requestLeadMs } from '../../ring/member/client-requests.ts';
import type { Member } from '../../ring/member/model.ts';
import type { Clock } from '../../ring/member/ports.ts';
import { keyToAsk } from '../../ring/member/key-rotation.ts';
import type { Dial } from '../../client/dial.ts';

export function memberDial(member: Member, clock: Clock): Dial {
  const dialWith = keptLines();
  return (to, request) =>
    dialWith(keyToAsk(member, to.id, clock.now()), requestLeadMs(member, to.id, request.command))(
      to,
      request,
    );
}
