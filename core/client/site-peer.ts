/** Connects a command on the passive node of a Pacemaker site to the daemon of that site, without a token. */
import { Check } from 'typebox/schema';
import { keyCredential, nodeCredential, SiteAccess } from '../api/site-access.ts';
import { credentialText } from '../api/token.ts';
import { problem, type Problem, err, ok, type Result, causedBy } from '../base/problem.ts';
import type { RingMember } from '../ring/config/model.ts';
import type { RemotePeer } from './ask-api.ts';
import { commandDial } from './command-dial.ts';
import { REQUEST_MS } from './dial.ts';
import { siteFingerprint } from '../api/site-state.ts';
import { readSiteState } from './here/site-state-store.ts';
import { requestMemberReport } from './request-member-report.ts';
import type { OwnRing } from './here/own-ring.ts';

export interface SitePeer extends RemotePeer {
  /** The node that runs the daemon. */
  readonly node: string;
}

export async function sitePeer(
  stateDir: string,
  ring: OwnRing,
  site: RingMember,
): Promise<Result<SitePeer, Problem>> {
  const [access, state] = await Promise.all([
    askAccess(ring, site),
    readSiteState(stateDir, ring.config.name, ring.key),
  ]);
  if (!access.ok) {
    const { message, cause } = access.error;
    const text = `the daemon of this site does not run on this node, and cannot be asked on another one: ${message}`;
    return err(causedBy(cause, problem('daemon-offline', text)));
  }
  const { address, port, fingerprint, challenge, node } = access.value;
  // Any member could have sent that answer, so the secret goes only to the certificate that the cluster knows.
  const secret = ring.key !== null && fingerprint === siteFingerprint(state) ? state.secret : null;
  const credential = secret === null ? keyCredential(ring.key, challenge) : nodeCredential(secret);
  return ok({
    kind: 'remote',
    name: `the daemon of this site (on ${node}, port ${String(port)})`,
    node,
    address: address ?? (ring.daemonAt ?? site.address).text,
    port,
    fingerprint,
    token: credentialText(credential),
    isPcsd: false,
  });
}

/** Asks a member on the ring's port how it is reached over HTTPS. */
export async function askAccess(
  ring: OwnRing,
  member: RingMember,
  timeoutMs = REQUEST_MS,
): Promise<Result<SiteAccess, Problem>> {
  const question = { dial: commandDial(ring), from: member.id, timeoutMs };
  const answer = await requestMemberReport(member, question);
  if (!answer.ok) return answer;
  const { access } = answer.value;
  if (Check(SiteAccess, access)) return ok(access);
  const message = `${member.address.text} has no HTTPS, or runs a release before 0.2.0; run this command on the node that has that address`;
  return err(problem('api-off', message));
}
