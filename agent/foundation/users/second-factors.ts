import { randomBytes } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { SecondFactorStatus } from '../../../protocol/schemas/foundation/credential.ts';
import { RECOVERY_CODE_COUNT, type TotpSecret } from '../../../protocol/schemas/foundation/second-factor.ts';
import { hashOf } from '../access/api-token.ts';
import { findUser } from '../access/core/users.ts';
import { secondFactorRecords } from '../access/records.ts';
import type { CommandRunner } from '../catalog/command-runner.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { SecretCipher } from '../catalog/secret-cipher.ts';
import type { Clock } from '../lib/clock.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import { factorStatus } from './core/second-factors.ts';

/** The length that RFC 4226 recommends in section 4. */
const SECRET_BYTES = 20;
/** 80 bits, so that a fast hash is enough. */
const RECOVERY_CODE_BYTES = 10;

export interface SecondFactorsDeps {
  readonly records: CatalogView;
  readonly runner: Pick<CommandRunner, 'submit'>;
  readonly cipher: Pick<SecretCipher, 'encrypt' | 'decrypt'>;
  readonly clock: Clock;
}

/** Generates TOTP secrets and checks codes, with the settings that every authenticator app supports: SHA-1, 6 digits, 30 s. */
export class SecondFactors {
  readonly #deps: SecondFactorsDeps;

  constructor(deps: SecondFactorsDeps) {
    this.#deps = deps;
  }

  /** Returns the fields by which a command names a user. @throws ShoalError not-found */
  ownerOf(user: string): { readonly user: string; readonly userId: string } {
    const userId = findUser(this.#deps.records, user)?.id;
    if (userId === undefined) throw new ShoalError('not-found', msg('users.not-found', { name: user }));
    return { user, userId };
  }

  status(user: string): SecondFactorStatus {
    return factorStatus(this.#deps.records, this.ownerOf(user).userId);
  }

  /** Generates a secret, and stores nothing. @throws ShoalError already-exists */
  async newSecret(user: string): Promise<TotpSecret> {
    if (this.status(user).isEnabled) throw new ShoalError('already-exists', msg('users.factor-exists'));
    const { Secret, TOTP } = await import('otpauth');
    const secret = new Secret({ size: SECRET_BYTES });
    return { secret: secret.base32, uri: new TOTP({ issuer: 'Shoal', label: user, secret }).toString() };
  }

  /** Checks the first code of a secret. Returns the command that stores it, and the recovery codes. @throws ShoalError code-required */
  async prepare(user: string, session: string, secret: string, code: string) {
    const step = await this.#stepOf(secret, code);
    if (step === undefined) throw wrongCode();
    const { userId } = this.ownerOf(user);
    const { recoveryCodes, recoveryHashes } = newRecoveryCodes(userId);
    const command: CommandOf<'second-factor.enable'> = {
      kind: 'second-factor.enable',
      id: randomBytes(16).toString('hex'),
      encryptedSecret: this.#deps.cipher.encrypt(secret, purposeOf(userId)),
      user,
      userId,
      session,
      step,
      recoveryHashes,
    };
    return { command, recoveryCodes };
  }

  /**
   * Uses up a code or a recovery code, and returns whose factor it belongs to. Right and wrong codes both go to the steward, so
   * a client learns nothing from a guess that was not counted.
   *
   * @throws ShoalError code-required, rate-limited, conflict
   */
  async spend(user: string, code: string) {
    const { records, cipher, runner } = this.#deps;
    const { userId } = this.ownerOf(user);
    const factor = records.get(secondFactorRecords.key(userId));
    if (factor === undefined) throw new ShoalError('conflict', msg('users.no-factor', { name: user }));
    const step = await this.#stepOf(cipher.decrypt(factor.encryptedSecret, purposeOf(userId)), code);
    const ids = { user, userId, factorId: factor.id };
    const { body } = await runner.submit(
      { kind: 'second-factor.use', ...ids, codeHash: hashOfCode(userId, code), ...(step !== undefined && { step }) },
      { actor: { id: user, role: 'member' }, signal: deadlineAfter(limits.apiCommandMs) },
    );
    if (!(body as { isCorrect: boolean }).isCorrect) throw wrongCode();
    return ids;
  }

  /** Returns the time step that a code belongs to, if it is the current one or next to it. */
  async #stepOf(secret: string, code: string): Promise<number | undefined> {
    const token = normalize(code);
    if (!/^\d{6}$/.test(token)) return undefined;
    const timestamp = this.#deps.clock.nowMs();
    const { TOTP } = await import('otpauth');
    const totp = new TOTP({ secret });
    const offset = totp.validate({ token, timestamp, window: 1 });
    return offset === null ? undefined : totp.counter({ timestamp }) + offset;
  }
}

/** Generates a user's recovery codes, and their hashes, which are all that the catalog stores. */
export function newRecoveryCodes(userId: string) {
  const newCode = () =>
    randomBytes(RECOVERY_CODE_BYTES)
      .toString('hex')
      .replace(/.{5}(?!$)/g, '$&-');
  const recoveryCodes = Array.from({ length: RECOVERY_CODE_COUNT }, newCode);
  return { recoveryCodes, recoveryHashes: recoveryCodes.map((code) => hashOfCode(userId, code)) };
}

const normalize = (code: string): string => code.normalize('NFKC').replace(/[\s-]/g, '').toLowerCase();
const hashOfCode = (userId: string, code: string): string => hashOf(`${userId} ${normalize(code)}`).toString('hex');
const purposeOf = (userId: string): string => `second factor ${userId}`;
const wrongCode = () => new ShoalError('code-required', msg('users.wrong-code'));
