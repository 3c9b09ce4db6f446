import type { Message } from '../../../protocol/messages/message.ts';
import type {
  CreatedInvitation,
  Invitation,
  ListedAccessToken,
  User,
} from '../../../protocol/schemas/foundation/user.ts';
import { newAccessToken } from '../access/api-token.ts';
import { findUser, listUsers } from '../access/core/users.ts';
import type { Actor } from '../catalog/core/permission.ts';
import { sessionOf, tokensVisibleTo } from './core/access-tokens.ts';
import { invitationsManagedBy } from './core/invitations.ts';
import { Oidc, type OidcDeps } from './oidc.ts';
import { SecondFactors } from './second-factors.ts';
import { SignIn, type SignInDeps } from './sign-in.ts';

/** What routes use of the users module. */
export interface UsersApi {
  readonly users: {
    readonly signIn: SignIn;
    readonly oidc: Oidc;
    readonly secondFactors: SecondFactors;
    list(): readonly User[];
    /** Returns the session that authenticated an actor, if it was one, and how its user signs in. */
    sessionOf(actor: Actor): { readonly id: string; readonly method: 'password' | 'oidc' } | undefined;
    tokensVisibleTo(actor: Actor): readonly ListedAccessToken[];
    invitationsManagedBy(actor: Actor): readonly Invitation[];
    newSecret(): ReturnType<typeof newAccessToken>;
  };
}

/** Sends invitations by e-mail. The `notifications` module provides it. */
export interface InvitationMailer {
  /** Returns why the e-mail was not sent, or undefined if it was. It never throws. */
  mailInvitation(
    invitation: CreatedInvitation,
    request: { readonly email: string; readonly actor: Actor; readonly consoleUrl: string | undefined },
  ): Promise<Message | undefined>;
}

/** Creates the API on this member's copy of the catalog. */
export function createUsersApi(deps: OidcDeps & Omit<SignInDeps, 'oidc' | 'secondFactors'>): UsersApi['users'] {
  const { records, clock } = deps;
  const oidc = new Oidc(deps);
  const secondFactors = new SecondFactors(deps);
  return {
    oidc,
    secondFactors,
    signIn: new SignIn({ ...deps, oidc, secondFactors }),
    list: () => listUsers(records),
    sessionOf(actor) {
      const session = sessionOf(records, actor);
      return session && { id: session.id, method: findUser(records, actor.id)?.oidc ? 'oidc' : 'password' };
    },
    tokensVisibleTo: (actor) => tokensVisibleTo(records, actor, clock.nowMs()),
    invitationsManagedBy: (actor) => invitationsManagedBy(records, actor, clock.nowMs()),
    newSecret: () => newAccessToken(clock.nowMs()),
  };
}
