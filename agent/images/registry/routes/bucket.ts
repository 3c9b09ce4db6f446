import { BucketRequest, BucketStatus } from '../../../../protocol/schemas/images/registry-storage.ts';
import { run } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { ref, responses } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';

const common = { tags: ['images'], response: responses({ 200: ref(BucketStatus) }) };

/** Routes for the bucket behind the registry. The secret key can be set but is never returned. */
export const bucketRoutes: Routes<ImagesPlatform> = (app, { platform }) => {
  app.get(
    '/v1/image-bucket',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'getImageBucket',
        description:
          'Returns the bucket that stores pushed images, its backlog and its problems. This member checks that it responds.',
        ...common,
      },
    },
    () => platform.imageBucket.status(),
  );

  app.put(
    '/v1/image-bucket',
    {
      config: requires('bucket.set', 'mesh'),
      schema: {
        operationId: 'setImageBucket',
        description:
          'Checks the key, and then stores all pushed images in the bucket too. The blobs of another bucket are copied to this one.',
        body: ref(BucketRequest),
        ...common,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, await platform.imageBucket.prepare(request.body, request.signal));
      return platform.imageBucket.status();
    },
  );

  app.delete(
    '/v1/image-bucket',
    {
      config: requires('bucket.retire', 'mesh'),
      schema: {
        operationId: 'retireImageBucket',
        description:
          'Turns the bucket off. It stays in `previous` until the hosts have all its blobs again. No object is deleted.',
        ...common,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'bucket.retire' });
      return platform.imageBucket.status();
    },
  );

  app.delete(
    '/v1/image-bucket/previous',
    {
      config: requires('bucket.forget', 'mesh'),
      schema: {
        operationId: 'forgetImageBuckets',
        description: 'Stops reading the previous buckets. Images that only they have can no longer be pulled.',
        ...common,
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'bucket.forget' });
      return platform.imageBucket.status();
    },
  );
};
