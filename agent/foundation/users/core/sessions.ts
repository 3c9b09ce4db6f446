import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { signInPolicy } from '../../../../protocol/schemas/foundation/sign-in-settings.ts';
import type { AccessTokenRecord, User } from '../../../../protocol/schemas/foundation/user.ts';
import { isSetupRequired } from '../../access/core/suspension.ts';
import { isExpired } from '../../access/core/token-actor.ts';
import { outlastsExpiry } from '../../access/core/token-expiry.ts';
import { findUser, listUsers } from '../../access/core/users.ts';
import { accessTokenRecords, lastSignInRecords, secondFactorRecords, tokenUseRecords } from '../../access/records.ts';
import { ifReadable } from '../../catalog/core/reading.ts';
import { readSetting } from '../../catalog/core/resource-records.ts';
import { deleteWhere } from '../../catalog/core/values-under.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { compareText } from '../../lib/core/order.ts';
import { invitationRecords, passwordRecords, sessionOriginRecords } from '../records.ts';
import { isNameTaken, newUser } from './users.ts';
import { issuedFields } from './writes.ts';

/**
 * Stores a new session together with `writes`. Deletes expired tokens, and the user's oldest session if there are too many.
 * Every kind of sign-in ends here, so this is where the second factor is demanded.
 */
export function startSession(
  user: User,
  { secretHash, factorId }: Pick<AccessTokenRecord, 'secretHash' | 'factorId'>,
  view: CatalogView,
  context: DecideContext,
  writes: readonly Write[] = [],
): Verdict {
  const factor = view.get(secondFactorRecords.key(user.id));
  if (factor !== undefined && factor.id !== factorId) return refuse('code-required', msg('users.code-required'));
  const maxAgeMs = (user.oidc && readSetting(view, signInPolicy).ssoMaxAgeMs) ?? limits.sessionMs;
  const session: AccessTokenRecord = {
    ...issuedFields(secretHash, Math.min(maxAgeMs, limits.sessionMs), context),
    ...(factor && { factorId: factor.id }),
    type: 'session',
    user: user.name,
    userId: user.id,
    createdBy: user.name,
  };
  const surplus = view
    .listReadable(accessTokenRecords.prefix())
    .filter(({ value }) => value.type === 'session' && value.userId === user.id)
    .sort((a, b) => compareText(b.value.createdAt, a.value.createdAt))
    .slice(limits.sessionsPerUser - 1)
    .map(({ key }) => ({ key, value: undefined }));
  const all = [...expiredTokens(view, context), ...surplus, ...writes];
  if (user.oidc !== undefined)
    all.push({ key: lastSignInRecords.key(user.id), value: { signedInAt: session.createdAt } });
  const lastPerKey = new Map(all.map((write) => [write.key, write]));
  const body = {
    user: user.name,
    expiresAt: session.expiresAt,
    ...(isSetupRequired(view, user) && { isSetupRequired: true }),
  };
  return accept(body, { key: accessTokenRecords.key(session.id), value: session }, ...lastPerKey.values());
}

/** Returns the writes that store the address of a new session, and delete those of its user's ended sessions. */
export function originWrites(view: CatalogView, session: string, address: string): readonly Write[] {
  const userId = view.get(accessTokenRecords.key(session))?.userId;
  if (userId === undefined) return [];
  return [
    { key: sessionOriginRecords.key(userId, session), value: { session, address: address.replace(/^::ffff:/, '') } },
    ...deleteWhere(
      view,
      sessionOriginRecords.prefix(userId),
      (origin) => view.get(accessTokenRecords.key(origin.session)) === undefined,
    ),
  ];
}

/** Returns the writes that delete the expired tokens that are no problem, and the uses of tokens that are gone. */
export const expiredTokens = (view: CatalogView, { nowMs }: DecideContext): readonly Write[] => [
  ...deleteWhere(
    view,
    accessTokenRecords.prefix(),
    (token) => isExpired(token, nowMs) && !ifReadable(() => outlastsExpiry(view, token), true),
  ),
  ...deleteWhere(view, tokenUseRecords.prefix(), ({ id }) =>
    ifReadable(() => view.get(accessTokenRecords.key(id)) === undefined, false),
  ),
];

/** Signs in a user whose password matched `passwordHash`, unless the password has changed since. */
export function createSession(
  command: CommandOf<'session.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const user = findUser(view, command.user);
  if (user === undefined || view.get(passwordRecords.key(user.id))?.passwordHash !== command.passwordHash) {
    return refuse('unauthenticated', msg('users.wrong-password'));
  }
  return startSession(user, command, view, context);
}

/** Signs in the user with this issuer and subject, or creates one. The name never selects an existing user. */
export function createOidcSession(
  command: CommandOf<'session.create-oidc'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { oidc, secretHash } = command;
  const known = listUsers(view).find((user) => user.oidc?.issuer === oidc.issuer && user.oidc.subject === oidc.subject);
  if (known !== undefined) return startSession(known, command, view, context);
  const name = isNameTaken(view, command.user) ? `${command.user}-${secretHash.slice(0, 6)}` : command.user;
  const created = newUser({ name, role: 'member', oidc }, secretHash, view, context);
  return created.ok ? startSession(created.user, command, view, context, created.writes) : created;
}

/** Changes the password of a session's user, and ends that user's other sessions and password reset links. */
export function changePassword({ session, passwordHash }: CommandOf<'password.change'>, view: CatalogView): Verdict {
  const userId = view.get(accessTokenRecords.key(session))?.userId;
  if (userId === undefined) return refuse('forbidden', msg('users.session-required'));
  return accept(
    {},
    { key: passwordRecords.key(userId), value: { passwordHash } },
    ...deleteWhere(
      view,
      accessTokenRecords.prefix(),
      (token) => token.userId === userId && token.type === 'session' && token.id !== session,
    ),
    ...deleteWhere(view, invitationRecords.prefix(), (invitation) => invitation.userId === userId),
  );
}
