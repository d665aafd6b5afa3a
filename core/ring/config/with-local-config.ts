/** Applies the lines of `NAME.local.conf` about tickets and sites to booth.conf, and warns of names that it does not have. */
import { warning, type Problem } from '../../base/problem.ts';
import type { LocalSettings } from './local-config.ts';
import { sitesAt } from './locations.ts';
import { isMemberName } from './member-name.ts';
import type { RingConfig } from './model.ts';
import type { Code } from '../../base/codes.ts';
import { nameHint } from '../../base/spelling.ts';

/** `file`: NAME.local.conf, for the warnings. */
export function withLocalConfig(
  config: RingConfig,
  local: LocalSettings,
  file: string,
): { readonly config: RingConfig; readonly problems: readonly Problem[] } {
  const { prefer = [], drills = [], failoverSites = [], triedHandlers = [] } = local;
  const warn = (code: Code, message: string): Problem => warning(code, message, { file });
  const withoutEffect = (code: Code, line: string, strays: readonly string[]): Problem[] =>
    strays.map((stray) => warn(code, `${line} has no effect: ${config.path} has no ${stray}`));
  const handlers = triedHandlers.filter((ticket) => ticket !== 'all');
  const problems = [
    ...prefer.flatMap(({ ticket, site }) =>
      withoutEffect('prefer-stray', `prefer ${ticket} ${site}`, straysOf(config, ticket, [site])),
    ),
    ...drills.flatMap(({ ticket }) =>
      withoutEffect('drill-stray', `drill ${ticket}`, straysOf(config, ticket)),
    ),
    ...failoverSites.flatMap(({ ticket, sites }) =>
      straysOf(config, ticket, sites).map((stray) =>
        warn(
          'failover-sites-stray',
          `failover-sites of ${ticket}: ${config.path} has no ${stray}, which is ignored; without any known site in the list all sites take over`,
        ),
      ),
    ),
    ...handlers.flatMap((ticket) =>
      withoutEffect('handler-dry-run-stray', `handler-dry-run ${ticket}`, straysOf(config, ticket)),
    ),
  ];
  const tickets = config.tickets.map((ticket) => {
    const found = failoverSites.find((one) => one.ticket === ticket.name);
    const sites = found?.sites.flatMap((place) => sitesAt(config.members, place)) ?? [];
    // A list of strangers would leave the ticket to nobody.
    return sites.length === 0
      ? ticket
      : { ...ticket, failoverSites: [...new Set(sites.map(({ id }) => id))] };
  });
  return { config: { ...config, tickets }, problems };
}

/** What booth.conf does not have: the ticket, else each unknown site. */
const straysOf = (
  config: RingConfig,
  ticket: string,
  sites: readonly string[] = [],
): readonly string[] =>
  config.tickets.some(({ name }) => name === ticket)
    ? sites
        .filter((site) => sitesAt(config.members, site).length === 0)
        .map((site) => `${isMemberName(site) ? 'site in a location' : 'site'} ${site}`)
    : [
        `ticket "${ticket}"${nameHint(
          ticket,
          config.tickets.map(({ name }) => name),
        ).replace(/^; (.*)/, ' ($1)')}`,
      ];
