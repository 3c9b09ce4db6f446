import { isUtf8 } from 'node:buffer';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { SecretVersionRecord } from '../../../protocol/schemas/workloads/secret.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { encryptedValueOf, versionsOf } from './core/secrets.ts';
import { appsBySecret, NAMES_LISTED_MAX } from './core/usage.ts';

/** Returns whether a value can be that of an environment variable. */
export const fitsVariable = (value: Uint8Array): boolean => isUtf8(value) && !value.includes(0);

/** Checks that the apps which read a secret from a variable can still start with its new value. @throws ShoalError conflict */
export function checkFitsVariables(
  view: CatalogView,
  command: CommandOf<'secret.set'>,
  decrypt: (value: Pick<SecretVersionRecord, 'stack' | 'name' | 'encrypted'>) => Uint8Array,
): void {
  const { stack, secret: name } = command;
  const apps = appsBySecret(view, stack, ({ env }) => env !== undefined).get(name);
  if (apps === undefined) return;
  const encrypted = encryptedValueOf(command, versionsOf(view, stack, name));
  if (encrypted === undefined || fitsVariable(decrypt({ stack, name, encrypted }))) return;
  const params = { secret: `${stack}/${name}`, count: apps.length, apps: apps.slice(0, NAMES_LISTED_MAX) };
  throw new ShoalError('conflict', msg('secrets.used-as-variable', params));
}
