import Type from 'typebox';
import { Description, Labels, Name, Timestamp, TokenIdSchema } from './common.ts';
import { command, requestBody } from './request.ts';

/** What the mesh sets for each host that joins with a token. It overrides what the host reports. */
const hostSettings = {
  labels: Type.Optional(Labels),
  zone: Type.Optional(Type.String({ minLength: 1, maxLength: 128 })),
  cluster: Type.Optional(Name),
  worker: Type.Optional(
    Type.Literal(true, { description: 'The hosts become workers, which get neither the catalog nor the mesh key.' }),
  ),
  name: Type.Optional(
    Type.String({
      ...Name,
      description:
        'The name of the worker. If the token has several uses, each name gets a random suffix. Default: `worker` and a suffix.',
    }),
  ),
  team: Type.Optional(
    Type.String({ ...Name, description: 'The team that owns the workers. `cluster` must be its private cluster.' }),
  ),
};

/** A join token as stored in the catalog. Only the SHA-256 of its secret is stored. */
export const TokenRecord = Type.Object(
  {
    id: Type.String({ maxLength: 64 }),
    secretHash: Type.String({ maxLength: 64 }),
    description: Type.Optional(Description),
    ...hostSettings,
    createdAt: Timestamp,
    expiresAt: Timestamp,
    maxUses: Type.Integer({ minimum: 1, maximum: 1_000 }),
    /** The hosts that joined with this token. Joining again with the same identity does not count as another use. */
    usedBy: Type.Array(Type.String({ maxLength: 128 }), { maxItems: 1_000 }),
    revoked: Type.Boolean(),
  },
  { $id: 'TokenRecord' },
);
export type TokenRecord = Type.Static<typeof TokenRecord>;

const { secretHash: _hidden, ...tokenProperties } = TokenRecord.properties;
/** A join token as returned by the API, without the hash of its secret. */
export const Token = Type.Object(tokenProperties, { $id: 'Token' });
export type Token = Type.Static<typeof Token>;

export const CreatedToken = Type.Object(
  { ...tokenProperties, token: Type.String({ description: 'The complete token. It is returned only once.' }) },
  { $id: 'CreatedToken' },
);
export type CreatedToken = Type.Static<typeof CreatedToken>;

export const JoinCommand = Type.Object(
  {
    ...tokenProperties,
    command: Type.String({
      description: 'The line to run on the new host. It contains a secret and is returned only once.',
    }),
    platforms: Type.Array(Type.String(), { description: 'The platforms that it can install, such as `linux-x64`.' }),
  },
  { $id: 'JoinCommand' },
);
export type JoinCommand = Type.Static<typeof JoinCommand>;

export const TokenRequest = requestBody('TokenRequest', {
  description: Type.Optional(Description),
  ...hostSettings,
  expiresInMs: Type.Integer({ minimum: 1_000, maximum: 365 * 86_400_000 }),
  maxUses: Type.Integer({ minimum: 1, maximum: 1_000 }),
});

export const joinTokenCommands = [
  command('token.create', TokenRequest.properties),
  command('token.revoke', { tokenId: TokenIdSchema, team: hostSettings.team }),
] as const;
