import { ShoalError } from '../../../../protocol/errors.ts';
import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { AccessTokenRecord, User } from '../../../../protocol/schemas/foundation/user.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { lastSignInRecords, secondFactorRecords, signInPolicyRecord } from '../records.ts';

/** Checks whether the mesh requires a second factor that a user has not set up yet. */
export const isSetupRequired = (view: CatalogView, { id, oidc }: User): boolean =>
  oidc === undefined &&
  view.get(signInPolicyRecord.key())?.isSecondFactorRequired === true &&
  view.get(secondFactorRecords.key(id)) === undefined;

/** Checks whether a session lacks its user's second factor, as one does that was started on a host that was cut off. */
export function lacksSecondFactor(view: CatalogView, user: User, session: AccessTokenRecord): boolean {
  const factor = view.get(secondFactorRecords.key(user.id));
  return factor !== undefined && session.factorId !== factor.id && session.id !== factor.session;
}

/**
 * Returns an actor without permissions if the sign-in policy suspends the user. Such an actor still authenticates, so that
 * the API, the registry and SSH can tell the user what to do.
 *
 * @param session is absent for a personal token or an SSH key
 */
export function suspendedActor(
  view: CatalogView,
  user: User,
  nowMs: number,
  session?: AccessTokenRecord,
): Actor | undefined {
  const powerless = { id: user.name, role: 'member', teams: [] } as const;
  if (session !== undefined && isSetupRequired(view, user)) return { ...powerless, suspension: 'setup-required' };
  const maxAgeMs = user.oidc && view.get(signInPolicyRecord.key())?.ssoMaxAgeMs;
  if (maxAgeMs === undefined) return undefined;
  const signedInAt = session?.createdAt ?? view.get(lastSignInRecords.key(user.id))?.signedInAt ?? user.createdAt;
  return nowMs < Date.parse(signedInAt) + maxAgeMs ? undefined : { ...powerless, suspension: 'sso-expired' };
}

/** Returns why a suspended actor may not perform an action. A session without its required factor can set it up, or sign out. */
export function refuseSuspended({ suspension }: Actor, action: AccessAction) {
  if (suspension === 'sso-expired')
    return { ok: false, code: 'unauthenticated', reason: msg('users.sso-expired') } as const;
  if (suspension === undefined || action === 'second-factor.enable' || action === 'access-token.revoke')
    return undefined;
  return { ok: false, code: 'forbidden', reason: msg('users.setup-required') } as const;
}

/** @throws ShoalError unauthenticated or forbidden if the actor is suspended */
export function checkNotSuspended(actor: Actor): void {
  const refusal = refuseSuspended(actor, 'read');
  if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.reason);
}
