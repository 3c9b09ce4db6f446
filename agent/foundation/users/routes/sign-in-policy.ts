import { SignInPolicy, SignInPolicyUpdate } from '../../../../protocol/schemas/foundation/second-factor.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { run } from '../../http/command.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import type { UsersApi } from '../api.ts';

const tags = ['users'];

/** Routes for what the mesh requires of users who sign in. */
export const signInPolicyRoutes: Routes<UsersApi & CatalogApi> = (app, { platform }) => {
  app.get(
    '/v1/sign-in-policy',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getSignInPolicy',
        summary: 'Get the sign-in policy',
        description: 'Returns whether a second factor is required, and how often single sign-on users must sign in.',
        tags,
        response: responses({ 200: ref(SignInPolicy) }),
      },
    },
    () => platform.users.signInPolicy(),
  );

  app.patch(
    '/v1/sign-in-policy',
    {
      config: requires('sign-in-policy.set', 'mesh'),
      schema: {
        operationId: 'updateSignInPolicy',
        summary: 'Change the sign-in policy',
        description:
          'Changes the policy, also for existing sessions. A user who lacks a required second factor can still sign in to set it up.',
        tags,
        body: ref(SignInPolicyUpdate),
        response: responses({ 200: ref(SignInPolicy) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'sign-in-policy.set', ...request.body });
      return platform.users.signInPolicy();
    },
  );
};
