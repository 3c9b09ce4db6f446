import { SecretRecord, SecretVersionRecord } from '../../../protocol/schemas/workloads/secret.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** The secrets of each group, including those that were deleted recently. */
export const secretRecords = defineRecordKind({
  name: 'secrets',
  schema: SecretRecord,
  path: (group: string, name: string) => `${group}/${name}`,
  idOf: (secret) => [secret.group, secret.name] as const,
  topics: ['apps'],
});

/** The encrypted values of secrets. Keys sort from the oldest version to the current one. */
export const secretVersionRecords = defineRecordKind({
  name: 'secretversions',
  schema: SecretVersionRecord,
  path: (group: string, name: string, id: string) => `${group}/${name}/${id}`,
  idOf: (version) => [version.group, version.name, version.id] as const,
  topics: ['apps'],
  retention: { isBulk: true },
});

/** The secrets of a group share one steward, so that a host needs a single call to check all secrets of a container. */
export const stewardKeyOf = (group: string): string => secretRecords.prefix(group);

/** Binds a ciphertext to its secret, so that it cannot be copied to another name or group. */
export const secretPurposeOf = (group: string, name: string): string => `secret ${group}/${name}`;
