import type { ResourceId, ResourceKind, TypeOf } from '../../../protocol/resources/resource.ts';
import { resourceRecords } from '../catalog/core/resource-records.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';

const purposeOf = (kind: ResourceKind, id: ResourceId, field: string): string =>
  `${field} of ${resourceRecords(kind).key(id)}`;

/** Encrypts one secret of an item. It cannot be moved to another field or item. @throws ShoalError not-ready */
export const encryptSecret = (
  cipher: Pick<SecretCipher, 'encrypt'>,
  kind: ResourceKind,
  id: ResourceId,
  field: string,
  value: unknown,
): string => cipher.encrypt(JSON.stringify(value), purposeOf(kind, id, field));

/** Returns the secrets of an item in clear text. @throws ShoalError not-ready */
export function decryptSecrets<K extends ResourceKind>(
  cipher: Pick<SecretCipher, 'decrypt'>,
  kind: K,
  record: ResourceId & Pick<TypeOf<ResourceKind, 'record'>, 'encrypted'>,
): TypeOf<K, 'secrets'> {
  const decrypted = Object.entries(record.encrypted ?? {}).map(([field, encrypted]) => [
    field,
    JSON.parse(cipher.decrypt(encrypted, purposeOf(kind, record, field))),
  ]);
  return Object.fromEntries(decrypted);
}
