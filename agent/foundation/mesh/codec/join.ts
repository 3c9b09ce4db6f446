import Type from 'typebox';
import { shoal } from '../../../../protocol/generated/wire.js';
import type { MeshId } from '../../../../protocol/ids.ts';
import { id, Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { CatalogRecord } from '../core/records/record.ts';
import { type BodyCodec, sameShape } from './body.ts';
import { CatalogRecordSchema } from './gossip-schemas.ts';
import { bytes } from './shape.ts';

/** A non-member's request to join. The host id is not included: it comes from the authenticated connection. */
export interface JoinRequest {
  readonly tokenId: string;
  readonly secret: Uint8Array;
  readonly name: string;
  /** Multiaddrs without the peer id. */
  readonly addresses: readonly string[];
  readonly protocolVersion: number;
  readonly agentVersion: string;
  readonly features: readonly string[];
}

export interface JoinReply {
  readonly meshId: MeshId;
  /** As many catalog records as fit into `limits.joinBodyBytes`. Anti-entropy delivers the rest. */
  readonly records: readonly CatalogRecord[];
  /** The key that decrypts the secrets in the catalog. Empty if the responding member has none. */
  readonly meshKey: Uint8Array;
}

const addresses = Type.Array(Type.String({ minLength: 1, maxLength: 256 }), { maxItems: 16 });

export const joinRequestCodec: BodyCodec<JoinRequest> = sameShape(
  shoal.join.JoinRequest,
  Type.Object({
    tokenId: Type.String({ pattern: '^tk_[0-9A-HJKMNP-TV-Z]{26}$' }),
    secret: bytes(64),
    name: Name,
    addresses,
    protocolVersion: Type.Integer({ minimum: 1, maximum: 0xffff_ffff }),
    agentVersion: Type.String({ maxLength: 64 }),
    features: Type.Array(Type.String({ maxLength: 64 }), { maxItems: 1_024 }),
  }),
);

export const joinReplyCodec: BodyCodec<JoinReply> = sameShape(
  shoal.join.JoinReply,
  Type.Object({
    meshId: id<MeshId>('^[A-Za-z0-9_-]{1,64}$', 'mesh id'),
    records: Type.Array(CatalogRecordSchema, { maxItems: 65_536 }),
    meshKey: bytes(64),
  }),
);
