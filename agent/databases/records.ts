import { DatabaseRecord } from '../../protocol/schemas/database.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

export const databaseRecords = defineRecordKind({
  name: 'databases',
  schema: DatabaseRecord,
  path: (group: string, name: string) => `${group}/${name}`,
  idOf: ({ group, name }) => [group, name] as const,
  topics: ['apps'],
});

/** Databases share the steward of their group's secrets, so that a record and its password are written together. */
export { stewardKeyOf } from '../secrets/records.ts';
