/** Decides whether a state breaks the guarantee, and which exception covers an overlap. */
import type { ExceptionName } from '../exceptions.ts';
import { MEMBERS, NAMES, type Name, SITES, type Site, otherSite } from './bounds.ts';
import { isGranted } from './cluster.ts';
import type { Host, HostEvent } from './host.ts';
import type { KeyedHost, Transition } from './transitions.ts';

/** What the oracle remembers of a schedule. */
export interface Ledger {
  /** The site that got the last grant, and its fencing token. */
  readonly holder: Site | null;
  readonly token: number;
  readonly isTokenStale: boolean;
  /** The site that lacks an acknowledged write, and the members that have lost their journals since. */
  readonly lacking: { readonly site: Site; readonly forgetful: readonly Name[] } | null;
  /** That site has got a grant that no exception covers. */
  readonly isWriteLost: boolean;
  /** `confirmed`: an operator has revoked the ticket. `undone`: a site has got a grant since. */
  readonly revoke: 'none' | 'confirmed' | 'undone';
  /** Why the service at each site may overlap with that of the other one. */
  readonly excuses: Readonly<Record<Site, readonly ExceptionName[]>>;
}

export const emptyLedger: Ledger = {
  holder: null,
  token: 0,
  isTokenStale: false,
  lacking: null,
  isWriteLost: false,
  revoke: 'none',
  excuses: { A: [], B: [] },
};

export const withExcuse = (ledger: Ledger, site: Site, name: ExceptionName): Ledger =>
  ledger.excuses[site].includes(name)
    ? ledger
    : { ...ledger, excuses: { ...ledger.excuses, [site]: [...ledger.excuses[site], name] } };

/** Updates the ledger after a transition at a site. `other` is the other site. */
export function recorded(
  before: Ledger,
  site: Site,
  { event, transition, other }: { event: HostEvent; transition: Transition; other: Host },
): Ledger {
  const ledger = withRevoke(
    withWrites(withoutEndedExcuses(before, site, event, transition), site, transition),
    transition,
  );
  const { grant } = transition;
  // A machine that was suspended may write its old grant again.
  if (grant === null || ledger.excuses[site].includes('suspended-machine')) return ledger;
  const { token, isForced } = grant;
  const isSame = ledger.holder === site && token === ledger.token;
  const next = isSame
    ? ledger
    : { ...ledger, holder: site, token, isTokenStale: token <= ledger.token };
  const isSkipped = isForced && isActive(other) && !hasGrant(other);
  return isSkipped ? withExcuse(next, otherSite(site), 'forced-grant') : next;
}

function withRevoke(ledger: Ledger, { isRevoked, grant }: Transition): Ledger {
  if (isRevoked) return { ...ledger, revoke: 'confirmed' };
  return grant !== null && ledger.revoke === 'confirmed' ? { ...ledger, revoke: 'undone' } : ledger;
}

function withWrites(ledger: Ledger, site: Site, { isAlone, grant }: Transition): Ledger {
  if (isAlone) return { ...ledger, lacking: { site: otherSite(site), forgetful: [] } };
  if (grant === null || ledger.lacking?.site !== site) return ledger;
  return {
    ...ledger,
    lacking: null,
    isWriteLost: !grant.isForced && ledger.lacking.forgetful.length < 2,
  };
}

/** A mark is lost if two members, which are a quorum, lose their journals. */
export const withLostJournal = (ledger: Ledger, name: Name): Ledger =>
  ledger.lacking === null || ledger.lacking.forgetful.includes(name)
    ? ledger
    : { ...ledger, lacking: { ...ledger.lacking, forgetful: [...ledger.lacking.forgetful, name] } };

function withoutEndedExcuses(
  ledger: Ledger,
  site: Site,
  event: HostEvent,
  { next: { host }, isRenewed }: Transition,
): Ledger {
  const excuses = ledger.excuses[site];
  if (excuses.length === 0) return ledger;
  const isHeld = hasGrant(host);
  const lasts = (name: ExceptionName): boolean => {
    if (name === 'failed-stop') return host.cluster?.service === 'failed';
    if (name === 'unacknowledged-change') return isActive(host) && !isRenewed;
    if (name === 'forced-grant') return isActive(host) && !isHeld;
    return isHeld ? !isRenewed && !namesLaterHolder(event, host) : isActive(host);
  };
  if (excuses.every(lasts)) return ledger;
  return { ...ledger, excuses: { ...ledger.excuses, [site]: excuses.filter(lasts) } };
}

/** The message shows that another site has led since the grant here began. */
function namesLaterHolder(event: HostEvent, { name, cluster }: Host): boolean {
  const statements = event.kind === 'receive' ? (event.datagram.handover?.statements ?? []) : [];
  return statements.some(
    ({ site, term }) => site !== MEMBERS[name].id && term > (cluster?.stored.term ?? 0),
  );
}

const hasGrant = ({ cluster, now }: Host): boolean => cluster !== null && isGranted(cluster, now);

export const isActive = ({ cluster }: Host): boolean =>
  cluster !== null && cluster.service !== 'stopped';

export type Verdict =
  | { readonly kind: 'violation'; readonly text: string }
  | { readonly kind: 'excused'; readonly exception: ExceptionName };

interface Scene {
  readonly hosts: Readonly<Record<Name, KeyedHost>>;
  readonly ledger: Ledger;
  readonly suspended: Site | null;
}

/** null: all is well. */
export function judge({ hosts, ledger, suspended }: Scene): Verdict | null {
  const { A, B, X } = hosts;
  if ((A.host.ticket.frozen ?? B.host.ticket.frozen ?? X.host.ticket.frozen) !== null) {
    const reasons = NAMES.flatMap((name) => hosts[name].host.ticket.frozen?.why ?? []);
    return { kind: 'violation', text: `an assertion froze the ticket: ${reasons.join(', ')}` };
  }
  if (ledger.isTokenStale) return { kind: 'violation', text: 'the token has not grown' };
  if (ledger.isWriteLost)
    return { kind: 'violation', text: 'the holder lacks an acknowledged write' };
  if (suspended !== null || !isActive(A.host) || !isActive(B.host)) return null;
  const [exception] = SITES.flatMap((site) => ledger.excuses[site]);
  return exception === undefined
    ? { kind: 'violation', text: 'the service runs at both sites' }
    : { kind: 'excused', exception };
}

export const isDown = ({ hosts }: Scene): boolean =>
  SITES.every((site) => hosts[site].host.cluster?.service !== 'running');

const WITHOUT_OPERATOR = ['move', 'pass-on', 'abandon', 'cut', 'drop', 'restart', 'reboot'];

/** R25: these faults alone neither keep the service down nor undo a revoke. null: all is well. */
export function judgeIntent(
  scene: Scene,
  kinds: readonly string[],
  isAtHorizon: boolean,
): string | null {
  if (!isAtHorizon && scene.ledger.revoke !== 'undone') return null;
  const hasOnly = (...more: string[]): boolean =>
    kinds.every((kind) => WITHOUT_OPERATOR.includes(kind) || more.includes(kind));
  if (scene.ledger.revoke === 'undone' && hasOnly('revoke', 'lost-journal', 'members'))
    return 'the ticket is granted after a revoke';
  return isAtHorizon && isDown(scene) && hasOnly('older')
    ? 'the service stays down although nobody has revoked the ticket'
    : null;
}
