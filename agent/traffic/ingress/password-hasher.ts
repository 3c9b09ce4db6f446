import { createHmac } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { RouteRequest } from '../../../protocol/schemas/traffic/route.ts';
import type { BasicAuthUser } from '../../../protocol/schemas/traffic/route-policy.ts';
import type { SecretCipher } from '../../foundation/catalog/secret-cipher.ts';

/** A proxy worker serves nothing else while it verifies a hash. This cost takes it about 15 ms. */
const BCRYPT_COST = 8;
const SALT_BYTES = 16;
/** bcrypt ignores the rest of a longer password. */
const PASSWORD_BYTES_MAX = 72;
/** Limits the CPU time of one request to about 2 s. */
const PASSWORDS_MAX = 64;

/**
 * Replaces the passwords in the policies of a stack's routes with bcrypt hashes. The salt depends only on the mesh, the stack and the
 * user, so deploying the same file again changes nothing.
 *
 * @throws ShoalError invalid-request if a password is too long or comes with a hash, or if there are too many
 */
export type PasswordHasher = <R extends Pick<RouteRequest, 'options'>>(
  stack: string,
  routes: readonly R[],
) => Promise<R[]>;

export function createPasswordHasher(cipher: Pick<SecretCipher, 'firstKey'>): PasswordHasher {
  async function hash(stack: string, { name, password = '', passwordHash }: BasicAuthUser): Promise<string> {
    if (passwordHash !== undefined)
      throw new ShoalError('invalid-request', msg('policies.password-and-hash', { name }));
    if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX || password.includes('\0'))
      throw new ShoalError('invalid-request', msg('policies.password-invalid', { name, max: PASSWORD_BYTES_MAX }));
    const bcrypt = await import('bcryptjs');
    const salt = createHmac('sha256', cipher.firstKey ?? '')
      .update(`basic auth ${stack} ${name}`)
      .digest();
    return bcrypt.hash(password, `$2b$0${BCRYPT_COST}$${bcrypt.encodeBase64(salt, SALT_BYTES)}`);
  }

  return async (stack, routes) => {
    const hashed = structuredClone([...routes]);
    const users = hashed
      .flatMap(({ options }) => options?.policies ?? [])
      .flatMap(({ basicAuth = [] }) => basicAuth)
      .filter(({ password }) => password !== undefined);
    if (users.length > PASSWORDS_MAX)
      throw new ShoalError('invalid-request', msg('policies.too-many-passwords', { max: PASSWORDS_MAX }));
    for (const user of new Set(users)) {
      user.passwordHash = await hash(stack, user);
      delete user.password;
    }
    return hashed;
  };
}
