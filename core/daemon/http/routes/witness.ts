/** HTTP requests that store or remove the settings of a witness, and that give them to a site that joins. */
import { routes } from '../../../api/routes.ts';
import { installWitness } from '../../../client/witness/install.ts';
import { witnessFilePath, readWitnessFile } from '../../../client/witness/settings-file.ts';
import { isWitnessAddress } from '../../../ring/config/witness-address.ts';
import { sendFindings } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { HostWorld } from '../world.ts';
import { callerText, nameOf } from './config.ts';

export function addWitnessRoute(app: RoutedApp, { config, log }: HostWorld): void {
  app.route({
    ...optionsOf(routes.joinWitness),
    handler: ({ caller }) => {
      const profiles =
        caller.kind === 'token' && caller.isVoteOnly !== true
          ? readWitnessFile(witnessFilePath(config.path))
          : null;
      const shared = [...(profiles?.ok === true ? profiles.value : [])].filter(([name]) =>
        isWitnessAddress(name),
      );
      return { witnesses: shared.map(([address, settings]) => ({ address, settings })) };
    },
  });
  app.route({
    ...optionsOf(routes.setWitness),
    handler: async ({ body: { address, settings }, caller, ip }, reply) => {
      const done = await installWitness(config.path, address, settings);
      if (!done.ok) {
        sendFindings(reply, 422, [done.error]);
        return reply;
      }
      const verb = settings === null ? 'removed' : 'stored';
      const message = `${callerText(caller, ip)} ${verb} the settings of the witness ${address}`;
      const fields = { user: nameOf(caller), witness: address };
      log.write({ level: 'info', event: 'witness-set', message, fields });
      return reply.send({ address, isSet: settings !== null });
    },
  });
}
