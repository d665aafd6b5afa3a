/** Warns before a change of the CIB stops a service that the command does not name, or starts one without its ticket. */
import { primitivesOf } from '../../../cluster/cib/edit/clone.ts';
import { warning, type Problem } from '../../../base/problem.ts';
import { idOf } from '../../../cluster/cib/edit/document.ts';
import { namedResources } from '../../../cluster/cib/edit/meta.ts';
import { readCib } from '../../../cluster/cib/read/read.ts';
import { ticketEffects } from '../../../cluster/scheduler/explain/ticket-effects.ts';
import type { XmlElement } from '../../../cluster/xml/element.ts';
import { momentHere } from '../../../host/named-time.ts';
import type { Call } from '../../terminal/command.ts';
import { ownReports } from '../../../client/ring-knowledge.ts';

export async function predictChange(
  { here, words }: Call,
  root: XmlElement,
  next: XmlElement,
): Promise<readonly Problem[]> {
  const moment = momentHere();
  const named = namedResources(root, words).flatMap((id) => primitivesOf(root, id));
  const { stopped, untied } = ticketEffects(
    {
      before: readCib(root, moment).cib,
      after: readCib(next, moment).cib,
      intended: new Set(named.map(idOf)),
    },
    moment,
  );
  const reports = untied.length === 0 ? null : await ownReports(here);
  return [
    ...stopped.map(({ ticket, actions }) =>
      warning(
        'stops-other-service',
        `this change interrupts the service of ticket ${ticket}: ${listed(actions)}`,
      ),
    ),
    ...untied.flatMap(({ resource, formerTicket }) => {
      const [tie] = (reports?.members ?? []).flatMap(({ address, report }) =>
        address === reports?.server
          ? []
          : (report?.tickets ?? []).flatMap(({ ticket, resources }) =>
              resources.some(({ id }) => id === resource)
                ? { ticket, why: `${report?.name ?? address} ties it` }
                : [],
            ),
      );
      const { ticket = formerTicket, why = 'it was tied' } = tie ?? {};
      return ticket === null
        ? []
        : warning(
            'starts-without-ticket',
            `${resource} has no ticket here, but ${why} to "${ticket}", so it may run at both sites; to tie it: geo constraint ticket add ${ticket} ${resource}; next time, add --ticket ${ticket}`,
          );
    }),
  ];
}

const LISTED_MAX = 5;
const listed = (all: readonly string[]): string =>
  `${all.slice(0, LISTED_MAX).join(', ')}${all.length > LISTED_MAX ? `, and ${String(all.length - LISTED_MAX)} more` : ''}`;
