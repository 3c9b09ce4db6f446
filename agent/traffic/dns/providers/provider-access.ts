import type { ExternalProviderRecord } from '../../../../protocol/schemas/traffic/dns.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import type { ProviderAccess } from './dns-provider.ts';

/** A secret is bound to its zone and server, so that no change of a record can send it elsewhere. */
export const purposeOf = (zone: string, provider: ExternalProviderRecord | ProviderAccess): string =>
  `dns-zone/${zone}/${provider.type === 'rfc2136' ? provider.server : provider.type}`;

/** Decrypts the secret of a zone's provider. @throws ShoalError not-ready without the mesh key */
export const accessOf = (cipher: SecretCipher, zone: string, provider: ExternalProviderRecord): ProviderAccess => ({
  ...provider,
  secret: cipher.decrypt(provider.encryptedSecret, purposeOf(zone, provider)),
});
