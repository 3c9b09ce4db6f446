import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BuildRecord } from '../../../protocol/schemas/stacks/build.ts';
import type { BuildSecret } from '../../../protocol/schemas/stacks/build-context.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import { currentSource, savedSettings } from '../deploys/source/stored-source.ts';
import { stackSecretsOf } from './core/rights.ts';
import type { BuildsDeps } from './deps.ts';
import { readSecrets } from './git-remote.ts';

/** Every kept build has a copy of its values in the catalog. */
const VALUE_BYTES_MAX = 16 * 1_024;

type Deps = Pick<BuildsDeps, 'cipher' | 'records'>;

const purposeOf = ({ records }: Deps, stack: string) => `build secret ${stackIdOf(records, stack)}`;

/**
 * Returns the sources to store with a build. The stack's own secrets cannot hold these values, because a build comes before its
 * deploy, and must not change what the running apps get. @throws ShoalError invalid-request, too-large
 */
export function secretSourcesOf(
  deps: Deps,
  stack: string,
  secrets: readonly BuildSecret[] = [],
): Pick<BuildRecord, 'secretSources'> {
  let totalBytes = 0;
  const secretSources = secrets.map(({ id, secret, ...given }) => {
    if (given.valueBase64 === undefined && secret !== undefined) return { id, secret };
    const valueBase64 = given.valueBase64 ?? storedValueOf(deps, stack, { id, ...given });
    totalBytes += Buffer.byteLength(valueBase64, 'base64');
    return { id, encrypted: deps.cipher.encrypt(valueBase64, purposeOf(deps, stack)) };
  });
  if (totalBytes > VALUE_BYTES_MAX)
    throw new ShoalError('too-large', msg('builds.secrets-too-large', { max: formatBytes(VALUE_BYTES_MAX) }));
  return secretSources.length > 0 ? { secretSources } : {};
}

/** A client cannot read a stored secret, so it names the variable or the file. */
function storedValueOf(deps: Deps, stack: string, { id, variable = id, file }: BuildSecret): string {
  const { variables, files } = currentSource(deps, stack);
  const saved = Object.entries(savedSettings(deps, stack).settings.set ?? {}).map(([name, value]) => ({ name, value }));
  const text = [...saved, ...variables].find(({ name }) => name === variable)?.value;
  const found =
    file === undefined
      ? text && Buffer.from(text).toString('base64')
      : files.find(({ path }) => path === file)?.contentBase64;
  if (found !== undefined) return found;
  throw new ShoalError('invalid-request', msg('builds.variable-missing', { id, name: file ?? variable, stack }));
}

/**
 * Decrypts the secrets of a build, by ID. `secretIds` are the versions that count as its inputs. As in Docker, the value of a
 * Compose secret is no input, so a new token rebuilds nothing. @throws ShoalError if a secret is missing
 */
export async function readBuildSecrets(deps: BuildsDeps, build: BuildRecord, signal: AbortSignal) {
  const { stack, recipe, secretSources = [] } = build;
  const ofStack = await readSecrets(deps, stack, stackSecretsOf(build), signal);
  const secrets = new Map<string, Uint8Array>();
  for (const id of recipe.secrets ?? []) {
    const { secret = id, encrypted } = secretSources.find((each) => each.id === id) ?? {};
    const given = encrypted && Buffer.from(deps.cipher.decrypt(encrypted, purposeOf(deps, stack)), 'base64');
    secrets.set(id, given || (ofStack.get(secret)?.value ?? new Uint8Array()));
  }
  const named = [...secrets.keys()].filter((id) => secretSources.every((each) => each.id !== id));
  return { secrets, secretIds: named.map((name) => ofStack.get(name)?.id) };
}
