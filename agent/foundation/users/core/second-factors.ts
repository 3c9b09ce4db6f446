import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { SecondFactorStatus } from '../../../../protocol/schemas/foundation/credential.ts';
import { signInPolicy } from '../../../../protocol/schemas/foundation/sign-in-settings.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { accessTokenRecords, secondFactorRecords } from '../../access/records.ts';
import { readSetting } from '../../catalog/core/resource-records.ts';
import { deleteWhere } from '../../catalog/core/values-under.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { backoffMs } from '../../lib/core/backoff.ts';
import { codeAttemptRecords, usedRecoveryCodeRecords } from '../records.ts';

const FAILURES_BEFORE_LOCK = 5;
const FIRST_LOCK_MS = 60_000;
const LOCK_MAX_MS = 86_400_000;
const noFailures = { failures: 0, lockedUntilMs: 0 };

/** The wait doubles with each wrong code (see RFC 4226, section 7.3). That allows 15 guesses on the first day, then one per day. */
const lockEndMs = (failures: number, nowMs: number): number =>
  failures < FAILURES_BEFORE_LOCK
    ? 0
    : nowMs + backoffMs(failures - FAILURES_BEFORE_LOCK + 1, FIRST_LOCK_MS, LOCK_MAX_MS);

const changed = () => refuse('conflict', msg('users.factor-changed'));

const endSessions = (view: CatalogView, userId: string, except?: string) =>
  deleteWhere(
    view,
    accessTokenRecords.prefix(),
    (token) => token.userId === userId && token.type === 'session' && token.id !== except,
  );

/** Returns the writes that delete a user's second factor. */
export const deleteFactor = (view: CatalogView, userId: string): readonly [Write, ...Write[]] => [
  { key: secondFactorRecords.key(userId), value: undefined },
  ...deleteWhere(view, codeAttemptRecords.prefix(userId), () => true),
  ...deleteWhere(view, usedRecoveryCodeRecords.prefix(userId), () => true),
];

/** Returns the state of a user's second factor. */
export function factorStatus(view: CatalogView, userId: string): SecondFactorStatus {
  const factor = view.get(secondFactorRecords.key(userId));
  const isUnused = (hash: string) => view.get(usedRecoveryCodeRecords.key(userId, hash)) === undefined;
  return {
    isEnabled: factor !== undefined,
    isRequired: readSetting(view, signInPolicy).isSecondFactorRequired,
    recoveryCodesLeft: factor?.recoveryHashes.filter(isUnused).length ?? 0,
  };
}

/** Stores a second factor, uses up the code that confirmed it, and ends the user's other sessions. */
export function enableFactor(
  command: CommandOf<'second-factor.enable'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { kind: _kind, user: _user, userId, step, ...factor } = command;
  const key = secondFactorRecords.key(userId);
  if (view.get(key) !== undefined) return refuse('already-exists', msg('users.factor-exists'));
  if (view.get(accessTokenRecords.key(factor.session))?.userId !== userId)
    return refuse('forbidden', msg('users.session-required'));
  return accept(
    {},
    { key, value: { ...factor, createdAt: timestamp(context) } },
    { key: codeAttemptRecords.key(userId, factor.id), value: { lastStep: step, ...noFailures } },
    ...endSessions(view, userId, factor.session),
  );
}

/** Uses up a code. A wrong code is accepted with `isCorrect: false`, because a refusal could not count it. */
export function spendCode(command: CommandOf<'second-factor.use'>, view: CatalogView, context: DecideContext): Verdict {
  const { userId, factorId, step, codeHash } = command;
  const factor = view.get(secondFactorRecords.key(userId));
  if (factor?.id !== factorId) return changed();
  const key = codeAttemptRecords.key(userId, factorId);
  const { lastStep, failures, lockedUntilMs } = view.get(key) ?? { lastStep: 0, ...noFailures };
  const used = refuse('code-required', msg('users.code-used'));

  // A recovery code is too long to guess. It ignores the lock, so that the thief of a password cannot keep its owner out.
  if (factor.recoveryHashes.includes(codeHash)) {
    const use = { key: usedRecoveryCodeRecords.key(userId, codeHash), value: { usedAt: timestamp(context) } };
    if (view.get(use.key) !== undefined) return used;
    return accept({ isCorrect: true }, { key, value: { lastStep, ...noFailures } }, use);
  }
  const waitMs = lockedUntilMs - context.nowMs;
  if (waitMs > 0)
    return refuse('rate-limited', msg('users.codes-locked', { time: formatDuration(Math.max(waitMs, 1_000)) }));
  if (step === undefined) {
    const value = { lastStep, failures: failures + 1, lockedUntilMs: lockEndMs(failures + 1, context.nowMs) };
    return accept({ isCorrect: false }, { key, value });
  }
  return step <= lastStep ? used : accept({ isCorrect: true }, { key, value: { lastStep: step, ...noFailures } });
}

/** Replaces all recovery codes of a user. */
export function renewCodes(
  { userId, factorId, recoveryHashes }: CommandOf<'second-factor.renew-codes'>,
  view: CatalogView,
): Verdict {
  const key = secondFactorRecords.key(userId);
  const factor = view.get(key);
  if (factor?.id !== factorId) return changed();
  return accept(
    {},
    { key, value: { ...factor, recoveryHashes } },
    ...deleteWhere(view, usedRecoveryCodeRecords.prefix(userId), () => true),
  );
}

/** Deletes the factor of which the user has just given a code. */
export const disableFactor = ({ userId, factorId }: CommandOf<'second-factor.disable'>, view: CatalogView): Verdict =>
  view.get(secondFactorRecords.key(userId))?.id === factorId ? accept({}, ...deleteFactor(view, userId)) : changed();

/** Deletes a lost factor. It also ends the user's sessions, because one may be on the lost device. */
export function resetFactor({ user: name, userId }: CommandOf<'second-factor.reset'>, view: CatalogView): Verdict {
  if (view.get(secondFactorRecords.key(userId)) === undefined)
    return refuse('conflict', msg('users.no-factor', { name }));
  return accept({}, ...deleteFactor(view, userId), ...endSessions(view, userId));
}
