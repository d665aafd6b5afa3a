/** HTTP requests that store or remove the settings of a witness, and that give them to a site that joins. */
import { routes } from '../../../api/routes.ts';
import { installWitness } from '../../../client/witness/install.ts';
import { witnessFilePath, readWitnessFile } from '../../../client/witness/settings-file.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { sendFindings } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';
import { recordAccess } from '../record-access.ts';

export function addWitnessRoute(app: RoutedApp, world: HostWorld): void {
  const { config } = world;
  app.route({
    ...optionsOf(routes.joinWitness),
    handler: (request) => {
      const { caller } = request;
      const profiles =
        caller.kind === 'token' && caller.isVoteOnly !== true
          ? readWitnessFile(witnessFilePath(config.path))
          : null;
      const shared = [...(profiles?.ok === true ? profiles.value : [])].filter(([name]) =>
        isWitnessAddress(name),
      );
      if (shared.length > 0)
        recordAccess(world, request, 'witness-sent', {
          text: 'sent the credentials of the witness',
        });
      return { witnesses: shared.map(([address, settings]) => ({ address, settings })) };
    },
  });
  app.route({
    ...optionsOf(routes.setWitness),
    handler: async (request, reply) => {
      const { address, settings } = request.body;
      const done = await installWitness(config.path, address, settings);
      if (!done.ok) {
        sendFindings(reply, 422, [done.error]);
        return reply;
      }
      const verb = settings === null ? 'removed' : 'stored';
      const text = `${verb} the settings of the witness ${address}`;
      recordAccess(world, request, 'witness-set', { text, witness: address });
      return reply.send({ address, isSet: settings !== null });
    },
  });
}
