/** The resource with which the cluster of this site runs the server. */
import type { PostgresOffer } from '../../../api/postgres-offer.ts';
import { findResource } from '../../../cluster/cib/edit/document.ts';
import { openSource } from '../cib/cib-source.ts';
import { ownNodeName } from '../cib/own-node.ts';
import type { FoundServer } from './find-server.ts';
import { type Session, geo, must } from './session.ts';
import { logOf } from './starter.ts';

export const resourceId = ({ ticket }: Session): string =>
  `postgres-${ticket.replaceAll('/', '-')}`;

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
