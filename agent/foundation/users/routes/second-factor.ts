import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { NoRequest } from '../../../../protocol/schemas/foundation/request.ts';
import {
  CodeRequest,
  RecoveryCodes,
  SecondFactorRequest,
  SecondFactorStatus,
  TotpSecret,
} from '../../../../protocol/schemas/foundation/second-factor.ts';
import { UserName } from '../../../../protocol/schemas/tenancy/team.ts';
import type { CatalogApi } from '../../catalog/api.ts';
import { actorOf, run } from '../../http/command.ts';
import { requires } from '../../http/permission.ts';
import type { Routes } from '../../http/route-context.ts';
import { ref, responses } from '../../http/schemas.ts';
import type { UsersApi } from '../api.ts';
import { newRecoveryCodes } from '../second-factors.ts';

const tags = ['users'];

/** Routes that set up, turn off and reset second factors. */
export const secondFactorRoutes: Routes<UsersApi & CatalogApi> = (app, { platform }) => {
  const signedIn = (request: FastifyRequest) => {
    const actor = actorOf(request);
    const session = platform.users.sessionOf(actor);
    if (session === undefined) throw new ShoalError('forbidden', msg('users.session-required'));
    if (session.method === 'oidc') throw new ShoalError('conflict', msg('users.factor-at-provider'));
    return { user: actor.id, session: session.id };
  };

  app.get(
    '/v1/me/second-factor',
    {
      config: requires('read', 'self'),
      schema: {
        operationId: 'getSecondFactor',
        summary: 'Get your second factor',
        description: 'Returns whether you have a second factor, and how many recovery codes are left.',
        tags,
        response: responses({ 200: ref(SecondFactorStatus) }),
      },
    },
    (request) => platform.users.secondFactors.status(signedIn(request).user),
  );

  app.post(
    '/v1/me/second-factor/secret',
    {
      config: { ...requires('second-factor.enable', 'self'), isNoCommand: true },
      schema: {
        operationId: 'createTotpSecret',
        summary: 'Generate a TOTP secret',
        description:
          'Returns a new secret for an authenticator app. It has no effect until you set it up as your second factor.',
        tags,
        body: ref(NoRequest),
        response: responses({ 200: ref(TotpSecret) }),
      },
    },
    (request, reply) => {
      reply.header('cache-control', 'no-store');
      return platform.users.secondFactors.newSecret(signedIn(request).user);
    },
  );

  app.put(
    '/v1/me/second-factor',
    {
      config: requires('second-factor.enable', 'self'),
      schema: {
        operationId: 'enableSecondFactor',
        summary: 'Set up a second factor',
        description:
          'Makes a TOTP secret your second factor, ends your other sessions, and returns your recovery codes.',
        tags,
        body: ref(SecondFactorRequest),
        response: responses({ 200: ref(RecoveryCodes) }),
      },
    },
    async (request, reply) => {
      const { user, session } = signedIn(request);
      const { password, secret, code } = request.body;
      await platform.users.signIn.confirmPassword(user, password, request.ip);
      const { command, recoveryCodes } = await platform.users.secondFactors.prepare(user, session, secret, code);
      await run(platform, request, reply, command);
      return reply.header('cache-control', 'no-store').send({ recoveryCodes });
    },
  );

  app.put(
    '/v1/me/second-factor/recovery-codes',
    {
      config: requires('second-factor.renew-codes', 'self'),
      schema: {
        operationId: 'renewRecoveryCodes',
        summary: 'Replace your recovery codes',
        description: 'Returns new recovery codes. The earlier ones stop working.',
        tags,
        body: ref(CodeRequest),
        response: responses({ 200: ref(RecoveryCodes) }),
      },
    },
    async (request, reply) => {
      const ids = await platform.users.secondFactors.spend(signedIn(request).user, request.body.code);
      const { recoveryCodes, recoveryHashes } = newRecoveryCodes(ids.userId);
      await run(platform, request, reply, { kind: 'second-factor.renew-codes', ...ids, recoveryHashes });
      return reply.header('cache-control', 'no-store').send({ recoveryCodes });
    },
  );

  app.post(
    '/v1/me/second-factor/disable',
    {
      config: { ...requires('second-factor.disable', 'self'), isNoCommand: true },
      schema: {
        operationId: 'disableSecondFactor',
        summary: 'Turn off your second factor',
        description: 'Deletes your second factor. If the mesh requires one, you must then set up another.',
        tags,
        body: ref(CodeRequest),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const ids = await platform.users.secondFactors.spend(signedIn(request).user, request.body.code);
      await run(platform, request, reply, { kind: 'second-factor.disable', ...ids });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.delete(
    '/v1/users/:user/second-factor',
    {
      config: requires('second-factor.reset', 'mesh'),
      schema: {
        operationId: 'resetSecondFactor',
        summary: "Reset a user's second factor",
        description: "Deletes a user's second factor and recovery codes, and ends their sessions.",
        tags,
        params: Type.Object({ user: UserName }),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const owner = platform.users.secondFactors.ownerOf(request.params.user);
      await run(platform, request, reply, { kind: 'second-factor.reset', ...owner });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
