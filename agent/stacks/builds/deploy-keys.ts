import { ShoalError } from '../../../protocol/errors.ts';
import { ulid } from '../../../protocol/ids.ts';
import type { GitAuth } from '../../../protocol/schemas/stacks/build-definition.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import type { BuildsDeps } from './deps.ts';

type KeyDeps = Pick<BuildsDeps, 'runner' | 'secretValues' | 'clock' | 'log'>;

export const needsDeployKey = (auth: GitAuth | undefined): boolean =>
  auth?.type === 'deploy-key' && auth.secret === undefined;

/** Stores a new key under a random name, so that it replaces no other secret. The forge shows `label`. */
export async function createDeployKey(
  { runner, secretValues, clock }: KeyDeps,
  { stack, prefix, label }: { readonly stack: string; readonly prefix: string; readonly label: string },
  { actor, signal }: CommandContext,
): Promise<GitAuth> {
  const { default: ssh2 } = await import('ssh2');
  const pair = ssh2.utils.generateKeyPairSync('ed25519', { comment: `shoal:${label}` });
  const id = ulid(0, () => clock.random());
  const secret = `${prefix}${id.slice(-6).toLowerCase()}`;
  const encrypted = secretValues.encrypt(stack, secret, Buffer.from(pair.private));
  await runner.run({ kind: 'secret.set', stack, secret, encrypted }, { actor, signal });
  return { type: 'deploy-key', secret, publicKey: pair.public };
}

export async function deleteUnusedKey(
  { runner, log }: KeyDeps,
  stack: string,
  key: GitAuth | undefined,
  { actor, signal }: CommandContext,
): Promise<void> {
  if (key?.secret === undefined) return;
  const command = { kind: 'secret.delete', stack, secret: key.secret } as const;
  try {
    runner.validate(command);
    await runner.submit(command, { actor, signal });
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    if (error.code !== 'conflict') log.warn({ error, ...command }, 'cannot delete an unused deploy key');
  }
}
