import type {
  BackupTargetRecord,
  Repository,
  RepositoryKeys,
} from '../../../../protocol/schemas/data/backup-target.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';

/** The keys are bound to the address, so that no change of a record can send them to another server. */
const purposeOf = (address: string): string => `backup-target/${address}`;

/** Returns the `encryptedKeys` of a target. */
export function encryptKeys(cipher: SecretCipher, repository: Repository): string {
  const { address, passphrase, accessKeyId, secretAccessKey, sshPrivateKey } = repository;
  return cipher.encrypt(
    JSON.stringify({ passphrase, accessKeyId, secretAccessKey, sshPrivateKey }),
    purposeOf(address),
  );
}

/** Returns a target with its decrypted keys. Never log or store it. @throws ShoalError not-ready without the mesh key */
export function repositoryOf(cipher: SecretCipher, target: BackupTargetRecord): Repository {
  const { address, region, caCertificate, hostKey, encryptedKeys } = target;
  const keys: RepositoryKeys = JSON.parse(cipher.decrypt(encryptedKeys, purposeOf(address)));
  return {
    address,
    ...(region && { region }),
    ...(caCertificate && { caCertificate }),
    ...(hostKey && { hostKey }),
    ...keys,
  };
}
