/** Warns if a new resource has no ticket although another site ties a resource of that name to one: it would run at both. */
import { askApi } from '../../../client/ask-api.ts';
import { ReportsDocument } from '../../../ring/report/heard-reports.ts';
import type { Call } from '../../terminal/command.ts';
import { peerOfSite } from '../../terminal/selected-peer.ts';
import { tell, type Terminal } from '../../terminal/terminal.ts';

/** The hint is not worth a long wait, and without a daemon there is none. */
const ASK_MS = 2000;

export async function hintAtTicket({ here }: Call, terminal: Terminal, id: string): Promise<void> {
  const peer = await peerOfSite(here);
  if (!peer.ok) return;
  const asked = await askApi(peer.value, {
    method: 'GET',
    path: '/reports',
    timeoutMs: ASK_MS,
    answer: ReportsDocument,
  });
  if (!asked.ok) return;
  const { server, members } = asked.value;
  const ties = members.flatMap(({ address, report }) =>
    (report?.tickets ?? []).flatMap(({ ticket, resources }) =>
      resources.some((one) => one.id === id)
        ? { address, ticket, site: report?.name ?? address }
        : [],
    ),
  );
  // A new member of a group is tied through the group.
  const [tie] = ties.some(({ address }) => address === server) ? [] : ties;
  if (tie === undefined) return;
  tell(
    terminal,
    'warning',
    `${id} has no ticket here, but ${tie.site} ties it to "${tie.ticket}", so it may run at both sites; to tie it: geo constraint ticket add ${tie.ticket} ${id}; next time, add --ticket ${tie.ticket}`,
  );
}
