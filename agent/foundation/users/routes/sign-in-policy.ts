import { SignInPolicy, SignInPolicyUpdate } from '../../../../protocol/schemas/foundation/second-factor.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { UsersApi } from '../api.ts';

/** Routes for what the mesh requires of users who sign in. */
export const signInPolicyRoutes = defineRoutes<UsersApi & CatalogApi>('users', (api, { platform }) => {
  api.get('/v1/sign-in-policy', {
    id: 'getSignInPolicy',
    needs: ['read', 'mesh'],
    summary: 'Get the sign-in policy',
    description: 'Returns whether a second factor is required, and how often single sign-on users must sign in.',
    returns: SignInPolicy,
    handle: () => platform.users.signInPolicy(),
  });

  api.patch('/v1/sign-in-policy', {
    id: 'updateSignInPolicy',
    needs: ['sign-in-policy.set', 'mesh'],
    summary: 'Change the sign-in policy',
    description:
      'Changes the policy, also for existing sessions. A user who lacks a required second factor can still sign in to set it up.',
    body: SignInPolicyUpdate,
    example: { isSecondFactorRequired: true },
    returns: SignInPolicy,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'sign-in-policy.set', ...request.body });
      return platform.users.signInPolicy();
    },
  });
});
