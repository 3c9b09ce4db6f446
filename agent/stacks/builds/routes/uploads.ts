import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { BuildContext, BuildUploadRequest } from '../../../../protocol/schemas/stacks/build-context.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { untilClosed, uploadOf } from '../../../foundation/http/upload.ts';
import type { BuildsPlatform } from '../api.ts';

const params = Type.Object({ stack: Name });

export const uploadRoutes = defineRoutes<BuildsPlatform>('builds', (api, { platform }) => {
  api.post('/v1/stacks/:stack/build-contexts', {
    id: 'uploadBuildContext',
    needs: ['build.upload', 'stack'],
    config: { isNoCommand: true, isUpload: true },
    description:
      'Stores the request body, a .tar.gz file sent as `application/gzip`, for `buildUpload`. The client applies `.dockerignore`.',
    params,
    returns: { 201: BuildContext },
    async handle(request, reply) {
      const ticket = await platform.buildContexts.add(
        request.params.stack,
        uploadOf(request, reply),
        untilClosed(reply),
        request.tenant(),
      );
      return reply.code(201).send({ ticket });
    },
  });

  api.post('/v1/stacks/:stack/builds', {
    id: 'buildUpload',
    needs: ['build.upload', 'stack'],
    summary: 'Build an image from an uploaded context',
    description:
      'Queues a build of an uploaded context, and creates the stack if needed. `recipe.context` has no effect.',
    params,
    body: BuildUploadRequest,
    example: { ticket: 'TICKET', recipe: { type: 'dockerfile' }, repository: 'shop/web', tag: '1' },
    returns: { 201: Build },
    async handle(request, reply) {
      const { stack } = request.params;
      const { ticket, secrets, ...settings } = request.body;
      const blob = platform.buildContexts.redeem(stack, ticket);
      const sources = platform.builds.secretSources(stack, secrets);
      const command = { kind: 'build.upload', stack, ...settings, ...sources, ...blob } as const;
      // The hash of a request is stored, so it leaves out the secrets.
      const { body } = await run(platform, request, reply, command, { ticket, ...settings });
      return reply.code(201).send(body as Build);
    },
  });
});
