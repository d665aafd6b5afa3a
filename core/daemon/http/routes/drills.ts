/** HTTP requests that begin and list drills; `/operations` shows and cancels a single one. */
import { routes } from '../../../api/routes.ts';
import { sendBegun } from './grant-and-revoke.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';
import { nameOf } from '../record-access.ts';

export function addDrillRoutes(app: RoutedApp, { drills }: ApiWorld): void {
  app.route({
    ...optionsOf(routes.drill),
    handler: async (request, reply) => {
      const wanted = {
        ...request.body,
        ticket: request.params.ticket,
        user: nameOf(request.caller),
      };
      return sendBegun(await drills.begin(wanted), 0, request, reply);
    },
  });
  app.route({
    ...optionsOf(routes.drills),
    handler: () => ({ drills: [...drills.all()], dates: [...drills.dates()] }),
  });
}
