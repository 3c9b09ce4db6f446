import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Build } from '../../../../protocol/schemas/stacks/build.ts';
import { BuildContext, BuildUploadRequest } from '../../../../protocol/schemas/stacks/build-context.ts';
import { run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import { untilClosed, uploadOf } from '../../../foundation/http/upload.ts';
import type { BuildsPlatform } from '../api.ts';

const tags = ['builds'];
const params = Type.Object({ stack: Name });

export const uploadRoutes: Routes<BuildsPlatform> = (app, { platform }) => {
  app.post(
    '/v1/stacks/:stack/build-contexts',
    {
      config: { ...requires('build.upload', 'stack'), isNoCommand: true, isUpload: true },
      schema: {
        operationId: 'uploadBuildContext',
        description:
          'Stores the request body, a .tar.gz file sent as `application/gzip`, for `buildUpload`. The client applies `.dockerignore`.',
        tags,
        params,
        response: responses({ 201: ref(BuildContext) }),
      },
    },
    async (request, reply) => {
      const ticket = await platform.buildContexts.add(
        request.params.stack,
        uploadOf(request, reply),
        untilClosed(reply),
        request.tenant(),
      );
      return reply.code(201).send({ ticket });
    },
  );

  app.post(
    '/v1/stacks/:stack/builds',
    {
      config: requires('build.upload', 'stack'),
      schema: {
        operationId: 'buildUpload',
        summary: 'Build an image from an uploaded context',
        description:
          'Queues a build of an uploaded context, and creates the stack if needed. `recipe.context` has no effect.',
        tags,
        params,
        body: ref(BuildUploadRequest),
        response: responses({ 201: ref(Build) }),
      },
    },
    async (request, reply) => {
      const { stack } = request.params;
      const { ticket, ...settings } = request.body;
      const blob = platform.buildContexts.redeem(stack, ticket);
      const { body } = await run(platform, request, reply, { kind: 'build.upload', stack, ...settings, ...blob });
      return reply.code(201).send(body as Build);
    },
  );
};
