import Type from 'typebox';
import { Timestamp } from './common.ts';
import { command } from './request.ts';

export const meshKeyLimits = { keys: 1_024, excluded: 8_192 } as const;

export const MeshKeyId = Type.String({ pattern: '^[0-9a-f]{16}$' });

/** Announces a mesh key. The key itself is never in the catalog. */
export const MeshKeyRecord = Type.Object({
  id: MeshKeyId,
  generation: Type.Integer({ minimum: 1 }),
  createdAt: Timestamp,
  /** The ends of the ids of the evicted hosts, which must never receive this key. */
  excluded: Type.Array(Type.String({ maxLength: 16 }), { maxItems: meshKeyLimits.excluded }),
});
export type MeshKeyRecord = Type.Static<typeof MeshKeyRecord>;

export const MeshKeyStatus = Type.Object(
  {
    id: Type.String({ description: 'The public id of the current key.' }),
    rotatedAt: Type.Optional(Timestamp),
    isRotationSuggested: Type.Boolean({ description: 'True if a host that was evicted or removed may know the key.' }),
    pendingRecords: Type.Integer({ description: 'How many records still use an older key.' }),
    pendingHosts: Type.Array(Type.String(), { description: 'The hosts that lack the key or did not respond.' }),
  },
  { $id: 'MeshKeyStatus' },
);
export type MeshKeyStatus = Type.Static<typeof MeshKeyStatus>;

/** `excluded` has the evictions that the member which took the request knows, because its steward may not know them yet. */
export const KeyRotationInput = Type.Object({ excluded: Type.Optional(MeshKeyRecord.properties.excluded) });

export const meshKeyCommands = [command('key.rotate', KeyRotationInput.properties)] as const;
