import { createHmac } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { PluginRequest, StoredPlugin } from '../../../protocol/schemas/storage/volume-plugin.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { optionsPurposeOf } from './core/plugins.ts';

type Reader = { readonly cipher: SecretCipher; readonly records: CatalogView };

/** Encrypts the driver options of a volume. The same request always gives the same Docker name. @throws ShoalError too-large */
export function encryptPlugin(
  { cipher, records }: Reader,
  stack: string,
  name: string,
  { driver, options = {} }: PluginRequest,
): StoredPlugin {
  const json = canonicalJson(options);
  const max = limits.driverOptionsBytes;
  if (Buffer.byteLength(json) > max)
    throw new ShoalError('too-large', msg('volumes.plugin-options-too-large', { volume: `${stack}/${name}`, max }));
  const stackId = stackIdOf(records, stack);
  // The key keeps users from guessing a password by the name, and must survive a rotation.
  const hash = createHmac('sha256', cipher.firstKey ?? '')
    .update(`${optionsPurposeOf(stackId, name)} ${driver} ${json}`)
    .digest('hex');
  return {
    driver,
    dockerName: `${stackId}.${name.replace('@', '.')}.plugin-${hash.slice(0, 12)}`,
    ...(Object.keys(options).length > 0 && { encryptedOptions: cipher.encrypt(json, optionsPurposeOf(stackId, name)) }),
  };
}

/** @throws ShoalError not-ready if this host lacks the mesh key */
export const decryptOptions = (
  { cipher, records }: Reader,
  stack: string,
  name: string,
  { encryptedOptions }: StoredPlugin,
): Record<string, string> =>
  encryptedOptions === undefined
    ? {}
    : JSON.parse(cipher.decrypt(encryptedOptions, optionsPurposeOf(stackIdOf(records, stack), name)));
