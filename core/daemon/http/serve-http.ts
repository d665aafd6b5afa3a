/** Opens the HTTP interface of this host, for a daemon or for `geo host serve`: unix socket and HTTPS. */
import type { RequestListener } from 'node:http';
import type { Socket } from 'node:net';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { problem, type Problem } from '../../base/problem.ts';
import { errnoText } from '../../host/errno.ts';
import { knownHostsPath } from '../../client/known-hosts-path.ts';
import { withinAllowance } from './rate-limit.ts';
import { connectionGate, type ConnectionGate } from './connection-limit.ts';
import {
  identityPath,
  openIdentity,
  unusable,
  type Identity,
  nodeIdentityPath,
  readIdentity,
} from './load-certificate.ts';
import { lateApp } from './lazy-app.ts';
import { apiLimits } from './limits.ts';
import type { Certificates } from './servers.ts';
import type { Sharing } from '../site/share-with-nodes.ts';
import { listenAgain } from './listen-again.ts';
import { listenLocally, listenRemotely, type Listening } from './listen.ts';
import { openTokens, withoutTokens } from './token-store.ts';
import type { ApiWorld, HostWorld } from './world.ts';
import type { Log } from '../../ring/member/ports.ts';
import { certificateName } from '../../api/token.ts';
import { withOwnCredentials, type OwnCredentials } from './own-credentials.ts';
import { loadText } from '../../host/owned-files.ts';
import { watchCertificate } from '../../host/given-certificate.ts';
import type { CertificateFiles } from '../../ring/config/model.ts';
import { removalsAt } from './missed-removals.ts';
import { openRemovals, type RingOfHost } from './removed-members.ts';

export interface HttpOptions {
  readonly stateDir: string;
  /** Address of the member, or name of the host; the certificate carries it. */
  readonly server: string;
  /** Where to listen for HTTPS; `address` null: on all addresses; null: no HTTPS. */
  readonly place: { readonly address: string | null; readonly port: number } | null;
  readonly trustedProxies: readonly string[];
  readonly ring: RingOfHost;
  /** null: all clients see the certificate that geobooth has created. */
  readonly givenCertificate: CertificateFiles | null;
  readonly epochMs: () => number;
  readonly log: Log;
  readonly onFinding: (found: Problem) => void;
  /** More names for a new certificate. */
  readonly otherNames?: readonly string[];
  /** Present at a Pacemaker site. */
  readonly sharing?: Sharing | null;
  /** Present in a daemon, which also answers those who have the key of the ring. */
  readonly credentials?: OwnCredentials;
}

/** Pacemaker limits the time of a start. Tokens from other nodes are accepted as soon as a slow cluster has answered. */
const SHARE_MS = 2000;

/** The part that is the same with and without a member. */
export type OwnWorld = Omit<HostWorld, 'config' | 'geoOptions'>;

/** Always opens the unix socket, and HTTPS unless it is off. Reports what it cannot open, never rejects. */
export async function serveHttp(
  options: HttpOptions,
  worldOf: (own: OwnWorld) => ApiWorld | HostWorld,
): Promise<Listening> {
  const { stateDir, server, trustedProxies, log, onFinding } = options;
  const identity = options.place === null ? null : await ownIdentity(options);
  const { tokens, removals, isUsable } = await tokensOf(options);
  const given = options.givenCertificate && watchCertificate(options.givenCertificate, onFinding);
  const own = identity === null ? null : await shownCertificates(identity, options);
  const shown = own && { ...own, given: () => given?.() ?? null };
  const nowMs = (): number => performance.now();
  const gate = connectionGate(apiLimits, nowMs, trustedProxies);
  const world = worldOf({
    server,
    tokens,
    removals,
    certificate: () => shown?.ofSite() ?? null,
    shownCertificate: () => shown?.given() ?? shown?.ofSite() ?? null,
    trustedProxies,
    log,
    knownHosts: knownHostsPath(undefined),
  });
  const app = lateApp(
    async () => {
      const { buildApp } = await import('./app.ts');
      // Loading takes 0.1 s, and so does building: the ring's work must not wait for both at once.
      await nextTurn();
      const onTrusted = ({ raw }: { readonly raw: { readonly socket: Socket } }): void => {
        gate.trust(raw.socket);
      };
      return buildApp(world, { onTrusted });
    },
    (thrown) => {
      const message = `cannot load the HTTP interface, so every HTTP request fails: ${String(thrown)}`;
      onFinding(problem('api-not-loaded', message));
    },
  );
  const local = await listenLocally(stateDir, app.listener);
  if (!local.ok) onFinding(local.error);
  const allowance = { limits: apiLimits, tokens, trustedProxies, nowMs };
  const listener = withinAllowance(allowance, app.listener);
  const place = isUsable ? options.place : null;
  const https = await openHttps({ ...options, place }, shown, { listener, gate });
  return {
    close: async () => {
      await Promise.all([local.ok ? local.value.close() : undefined, https?.close()]);
      await app.close();
    },
  };
}

