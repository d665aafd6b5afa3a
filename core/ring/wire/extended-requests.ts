/**
 * geobooth's own requests about a ticket. They travel as booth's attribute requests with a reserved name
 * (docs/protocol.md#requests-sent-as-attributes), and only this module knows that form.
 */
import type { MemberId } from '../../base/address.ts';
import { isFloorValue } from './floor.ts';
import { isReplicaState, type ReplicaState } from './replica-states.ts';

/** Sites are given by their address. */
export type WantedCopy =
  | { readonly kind: 'behind' | 'current'; readonly site: string }
  | { readonly kind: 'generation'; readonly value: number }
  | FloorChange;

/** `floor` succeeds when a quorum has stored it. `next-floor` succeeds at once, and is sent to the members without waiting for them. */
export interface FloorChange {
  readonly kind: 'floor' | 'next-floor';
  readonly value: string;
}

export type RequestContent =
  /** For a move: the holder stops the ticket's resources, or lets them run again. */
  | { readonly command: 'move-standby'; readonly isOn: boolean }
  /** Names the user behind the sender's next grant or revoke, because those requests have no field for a name. */
  | { readonly command: 'name-user'; readonly user: string }
  /** Tells both sites of a move its target and its user. The holder then passes the ticket on by itself (R25). */
  | { readonly command: 'expect-move'; readonly successor: string; readonly user: string }
  | { readonly command: 'unfreeze' }
  /** That member follows a change of the members, or is permanently gone (R18). */
  | { readonly command: 'confirm-member'; readonly address: string; readonly reason: string }
  | { readonly command: 'read-copies' }
  /** `token`: the fencing token of the sender; null: any. */
  | { readonly command: 'change-copy'; readonly wanted: WantedCopy; readonly token: number | null }
  | {
      readonly command: 'report-replica';
      readonly site: string;
      readonly state: ReplicaState;
      readonly lagBytes: number | null;
    };

export type ExtendedRequest = RequestContent & { readonly from: MemberId; readonly ticket: string };

export interface AttributeFields {
  readonly command: 'attr-set' | 'attr-get' | 'attr-delete' | 'attr-list';
  /** At most 63 bytes; empty for `attr-list`. */
  readonly attribute: string;
  /** At most 127 bytes. */
  readonly value: string;
}

/** No geo attribute may have a colon in its name, so a release before 0.1.0-third refuses those that have one. */
const NAMES = {
  'move-standby': 'standby',
  'name-user': 'geobooth-asked-for',
  unfreeze: 'geobooth-unfreeze',
  'confirm-member': 'geobooth-confirm-member',
  'expect-move': 'geobooth:move',
  'read-copies': 'geobooth:copies',
  'change-copy': 'geobooth:copy',
  'report-replica': 'geobooth:replica',
} as const;

export const reservedNames: readonly string[] = Object.values(NAMES);

export const isExtended = (request: { readonly command: string }): request is ExtendedRequest =>
  Object.hasOwn(NAMES, request.command);

/** The values of `standby` that begin and end the standby of a move. */
export const moveStandby = { begin: 'move', end: 'none' } as const;

const isUserName = (text: string): boolean => /^(?:drill of )?[A-Za-z0-9_.@-]{1,64}$/.test(text);

export const asAttribute = (content: RequestContent): AttributeFields => ({
  command: content.command === 'read-copies' ? 'attr-get' : 'attr-set',
  attribute: NAMES[content.command],
  value: wordsOf(content)
    .filter((word) => word !== null)
    .join(' '),
});

function wordsOf(content: RequestContent): readonly (string | number | null)[] {
  switch (content.command) {
    case 'move-standby':
      return [content.isOn ? moveStandby.begin : moveStandby.end];
    case 'name-user':
      return [content.user];
    case 'expect-move':
      return [content.successor, content.user];
    case 'unfreeze':
      return ['yes'];
    case 'confirm-member':
      return [content.address, content.reason];
    case 'read-copies':
      return [];
    case 'change-copy': {
      const { wanted, token } = content;
      return [wanted.kind, 'site' in wanted ? wanted.site : wanted.value, token];
    }
    case 'report-replica':
      return [content.site, content.state, content.lagBytes];
  }
}

/** null: it is an ordinary attribute request, or its value is malformed. A member stores no attribute with a reserved name. */
export function fromAttribute({
  command,
  attribute,
  value,
}: AttributeFields): RequestContent | null {
  if (command === 'attr-get' && attribute === NAMES['read-copies'])
    return { command: 'read-copies' };
  if (command !== 'attr-set') return null;
  switch (attribute) {
    case NAMES['move-standby']: {
      const isOn = value === moveStandby.begin;
      return isOn || value === moveStandby.end ? { command: 'move-standby', isOn } : null;
    }
    case NAMES['name-user']:
      return isUserName(value) ? { command: 'name-user', user: value } : null;
    case NAMES['expect-move']: {
      const [, successor = '', user = ''] = /^(\S+) (.*)$/.exec(value) ?? [];
      return isUserName(user) ? { command: 'expect-move', successor, user } : null;
    }
    case NAMES.unfreeze:
      return { command: 'unfreeze' };
    case NAMES['confirm-member']: {
      const [address = '', ...reason] = value.split(' ');
      return { command: 'confirm-member', address, reason: reason.join(' ') };
    }
    case NAMES['change-copy']:
      return readCopyChange(value);
    case NAMES['report-replica']:
      return readReplica(value);
    default:
      return null;
  }
}

const UINT32_MAX = 0xffff_ffff;

function readCopyChange(value: string): RequestContent | null {
  const [, kind, subject = '', token] = /^([\w-]+) (\S+)(?: (\d{1,10}))?$/.exec(value) ?? [];
  const common = {
    command: 'change-copy',
    token: token === undefined ? null : Number(token),
  } as const;
  if ((kind === 'floor' || kind === 'next-floor') && isFloorValue(subject))
    return { ...common, wanted: { kind, value: subject } };
  if (kind === 'generation' && /^\d{1,10}$/.test(subject) && Number(subject) <= UINT32_MAX)
    return { ...common, wanted: { kind, value: Number(subject) } };
  return kind === 'behind' || kind === 'current'
    ? { ...common, wanted: { kind, site: subject } }
    : null;
}

function readReplica(value: string): RequestContent | null {
  const [, site = '', state = '', lag] = /^(\S+) (\S+)(?: (\d{1,15}))?$/.exec(value) ?? [];
  const lagBytes = lag === undefined ? null : Number(lag);
  return isReplicaState(state) ? { command: 'report-replica', site, state, lagBytes } : null;
}
