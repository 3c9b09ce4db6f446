import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { AccessTokenRecord, User } from '../../../protocol/schemas/user.ts';
import { findUser, listUsers } from '../../access/core/users.ts';
import { accessTokenRecords } from '../../access/records.ts';
import { type CatalogView, type DecideContext, refuse, type Verdict, type Write } from '../../catalog/core/verdict.ts';
import { compareText } from '../../lib/core/order.ts';
import { invitationRecords, passwordRecords } from '../records.ts';
import { isNameTaken, newUser } from './users.ts';
import { accept, deleteWhere, issuedFields } from './writes.ts';

/** Stores a new session together with `writes`. Deletes expired tokens, and the user's oldest session if there are too many. */
export function startSession(
  user: User,
  secretHash: string,
  view: CatalogView,
  context: DecideContext,
  writes: readonly Write[] = [],
): Verdict {
  const session: AccessTokenRecord = {
    ...issuedFields(secretHash, limits.sessionMs, context),
    type: 'session',
    user: user.name,
    userId: user.id,
    createdBy: user.name,
  };
  const surplus = view
    .list(accessTokenRecords.prefix())
    .filter(({ value }) => value.type === 'session' && value.userId === user.id)
    .sort((a, b) => compareText(b.value.createdAt, a.value.createdAt))
    .slice(limits.sessionsPerUser - 1)
    .map(({ key }) => ({ key, value: undefined }));
  const all = [...expiredTokens(view, context), ...surplus, ...writes];
  const lastPerKey = new Map(all.map((write) => [write.key, write]));
  const body = { user: user.name, expiresAt: session.expiresAt };
  return accept(body, { key: accessTokenRecords.key(session.id), value: session }, ...lastPerKey.values());
}

/** Returns the writes that delete expired tokens. */
export const expiredTokens = (view: CatalogView, { nowMs }: DecideContext): readonly Write[] =>
  deleteWhere(view, accessTokenRecords.prefix(), ({ expiresAt }) => Date.parse(expiresAt) <= nowMs);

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
  return startSession(user, command.secretHash, view, context);
}

/** Signs in the user with this issuer and subject, or creates one. The name never selects an existing user. */
export function createOidcSession(
  command: CommandOf<'session.create-oidc'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { oidc, secretHash } = command;
  const known = listUsers(view).find((user) => user.oidc?.issuer === oidc.issuer && user.oidc.subject === oidc.subject);
  if (known !== undefined) return startSession(known, secretHash, view, context);
  const name = isNameTaken(view, command.user) ? `${command.user}-${secretHash.slice(0, 6)}` : command.user;
  const created = newUser({ name, role: 'member', oidc }, secretHash, view, context);
  return created.ok ? startSession(created.user, secretHash, view, context, created.writes) : created;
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
