import Type from 'typebox';
import { DIGEST_LENGTH_MAX, DIGEST_PATTERN, isDigest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { TAG_PATTERN } from '../../../../protocol/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  BaseImage,
  BlobLocation,
  Image,
  ImageDetail,
  ImageLineage,
  RepositoryName,
} from '../../../../protocol/schemas/images/image.ts';
import { actorOf, run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { positionKey } from '../../../foundation/http/pages.ts';
import type { RouteContext } from '../../../foundation/http/route-context.ts';
import { force } from '../../../foundation/http/schemas.ts';
import type { ImagesPlatform } from '../api.ts';
import { repositoryResource } from '../core/image-access.ts';
import { findRepository } from './repositories.ts';

const inRepository = Type.Object({ repository: RepositoryName });
const params = Type.Object({
  ...inRepository.properties,
  reference: Type.String({
    pattern: `${TAG_PATTERN}|${DIGEST_PATTERN}`,
    maxLength: DIGEST_LENGTH_MAX,
    description: 'A tag or a digest.',
  }),
});
const path = '/v1/repositories/:repository/images';

export const imageRoutes = defineRoutes<ImagesPlatform>('images', (api, context) => {
  const { platform } = context;

  api.list(path, {
    id: 'listImages',
    needs: ['read', 'namespace'],
    description:
      'Lists the images of a repository, newest first. Untagged manifests that belong to an index are left out.',
    params: inRepository,
    item: Image,
    handle(request) {
      const { name } = findRepository(context, request.params.repository);
      return platform.images.images(name);
    },
    keyOf: ({ pushedAt, digest }: Image) => `${pushedAt} ${digest}`,
    order: 'descending',
  });

  api.get(`${path}/:reference`, {
    id: 'getImage',
    needs: ['read', 'namespace'],
    params,
    returns: ImageDetail,
    handle: (request) => find(context, request.params),
  });

  api.list(`${path}/:reference/locations`, {
    id: 'listImageLocations',
    needs: ['read', 'namespace'],
    description:
      "Lists the hosts that hold an image's manifest, config and layers. For an index, its child images are included.",
    params,
    item: BlobLocation,
    async handle(request) {
      const { repository, digest } = find(context, request.params);
      return await platform.images.locations(repository, digest);
    },
    keyOf: (_blob, index) => positionKey(index),
  });

  api.get(`${path}/:reference/lineage`, {
    id: 'getImageLineage',
    needs: ['read', 'namespace'],
    description:
      "Returns an image's bases and derived images. An image derives from another if it adds layers to all of that image's layers.",
    params,
    returns: ImageLineage,
    handle: (request) =>
      platform.images.lineage(find(context, request.params), (name) => request.may('read', repositoryResource(name))),
  });

  api.list('/v1/base-images', {
    id: 'listBaseImages',
    needs: ['read', 'namespace'],
    description: 'Lists the newest tags of the base repositories that the caller may pull, including public ones.',
    item: BaseImage,
    handle: (request) => platform.images.baseImages(actorOf(request)),
    keyOf: ({ image }) => image,
  });

  api.delete(`${path}/:reference`, {
    id: 'deleteImage',
    needs: ['image.delete', 'namespace'],
    description:
      'Given a tag, deletes only the tag. The image is garbage-collected once it is unreferenced. Given a digest, deletes the ' +
      'image with its tags, signatures and attestations. This is refused if an app version or an index depends on it, unless ' +
      '`force` is set. An immutable tag and its image are never deleted.',
    params,
    query: force,
    async handle(request, reply) {
      const { repository, reference } = request.params;
      const isForced = request.query.force === 'true';
      const command = isDigest(reference)
        ? ({ kind: 'image.delete', repository, digest: reference, force: isForced } as const)
        : ({ kind: 'image.untag', repository, tag: reference } as const);
      await run(platform, request, reply, command);
    },
  });
});

interface Named {
  readonly repository: string;
  readonly reference: string;
}

function find({ platform }: RouteContext<ImagesPlatform>, { repository, reference }: Named): ImageDetail {
  const image = platform.images.image(repository, reference);
  if (image !== undefined) return image;
  throw new ShoalError(
    'not-found',
    msg('images.image-not-found', { image: `${repository}${isDigest(reference) ? '@' : ':'}${reference}` }),
  );
}
