import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Build, StartBuildRequest } from '../../../../protocol/schemas/stacks/build.ts';
import { BuildDefinition, BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { DetectBuildRequest, Detection } from '../../../../protocol/schemas/stacks/build-detection.ts';
import { actorOf, run, sendItem } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { BuildsPlatform } from '../api.ts';
import { definitionNotFound } from '../core/queue.ts';

const tags = ['builds'];
const path = '/v1/stacks/:stack/build-definitions/:definition';
const params = Type.Object({ stack: Name, definition: Name });

export const definitionRoutes: Routes<BuildsPlatform> = (app, { platform }) => {
  const find = ({ stack, definition }: Type.Static<typeof params>) =>
    platform.builds.definitions(stack).find(({ item }) => item.name === definition);

  app.get(
    '/v1/build-definitions',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listBuildDefinitions',
        tags,
        querystring: query({ ...pageQuery, stack: Type.Optional(Name) }),
        response: responses({ 200: pageOf(BuildDefinition) }),
      },
    },
    (request) => {
      const all = platform.builds.definitions(request.query.stack).map(({ item }) => item);
      return pageOfItems(inReadableStacks(request, all), ({ stack, name }) => `${stack}/${name}`, request.query);
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getBuildDefinition', tags, params, response: responses({ 200: ref(BuildDefinition) }) },
    },
    (request, reply) => sendItem(reply, find(request.params), definitionNotFound(request.params)),
  );

  app.put(
    path,
    {
      config: requires('build-definition.put', 'stack'),
      schema: {
        operationId: 'putBuildDefinition',
        description:
          'Creates or replaces a definition, and creates its stack if needed. It starts no build. For a `deploy-key` login without ' +
          'a secret, Shoal generates a key once and returns its public half in `spec.git.auth.publicKey`.',
        tags,
        params,
        body: ref(BuildDefinitionSpec),
        response: responses({ 200: ref(BuildDefinition), 201: ref(BuildDefinition) }),
      },
    },
    async (request, reply) => {
      const { stack, definition: name } = request.params;
      const command = { kind: 'build-definition.put', stack, name, spec: request.body } as const;
      const { body, isNew } = await run(platform, request, reply, command);
      return reply.code(isNew ? 201 : 200).send(body as BuildDefinition);
    },
  );

  app.delete(
    path,
    {
      config: requires('build-definition.delete', 'stack'),
      schema: {
        operationId: 'deleteBuildDefinition',
        description:
          'Deletes a definition with its builds, logs and generated key. Running builds stop. Images are kept.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { stack, definition: name } = request.params;
      await run(platform, request, reply, { kind: 'build-definition.delete', stack, name });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/stacks/:stack/build-detections',
    {
      config: requires('build-definition.put', 'stack'),
      schema: {
        operationId: 'detectBuild',
        description:
          'Returns the Dockerfile that a build of a repository would generate. It stores and builds nothing.',
        tags,
        params: Type.Object({ stack: Name }),
        body: ref(DetectBuildRequest),
        response: responses({ 200: ref(Detection) }),
      },
    },
    (request) => platform.builds.detect(request.params.stack, request.body, actorOf(request), request.signal),
  );

  app.post(
    `${path}/builds`,
    {
      config: requires('build.start', 'stack'),
      schema: {
        operationId: 'startBuild',
        description:
          'Queues a build of the current commit of a branch or tag. It supersedes a queued build of the same ref. If no input has changed, the build keeps the last image.',
        tags,
        params,
        body: ref(StartBuildRequest),
        response: responses({ 201: ref(Build) }),
      },
    },
    async (request, reply) => {
      const definition = find(request.params)?.item;
      if (definition === undefined) throw new ShoalError('not-found', definitionNotFound(request.params));
      const signal = AbortSignal.any([request.signal, deadlineAfter(limits.apiCommandMs)]);
      const head = await platform.builds.resolveRef(definition, request.body.ref, signal);
      const command = {
        kind: 'build.start',
        ...request.params,
        ...head,
        trigger: 'manual',
        ...(request.body.noCache && { noCache: true }),
      } as const;
      const { body } = await run(platform, request, reply, command);
      return reply.code(201).send(body as Build);
    },
  );
};
