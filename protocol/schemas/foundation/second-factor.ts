import Type from 'typebox';
import { UserName } from '../tenancy/team.ts';
import { EncryptedSecret, Timestamp } from './common.ts';
import { command, requestBody } from './request.ts';
import { HexId, OneTimeCode, Password, SecretHash } from './user.ts';

export const RECOVERY_CODE_COUNT = 10;

const recoveryHashes = Type.Array(SecretHash, { maxItems: RECOVERY_CODE_COUNT });
/** The number of 30-second periods since 1970 (RFC 6238, section 4.2). */
const Step = Type.Integer({ minimum: 0 });
const secret = Type.String({ pattern: '^[A-Z2-7]{32}$', description: 'The TOTP secret: 160 bits in base32.' });

/** `session` is the session that set up the factor. */
const factor = { id: HexId, session: HexId, encryptedSecret: EncryptedSecret, recoveryHashes };
export const SecondFactorRecord = Type.Object({ ...factor, createdAt: Timestamp });

/** The step of the last accepted code, and the wrong codes since then. */
export const CodeAttempts = Type.Object({
  lastStep: Step,
  failures: Type.Integer({ minimum: 0 }),
  lockedUntilMs: Type.Number(),
});
export const UsedRecoveryCode = Type.Object({ usedAt: Timestamp });
export const LastSignIn = Type.Object({ signedInAt: Timestamp });

export const TotpSecret = Type.Object(
  { secret, uri: Type.String({ description: 'The `otpauth://` URI for a QR code.' }) },
  { $id: 'TotpSecret' },
);
export type TotpSecret = Type.Static<typeof TotpSecret>;

export const SecondFactorRequest = requestBody('SecondFactorRequest', {
  password: Password,
  secret,
  code: Type.String({ ...OneTimeCode, description: 'The current code of the new secret.' }),
});
export const CodeRequest = requestBody('CodeRequest', { code: OneTimeCode });
export const RecoveryCodes = Type.Object(
  { recoveryCodes: Type.Array(Type.String(), { description: 'Each works once. Returned only in this response.' }) },
  { $id: 'RecoveryCodes' },
);

const owner = { user: UserName, userId: HexId };
const ofFactor = { ...owner, factorId: HexId };

export const secondFactorCommands = [
  command('second-factor.enable', { ...owner, ...factor, step: Step }),
  // `step` is present if the code matched one. `codeHash` is compared with the recovery codes.
  command('second-factor.use', { ...ofFactor, step: Type.Optional(Step), codeHash: SecretHash }),
  command('second-factor.renew-codes', { ...ofFactor, recoveryHashes }),
  command('second-factor.disable', ofFactor),
  command('second-factor.reset', owner),
] as const;
