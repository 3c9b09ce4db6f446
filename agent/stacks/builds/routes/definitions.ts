import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Build, StartBuildRequest } from '../../../../protocol/schemas/stacks/build.ts';
import { BuildDefinition, BuildDefinitionSpec } from '../../../../protocol/schemas/stacks/build-definition.ts';
import { DetectBuildRequest, Detection } from '../../../../protocol/schemas/stacks/build-detection.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { BuildsPlatform } from '../api.ts';
import { definitionNotFound } from '../core/queue.ts';

const path = '/v1/stacks/:stack/build-definitions/:definition';
const params = Type.Object({ stack: Name, definition: Name });

export const definitionRoutes = defineRoutes<BuildsPlatform>('builds', (api, { platform }) => {
  api.list('/v1/build-definitions', {
    id: 'listBuildDefinitions',
    needs: ['read', 'stack'],
    query: { stack: Type.Optional(Name) },
    item: BuildDefinition,
    handle(request) {
      const all = platform.builds.definitions(request.query.stack).map(({ item }) => item);
      return inReadableStacks(request, all);
    },
    keyOf: ({ stack, name }) => `${stack}/${name}`,
  });

  api.put(path, {
    id: 'putBuildDefinition',
    needs: ['build-definition.put', 'stack'],
    description:
      'Creates or replaces a definition, and creates its stack if needed. Polling begins with its first build, or at once if it has an interval. For a `deploy-key` login without ' +
      'a secret, Shoal generates a key once and returns its public half in `spec.git.auth.publicKey`.',
    params,
    body: BuildDefinitionSpec,
    example: {
      git: { url: 'https://git.example.com/shop.git', branch: 'main' },
      recipe: { type: 'dockerfile' },
      repository: 'shop/web',
      deploy: { app: 'web' },
    },
    returns: { 200: BuildDefinition, 201: BuildDefinition },
    async handle(request, reply) {
      const { stack, definition: name } = request.params;
      const command = { kind: 'build-definition.put', stack, name, spec: request.body } as const;
      const { body, isNew } = await run(platform, request, reply, command);
      return reply.code(isNew ? 201 : 200).send(body as BuildDefinition);
    },
  });

  api.delete(path, {
    id: 'deleteBuildDefinition',
    needs: ['build-definition.delete', 'stack'],
    description: 'Deletes a definition with its builds, logs and generated key. Running builds stop. Images are kept.',
    params,
    async handle(request, reply) {
      const { stack, definition: name } = request.params;
      await run(platform, request, reply, { kind: 'build-definition.delete', stack, name });
    },
  });

  api.post('/v1/stacks/:stack/build-detections', {
    id: 'detectBuild',
    needs: ['build-definition.put', 'stack'],
    description: 'Returns the Dockerfile that a build of a repository would generate. It stores and builds nothing.',
    params: Type.Object({ stack: Name }),
    body: DetectBuildRequest,
    example: { git: { url: 'https://git.example.com/shop/web.git' }, recipe: { type: 'detect' } },
    returns: Detection,
    handle: (request) => platform.builds.detect(request.params.stack, request.body, actorOf(request), request.signal),
  });

  api.post(`${path}/builds`, {
    id: 'startBuild',
    needs: ['build.start', 'stack'],
    description:
      'Queues a build of the current commit of a branch or tag. It supersedes a queued build of the same ref. If no input has changed, the build keeps the last image.',
    params,
    body: StartBuildRequest,
    example: { ref: 'main' },
    returns: { 201: Build },
    async handle(request, reply) {
      const { stack, definition: name } = request.params;
      const definition = platform.builds.definitions(stack).find(({ item }) => item.name === name)?.item;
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
  });
});
