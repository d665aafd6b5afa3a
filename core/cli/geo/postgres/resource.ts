/** The resource with which the cluster of this site runs the server. */
import type { PostgresOffer } from '../../../api/postgres-offer.ts';
import { databaseId } from '../../../apply/model.ts';
import { KILL_META } from '../../../base/kill-target.ts';
import { findResource } from '../../../cluster/cib/edit/document.ts';
import { attribute, descendantsNamed } from '../../../cluster/xml/element.ts';
import { openSource } from '../cib/selected-cib.ts';
import { ownNodeName } from '../../../client/cluster/own-node.ts';
import type { FoundServer } from '../../../operations/database/find-server.ts';
import { geo, type Session, type Step } from './session.ts';
import { must } from '../../../operations/database/database.ts';
import { logOf } from './starter.ts';

export const resourceId = ({ ticket }: Session): string => databaseId(ticket);

const cloneId = (session: Session): string => `${resourceId(session)}-clone`;

export const hasResource = async (session: Session): Promise<boolean> =>
  findResource(must(await openSource(session.call)).root, resourceId(session)) !== null;

/** It is created disabled, so that Pacemaker starts it on no other node before the constraint exists. */
export async function createResource(
  session: Session,
  server: FoundServer,
  offer: PostgresOffer,
): Promise<void> {
  const { ticket, call } = session;
  const { pgdata, bindir, config } = server;
  const values = {
    ticket,
    ring: call.here.configPath,
    pgdata,
    bindir,
    config,
    port: String(offer.port),
    log: logOf(server),
    keep_wal: offer.keepWal,
    ...(offer.maxLag === undefined ? {} : { max_lag: offer.maxLag }),
  };
  const parameters = Object.entries(values).map(([name, value]) => `${name}=${value}`);
  const id = resourceId(session);
  await geo(
    session,
    'resource',
    'create',
    id,
    'ocf:geobooth:postgres',
    ...parameters,
    'promotable',
    'clone-max=1',
    '--ticket',
    ticket,
    '--disabled',
  );
  await allowSlowStops(session);
  if (must(call.here.cluster).kind === 'pacemaker')
    await geo(
      session,
      'constraint',
      'location',
      cloneId(session),
      'rule',
      'score=-INFINITY',
      '#uname',
      'ne',
      ownNodeName(),
    );
}

/** At an embedded site, the kill at the deadline bounds a failover, so a planned stop can take the time that a large server needs. */
export async function allowSlowStops(session: Session): Promise<void> {
  if (must(session.call.here.cluster).kind === 'pacemaker') return;
  const timeouts = [
    ['demote', 'timeout=240s'],
    ['stop', 'timeout=240s'],
    ['promote', 'timeout=3600s'],
  ].flatMap((one) => ['op', ...one]);
  await geo(
    session,
    'resource',
    'update',
    resourceId(session),
    ...timeouts,
    'meta',
    `${KILL_META}=true`,
  );
}

/** For a resource that a release before 0.4.0 has created. An operator's own choice stays. */
export async function upgradeSteps(session: Session): Promise<readonly Step[]> {
  const { root } = must(await openSource(session.call));
  const own = descendantsNamed(root, 'clone').filter(
    (one) => attribute(one, 'id') === cloneId(session),
  );
  const hasChosen = own
    .flatMap((one) => descendantsNamed(one, 'nvpair'))
    .some((pair) => attribute(pair, 'name') === KILL_META);
  return hasChosen || must(session.call.here.cluster).kind === 'pacemaker'
    ? []
    : [
        {
          what: 'allow slow planned stops, and a kill at the deadline',
          run: () => allowSlowStops(session),
        },
      ];
}

export async function startResource(session: Session): Promise<void> {
  await geo(session, 'resource', 'cleanup', resourceId(session));
  await geo(session, 'resource', 'enable', cloneId(session), '--wait=300');
}

export async function stopResource(session: Session): Promise<void> {
  if (await hasResource(session))
    await geo(session, 'resource', 'disable', cloneId(session), '--wait=300');
}

export async function deleteResource(session: Session): Promise<void> {
  await stopResource(session);
  if (await hasResource(session)) await geo(session, 'resource', 'delete', cloneId(session));
}
