/** Schemas of what a host that joins the ring with an invitation exchanges with members. */
import * as Type from 'typebox';
import type { Static } from 'typebox';

const closed = { additionalProperties: false };
const port = Type.Integer({ minimum: 1, maximum: 65_535 });

export const PortsRequest = Type.Object(
  {
    ringPort: port,
    apiPort: port,
    isAddressUp: Type.Boolean({
      description: "false: test the caller's address; a cluster adds the member's address later",
    }),
  },
  { ...closed, title: 'PortsRequest' },
);

export const PortsDocument = Type.Object(
  {
    closed: Type.Array(Type.Object({ port, message: Type.String() }), {
      description: 'TCP ports that cannot be reached',
    }),
  },
  { title: 'Ports' },
);

const trustFields = {
  token: Type.String({ maxLength: 256, description: 'token of the new member' }),
  port,
  isNode: Type.Boolean({
    description: 'one of several nodes of a site: the tokens of the others stay valid',
  }),
};
const memberAddress = Type.String({ maxLength: 64 });

export const TrustRequest = Type.Object(
  {
    ...trustFields,
    at: Type.Optional({
      ...memberAddress,
      description: 'another member that is to trust the new one; default: the member that answers',
    }),
    isForVoter: Type.Optional(
      Type.Boolean({ description: 'true: the token has only the rights read and operate' }),
    ),
  },
  { ...closed, title: 'TrustRequest' },
);

export const MemberTrust = Type.Object(
  {
    ...trustFields,
    member: memberAddress,
    isInvited: Type.Optional(
      Type.Boolean({
        description: 'true: it has a new invitation, so a deleted token is replaced',
      }),
    ),
    isVoteOnly: Type.Optional(
      Type.Boolean({ description: 'true: it gets only the rights read and operate' }),
    ),
  },
  { ...closed, title: 'MemberTrust' },
);
export type MemberTrust = Static<typeof MemberTrust>;

export const TrustDocument = Type.Object(
  {
    token: Type.String({ description: 'token for the new member' }),
    port: Type.Optional({ ...port, description: 'only with `at`: HTTPS port of that member' }),
  },
  { title: 'Trust' },
);
export type TrustDocument = Static<typeof TrustDocument>;

export const JoinDocument = Type.Object({ member: Type.String() }, { title: 'Join' });

export const MemberRestriction = Type.Object(
  { member: memberAddress },
  { ...closed, title: 'MemberRestriction' },
);
