import type { BackupTargetRecord, Repository } from '../../../../../protocol/schemas/data/backup-target.ts';
import { backupTargets } from '../../../../../protocol/schemas/data/backup-target.ts';
import type { SecretCipher } from '../../../../foundation/catalog/secret-cipher.ts';
import { decryptSecrets } from '../../../../foundation/resources/secrets.ts';

/** Returns a target with its decrypted keys. Never log or store it. @throws ShoalError not-ready without the mesh key */
export function repositoryOf(cipher: Pick<SecretCipher, 'decrypt'>, target: BackupTargetRecord): Repository {
  const { address, accessKeyId, region, caCertificate, hostKey } = target;
  return {
    address,
    ...(accessKeyId && { accessKeyId }),
    ...(region && { region }),
    ...(caCertificate && { caCertificate }),
    ...(hostKey && { hostKey }),
    ...decryptSecrets(cipher, backupTargets, target),
  };
}
