import { MeshKeyRecord } from '../../../protocol/schemas/foundation/mesh-key.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** The keys that rotations created. The mesh's first key has no record. */
export const meshKeyRecords = defineRecordKind({
  name: 'meshkeys',
  schema: MeshKeyRecord,
  path: (id: string) => id,
  idOf: (key) => [key.id] as const,
  topics: ['members'],
});
