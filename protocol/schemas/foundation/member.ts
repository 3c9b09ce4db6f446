import Type from 'typebox';
import { limits } from '../../limits.ts';
import { HostIdSchema, Name, Timestamp } from './common.ts';
import { command, requestBody } from './request.ts';
import { WorkerRole } from './worker.ts';

/** Records that a host was admitted to the mesh. It is written once, when the host joins. */
export const MemberRecord = Type.Object(
  {
    hostId: Type.String({ maxLength: 128 }),
    name: Name,
    /** Multiaddrs without the peer id. The addresses in the host record are newer and take precedence. */
    addresses: Type.Array(Type.String({ maxLength: 256 }), { maxItems: limits.addresses }),
    joinedAt: Timestamp,
    /** The id of the join token, or `init` for the first member. */
    joinedWith: Type.String({ maxLength: 64 }),
    worker: Type.Optional(WorkerRole),
  },
  { $id: 'MemberRecord' },
);
export type MemberRecord = Type.Static<typeof MemberRecord>;

/** Records that a host was evicted. An eviction is permanent and overrides the member record. */
export const Eviction = Type.Object({
  hostId: Type.String({ maxLength: 128 }),
  reason: Type.String({ maxLength: 1_024 }),
  at: Timestamp,
  by: Type.String({ maxLength: 128 }),
});
export type Eviction = Type.Static<typeof Eviction>;

/** The state of the mesh as seen by the responding member. */
export const Mesh = Type.Object(
  {
    meshId: Type.String(),
    hostId: Type.String({ description: 'The responding member.' }),
    hostName: Type.String(),
    agentVersion: Type.String(),
    protocolVersion: Type.Integer(),
    alive: Type.Integer({ minimum: 0, description: 'Number of members that it considers alive.' }),
    members: Type.Integer({ minimum: 0, description: 'Number of admitted members.' }),
    isolated: Type.Boolean({ description: 'True if this member has lost contact with most other members.' }),
    catalogFullness: Type.Optional(
      Type.Number({ minimum: 0, description: 'How full the catalog is. At 1, new images and versions are refused.' }),
    ),
    pausedAt: Type.Optional(
      Type.String({
        ...Timestamp,
        description: 'Present while a mesh that was restored from an off-site backup changes no outside system.',
      }),
    ),
    evicted: Type.Boolean({
      description: 'True if this member was evicted. Its data is from the time of the eviction.',
    }),
  },
  { $id: 'Mesh' },
);
export type Mesh = Type.Static<typeof Mesh>;

export const EvictRequest = requestBody('EvictRequest', { reason: Type.Optional(Type.String({ maxLength: 1_024 })) });

export const memberCommands = [command('member.evict', { hostId: HostIdSchema, ...EvictRequest.properties })] as const;
