import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import {
  CodeRequest,
  RecoveryCodes,
  SecondFactorRequest,
  TotpSecret,
} from '../../../../protocol/schemas/foundation/second-factor.ts';
import { UserName } from '../../../../protocol/schemas/tenancy/team.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { defineRoutes } from '../../http/define-routes.ts';
import type { UsersApi } from '../api.ts';
import { newRecoveryCodes } from '../second-factors.ts';

/** Routes that set up, turn off and reset second factors. */
export const secondFactorRoutes = defineRoutes<UsersApi & CatalogApi>('users', (api, { platform }) => {
  const signedIn = (request: FastifyRequest) => {
    const actor = actorOf(request);
    const session = platform.users.sessionOf(actor);
    if (session === undefined) throw new ShoalError('forbidden', msg('users.session-required'));
    if (session.method === 'oidc') throw new ShoalError('conflict', msg('users.factor-at-provider'));
    return { user: actor.id, session: session.id };
  };

  api.post('/v1/me/second-factor/secret', {
    id: 'createTotpSecret',
    needs: ['second-factor.enable', 'self'],
    config: { isNoCommand: true },
    summary: 'Generate a TOTP secret',
    description:
      'Returns a new secret for an authenticator app. It has no effect until you set it up as your second factor.',
    body: NoRequest,
    returns: TotpSecret,
    handle(request, reply) {
      reply.header('cache-control', 'no-store');
      return platform.users.secondFactors.newSecret(signedIn(request).user);
    },
  });

  api.put('/v1/me/second-factor', {
    id: 'enableSecondFactor',
    needs: ['second-factor.enable', 'self'],
    summary: 'Set up a second factor',
    description: 'Makes a TOTP secret your second factor, ends your other sessions, and returns your recovery codes.',
    body: SecondFactorRequest,
    example: { password: 'YOUR_PASSWORD', secret: 'X'.repeat(32), code: '123456' },
    returns: RecoveryCodes,
    async handle(request, reply) {
      const { user, session } = signedIn(request);
      const { password, secret, code } = request.body;
      await platform.users.signIn.confirmPassword(user, password, request.ip);
      const { command, recoveryCodes } = await platform.users.secondFactors.prepare(user, session, secret, code);
      await run(platform, request, reply, command);
      return reply.header('cache-control', 'no-store').send({ recoveryCodes });
    },
  });

  api.put('/v1/me/second-factor/recovery-codes', {
    id: 'renewRecoveryCodes',
    needs: ['second-factor.renew-codes', 'self'],
    summary: 'Replace your recovery codes',
    description: 'Returns new recovery codes. The earlier ones stop working.',
    body: CodeRequest,
    example: { code: '123456' },
    returns: RecoveryCodes,
    async handle(request, reply) {
      const ids = await platform.users.secondFactors.spend(signedIn(request).user, request.body.code);
      const { recoveryCodes, recoveryHashes } = newRecoveryCodes(ids.userId);
      await run(platform, request, reply, { kind: 'second-factor.renew-codes', ...ids, recoveryHashes });
      return reply.header('cache-control', 'no-store').send({ recoveryCodes });
    },
  });

  api.post('/v1/me/second-factor/disable', {
    id: 'disableSecondFactor',
    needs: ['second-factor.disable', 'self'],
    config: { isNoCommand: true },
    summary: 'Turn off your second factor',
    description: 'Deletes your second factor. If the mesh requires one, you must then set up another.',
    body: CodeRequest,
    example: { code: '123456' },
    async handle(request, reply) {
      const ids = await platform.users.secondFactors.spend(signedIn(request).user, request.body.code);
      await run(platform, request, reply, { kind: 'second-factor.disable', ...ids });
    },
  });

  api.delete('/v1/users/:user/second-factor', {
    id: 'resetSecondFactor',
    needs: ['second-factor.reset', 'mesh'],
    summary: "Reset a user's second factor",
    description: "Deletes a user's second factor and recovery codes, and ends their sessions.",
    params: Type.Object({ user: UserName }),
    async handle(request, reply) {
      const owner = platform.users.secondFactors.ownerOf(request.params.user);
      await run(platform, request, reply, { kind: 'second-factor.reset', ...owner });
    },
  });
});
