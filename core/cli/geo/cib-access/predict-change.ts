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
import { replicationWarnings } from '../../../cluster/scheduler/ticket-loss/replication.ts';
import { haltedBy, leftAtHolders, lostFailovers } from './other-holders.ts';

export async function predictChange(
  { here, words, verb, command }: Call,
  root: XmlElement,
  next: XmlElement,
): Promise<readonly Problem[]> {
  const moment = momentHere();
  const named = namedResources(root, words).flatMap((id) => primitivesOf(root, id));
  const [before, after] = [readCib(root, moment).cib, readCib(next, moment).cib];
  const { stopped, untied } = ticketEffects(
    { before, after, intended: new Set(named.map(idOf)) },
    moment,
  );
  const unreplicated = new Set(replicationWarnings(before).map(({ message }) => message));
  const reports = untied.length === 0 ? null : await ownReports(here);
  // A restart disables and enables the resource, and has its own warning.
  const atHolders =
    command.name === 'resource restart'
      ? []
      : [
          ...(await lostFailovers(here, before, haltedBy(before, after))),
          ...(verb[0] === 'resource'
            ? await leftAtHolders(here, before, verb.at(-1) ?? '', named.map(idOf))
            : []),
        ];
  return [
    ...atHolders,
    ...replicationWarnings(after).filter(({ message }) => !unreplicated.has(message)),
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
