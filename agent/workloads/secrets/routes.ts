import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { Name } from '../../../protocol/schemas/foundation/common.ts';
import { Secret, SecretChange, SecretUpdate } from '../../../protocol/schemas/workloads/secret.ts';
import { SecretName } from '../../../protocol/schemas/workloads/secret-ref.ts';
import { actorOf, run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import type { SecretsPlatform } from './api.ts';
import { restartApps } from './restart-apps.ts';

const tags = ['secrets'];
const path = '/v1/stacks/:stack/secrets/:secret';
const params = Type.Object({ stack: Name, secret: SecretName });

/** Registers the routes for secrets. No response contains a value. */
export const secretRoutes: Routes<SecretsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/secrets',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listSecrets',
        tags,
        querystring: query({ ...pageQuery, stack: Type.Optional(Name) }),
        response: responses({ 200: pageOf(Secret) }),
      },
    },
    (request) =>
      pageOfItems(
        inReadableStacks(request, platform.secrets.list(request.query.stack)),
        ({ stack, name }) => `${stack}/${name}`,
        request.query,
      ),
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getSecret', tags, params, response: responses({ 200: ref(Secret) }) },
    },
    ({ params: { stack, secret } }) => {
      const found = platform.secrets.list(stack).find(({ name }) => name === secret);
      if (found !== undefined) return found;
      throw new ShoalError('not-found', msg('secrets.not-found', { secret: `${stack}/${secret}` }));
    },
  );

  app.put(
    path,
    {
      config: requires('secret.set', 'stack'),
      schema: {
        operationId: 'setSecret',
        description:
          'Adds a version to a secret, and creates the secret and its stack if needed. Running containers keep their value until they restart.',
        tags,
        params,
        body: ref(SecretChange),
        response: responses({ 200: ref(SecretUpdate), 201: ref(SecretUpdate) }),
      },
    },
    async (request, reply) => {
      const { stack, secret } = request.params;
      const value = sourceOf(request.body);
      const source =
        typeof value === 'number'
          ? { fromVersion: value }
          : { encrypted: platform.secrets.encrypt(stack, secret, value) };
      const { body } = await run(platform, request, reply, { kind: 'secret.set', stack, secret, ...source });
      const changed = body as Secret;
      const restarts = request.body.restart === true && (await restartApps(platform, changed, actorOf(request)));
      return reply.code(changed.version === 1 ? 201 : 200).send({ ...changed, ...(restarts && { restarts }) });
    },
  );

  app.delete(
    path,
    {
      config: requires('secret.delete', 'stack'),
      schema: {
        operationId: 'deleteSecret',
        description: 'Deletes a secret with all its versions. It fails with 409 while an app uses the secret.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'secret.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};

/** Returns the bytes that a request sets, or the number of the version that it reuses. @throws ShoalError invalid-request */
function sourceOf({ value, valueBase64, fromVersion }: SecretChange): Buffer | number {
  const pointer = valueBase64 === undefined ? '/value' : '/valueBase64';
  const invalid = (detail: Message) =>
    new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer, detail }] });
  if ([value, valueBase64, fromVersion].filter((field) => field !== undefined).length !== 1)
    throw invalid(msg('secrets.one-value'));
  if (fromVersion !== undefined) return fromVersion;
  const bytes = valueBase64 === undefined ? Buffer.from(value ?? '') : Buffer.from(valueBase64, 'base64');
  if (bytes.length === 0) throw invalid(msg('secrets.empty'));
  if (bytes.length > limits.secretBytes) throw invalid(msg('secrets.too-large', { max: limits.secretBytes }));
  return bytes;
}
