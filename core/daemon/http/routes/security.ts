/** HTTP requests that show and close what is open at this member, and that change the record of copies for another host. */
import { existsSync } from 'node:fs';
import { isListed, strangersIn } from '../../../api/removals.ts';
import { routes } from '../../../api/routes.ts';
import type { SecurityDocument } from '../../../api/security-routes.ts';
import { administratorsIn, isOver } from '../../../api/token.ts';
import { msBetween } from '../../../base/instant.ts';
import { problem, type Problem } from '../../../base/problem.ts';
import { corosyncKey } from '../../../client/here/corosync-key.ts';
import { statePath } from '../../../host/state-files.ts';
import { KEEPER_WAIT_MS } from '../../../ring/member/keeper-requests.ts';
import { formerKey } from '../../../ring/member/key-rotation.ts';
import { keyFingerprint } from '../../../ring/wire/authentication.ts';
import { recordAccess, requesterOf } from '../record-access.ts';
import { sendProblem } from '../refusal.ts';
import { optionsOf, type RoutedApp } from '../route-options.ts';
import type { ApiWorld } from '../world.ts';

const lacksSiteKey = ({ member: { setup } }: ApiWorld): boolean =>
  setup.key !== null && setup.siteKey?.() === null;

function securityOf(world: ApiWorld): SecurityDocument {
  const { member, tokens, removals, stateDir, site } = world;
  const [book, { now, epochMs }] = [removals.book(), world.moment()];
  const former = formerKey(member, now);
  const isSealedByCorosync = !lacksSiteKey(world) && corosyncKey() !== null;
  return {
    removed: book.removed,
    strangers: strangersIn(tokens.list(), book),
    administrators: administratorsIn(tokens.list()).filter((one) => isListed(book.last, one)),
    otherTokens: tokens.list().filter((one) => !one.purpose && !isOver(one, epochMs)).length,
    keyFingerprint: book.last.keyFingerprint,
    formerKeyFingerprint: former && keyFingerprint(former),
    isUnconfirmed: existsSync(statePath(stateDir, 'probation')),
    lacksSiteKey: lacksSiteKey(world),
    cibKey: !site.isPacemaker ? null : isSealedByCorosync ? 'corosync' : 'ring',
  };
}

/** Such a keeper would be locked out. One that runs asks at least once in `KEEPER_WAIT_MS`. */
function earlierKeepers({ member, moment }: ApiWorld): readonly Problem[] {
  return [...member.tickets].flatMap(([ticket, { earlierKeeper: keeper }]) =>
    keeper === undefined || msBetween(keeper.at, moment().now) > 2 * KEEPER_WAIT_MS
      ? []
      : problem(
          'keeper-outdated',
          `the keeper of ${ticket} at ${keeper.address} is from a release before 0.9.0; upgrade that host, end the maintenance mode if it is on, and run the command again`,
        ),
  );
}

export function addSecurityRoutes(app: RoutedApp, world: ApiWorld): void {
  app.route({ ...optionsOf(routes.security), handler: () => securityOf(world) });
  app.route({
    ...optionsOf(routes.secure),
    handler: async (request, reply) => {
      const { strangers, createsSiteKey, endsFormerKey = false } = request.body;
      if (endsFormerKey) await world.site.endFormerKey();
      const withdrawn = await world.removals.withdraw(strangers, requesterOf(world, request));
      const failures = withdrawn.ok ? [] : [withdrawn.error];
      if (createsSiteKey && lacksSiteKey(world)) {
        const obstacles = earlierKeepers(world);
        failures.push(...(obstacles.length > 0 ? obstacles : await world.site.createKey()));
        const text = "gave this site a key of its own, so the ring's key no longer speaks for it";
        if (!lacksSiteKey(world)) recordAccess(world, request, 'site-closed', { text });
      }
      const [failure] = failures;
      if (failure === undefined) return reply.send(securityOf(world));
      sendProblem(reply, 503, failure.code, failure.message);
      return reply;
    },
  });
  app.route({
    ...optionsOf(routes.markCopy),
    handler: async (request, reply) => {
      const {
        body,
        params: { ticket },
      } = request;
      const kind = body.isBehind ? 'behind' : 'current';
      const stored = await world.site.changeCopy(ticket, { kind, site: body.site });
      const text = `asked to record that the data of ${body.site} is ${kind}`;
      if (world.member.tickets.has(ticket))
        recordAccess(world, request, 'copy-asked', { text, ticket });
      if (stored.ok) return reply.send(body);
      sendProblem(reply, 409, stored.error.code, stored.error.message);
      return reply;
    },
  });
}
