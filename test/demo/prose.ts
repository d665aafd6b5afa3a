// The texts before and after the steps: what is being set up, and commands to try on a ring that keeps running.
import { pageUrl, programPath, ticket, timings, type DemoRing } from './plan.ts';

/** Names the members, their addresses and the ticket, before anything starts. */
export function introduction(ring: DemoRing): string {
  const { 'site-1': first, 'site-2': second, arbitrator } = ring.members;
  const row = (title: string, address: string, page: string): string =>
    `  ${title.padEnd(11)} ${address.padEnd(11)} ${page}\n`;
  return [
    'Three geobooth daemons on this machine, and a web page that runs at the site with the ticket.\n\n',
    row(first.title, first.address, pageUrl(ring, first)),
    row(second.title, second.address, pageUrl(ring, second)),
    row(arbitrator.title, arbitrator.address, 'only votes'),
    `\n  ticket ${ticket}: expire ${String(timings.expireSecs)} s, renewed every ${String(timings.renewalSecs)} s\n`,
    `  UDP and TCP port ${String(ring.ring.port)}, messages authenticated with a shared key\n`,
    `  all files are in ${ring.folder}`,
  ].join('');
}

/** Lines that can be copied into another terminal. */
export function howToTalk(ring: DemoRing): string {
  const { 'site-1': first, 'site-2': second } = ring.members;
  const at = (program: string): string => programPath(program);
  const conf = `-c ${first.configuration}`;
  return `
The ring keeps running. Commands to try in another terminal:

  which site holds the ticket, and until when
    ${at('booth')} list ${conf} -s ${first.address}
  the other members, as site 1 sees them
    ${at('booth')} peers ${conf} -s ${first.address}
  whether the page runs, and who would take over; then members and resources
    ${at('geo')} status -c ${first.configuration}
    ${at('geo')} status -c ${second.configuration}
  the same in a browser; this prints a link
    ${at('geo')} ui --right operate -c ${first.configuration}
  move the ticket to site 2
    ${at('geo')} move ${ticket} ${second.key} -c ${first.configuration}
  what has happened so far, and whether anything is wrong
    ${at('geo')} history -c ${first.configuration}
    ${at('geo')} doctor -c ${first.configuration}
  the web page, which only one of the sites serves
    curl -s ${pageUrl(ring, first)} ${pageUrl(ring, second)}
  the logs of the daemons
    tail -f ${Object.values(ring.members)
      .map(({ logFile }) => logFile)
      .join(' ')}

Ctrl-C stops everything.`;
}