async function tokensOf(
  options: HttpOptions,
): Promise<Pick<HostWorld, 'tokens' | 'removals'> & { readonly isUsable: boolean }> {
  const { sharing = null, credentials } = options;
  const opened = await openTokens(options.stateDir, options.epochMs);
  if (!opened.ok) options.onFinding(opened.error);
  const store = opened.ok
    ? (sharing?.withTokens(opened.value) ?? opened.value)
    : withoutTokens(opened.error);
  if (sharing !== null)
    await Promise.race([sharing.share(), pause(SHARE_MS, null, { ref: false })]);
  const removals = openRemovals({
    ...options,
    store,
    removalsAt: (site) => removalsAt(site, knownHostsPath(undefined)),
  });
  void removals.follow();
  const secret = (): string | null => sharing?.state()?.secret ?? null;
  return {
    tokens: withOwnCredentials(removals.tokens, credentials, secret),
    removals,
    isUsable: opened.ok,
  };
}

async function ownIdentity({
  stateDir,
  server,
  otherNames,
  log,
  onFinding,
}: HttpOptions): Promise<Identity | null> {
  const identity = await openIdentity(stateDir, server, otherNames);
  if (!identity.ok) {
    onFinding(identity.error);
    return null;
  }
  const { fingerprint, isNew } = identity.value;
  if (isNew) {
    const message = `created a certificate for HTTPS, fingerprint ${fingerprint}`;
    log.write({ level: 'info', event: 'certificate-made', message, fields: { fingerprint } });
  }
  return identity.value;
}

/**
 * The daemon shows the certificate of its site. `geo host serve` shows that of its node, which other hosts may trust, and
 * the site's to clients that ask for it.
 */
async function shownCertificates(
  first: Identity,
  { stateDir, sharing, credentials }: HttpOptions,
): Promise<Certificates & { readonly ofSite: () => Identity }> {
  if (credentials !== undefined)
    return { pem: first.pem, pemFor: (name) => pemNamed(name, first), ofSite: () => first };
  let newest = first;
  const ofSite = (): Identity => {
    const pem = sharing?.state()?.certificate.pem ?? newest.pem;
    const read = pem === newest.pem ? null : readIdentity(identityPath(stateDir), pem);
    if (read?.ok === true) newest = read.value;
    return newest;
  };
  const pem = await loadText(nodeIdentityPath(stateDir)).catch(() => first.pem);
  const ofNode = readIdentity(nodeIdentityPath(stateDir), pem);
  return {
    pem,
    pemFor: (name) => pemNamed(name, ofSite(), ofNode.ok ? ofNode.value : first),
    ofSite,
  };
}

const pemNamed = (name: string, ...own: readonly Identity[]): string | null =>
  own.find(({ fingerprint }) => name === certificateName(fingerprint))?.pem ?? null;

/** null: HTTPS is off, or there is no certificate. */
async function openHttps(
  { place, stateDir, log, onFinding }: HttpOptions,
  shown: Certificates | null,
  { listener, gate }: { readonly listener: RequestListener; readonly gate: ConnectionGate },
): Promise<Listening | null> {
  if (place === null || shown === null) return null;
  const onFailure = (thrown: unknown): void => {
    onFinding(unusable(identityPath(stateDir), errnoText(thrown)));
  };
  return listenAgain({
    open: () => listenRemotely(place, { ...shown, gate, onFailure }, listener),
    onFailure: (found) => {
      const message = `HTTPS is not available yet: ${found.message}; the daemon keeps trying (api-listen in NAME.local.conf sets address and port)`;
      onFinding({ ...found, message });
    },
    onSuccess: () => {
      const message = `HTTPS is available now, on port ${String(place.port)}`;
      log.write({ level: 'info', event: 'api-listening', message, fields: { ...place } });
    },
  });
}
