import type { DnsZoneRecord, DnsZoneValues } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { dnsZones } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import type { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { decryptSecrets } from '../../../foundation/resources/secrets.ts';
import type { ProviderAccess } from './dns-provider.ts';

/** Returns what the adapter of a zone's provider needs. */
export function accessOf(zone: DnsZoneValues): ProviderAccess {
  const { provider, server = '', keyName = '', algorithm = '', tsigSecret = '', apiToken = '' } = zone;
  return provider === 'rfc2136'
    ? { type: provider, server, keyName, algorithm, secret: tsigSecret }
    : { type: 'cloudflare', secret: apiToken };
}

/** Decrypts the secret of a zone's provider. @throws ShoalError not-ready without the mesh key */
export const storedAccessOf = (cipher: SecretCipher, zone: DnsZoneRecord): ProviderAccess =>
  accessOf({ ...zone, ...decryptSecrets(cipher, dnsZones, zone) });
