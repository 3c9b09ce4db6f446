import { CredentialRecord } from '../../protocol/schemas/credential.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** API tokens. Only the hash of a token is stored. */
export const credentialRecords = defineRecordKind({
  name: 'credentials',
  schema: CredentialRecord,
  path: (id: string) => id,
  idOf: (credential) => [credential.id] as const,
  topics: ['members'],
});
