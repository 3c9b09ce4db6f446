import type { AccessToken, Invitation, User } from '../../protocol/schemas/user.ts';
import { newAccessToken } from '../access/api-token.ts';
import { findUser, listUsers } from '../access/core/users.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { sessionOf, tokensManagedBy } from './core/access-tokens.ts';
import { invitationsManagedBy } from './core/invitations.ts';
import { Oidc, type OidcDeps } from './oidc.ts';
import { SignIn, type SignInDeps } from './sign-in.ts';

/** What routes use of the users module. */
export interface UsersApi {
  readonly users: {
    readonly signIn: SignIn;
    readonly oidc: Oidc;
    list(): readonly User[];
    /** Returns the session that authenticated an actor, if it was one, and how its user signs in. */
    sessionOf(actor: Actor): { readonly id: string; readonly method: 'password' | 'oidc' } | undefined;
    tokensManagedBy(actor: Actor): readonly AccessToken[];
    invitationsManagedBy(actor: Actor): readonly Invitation[];
    newSecret(): ReturnType<typeof newAccessToken>;
  };
}

/** Creates the API on this member's copy of the catalog. */
export function createUsersApi(deps: OidcDeps & Omit<SignInDeps, 'oidc'>): UsersApi['users'] {
  const { records, clock } = deps;
  const oidc = new Oidc(deps);
  return {
    oidc,
    signIn: new SignIn({ ...deps, oidc }),
    list: () => listUsers(records),
    sessionOf(actor) {
      const session = sessionOf(records, actor);
      return session && { id: session.id, method: findUser(records, actor.id)?.oidc ? 'oidc' : 'password' };
    },
    tokensManagedBy: (actor) => tokensManagedBy(records, actor, clock.nowMs()),
    invitationsManagedBy: (actor) => invitationsManagedBy(records, actor, clock.nowMs()),
    newSecret: () => newAccessToken(clock.nowMs()),
  };
}
