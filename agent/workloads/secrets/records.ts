import { SecretRecord, SecretVersionRecord } from '../../../protocol/schemas/workloads/secret.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';
import type { StackId } from '../../foundation/catalog/core/stack-id.ts';

/** The secrets of each stack, including those that were deleted recently. */
export const secretRecords = defineRecordKind({
  name: 'secrets',
  schema: SecretRecord,
  isPerStack: true,
  path: (stack: string, name: string) => `${stack}/${name}`,
  idOf: (secret) => [secret.stack, secret.name] as const,
  topics: ['apps'],
});

/** The encrypted values of secrets. Keys sort from the oldest version to the current one. */
export const secretVersionRecords = defineRecordKind({
  name: 'secretversions',
  schema: SecretVersionRecord,
  isPerStack: true,
  path: (stack: string, name: string, id: string) => `${stack}/${name}/${id}`,
  idOf: (version) => [version.stack, version.name, version.id] as const,
  topics: ['apps'],
  retention: { isBulk: true },
});

/** The secrets of a stack share one steward, so that a host needs a single call to check all secrets of a container. */
export const stewardKeyOf = (stack: string): string => secretRecords.prefix(stack);

/** Binds a ciphertext to its secret, so that it cannot be copied to another name or stack. */
export const secretPurposeOf = (stackId: StackId, name: string): string => `secret ${stackId}/${name}`;
