import Type from 'typebox';
import { DIGEST_LENGTH_MAX, DIGEST_PATTERN, isDigest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { TAG_PATTERN } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Image, ImageDetail, RepositoryName } from '../../../../protocol/schemas/images/image.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import type { RouteContext } from '../../../foundation/http/route-context.ts';
import { flag, force } from '../../../foundation/http/schemas.ts';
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
    handle: (request) => platform.images.images(findRepository(context, request.params.repository).name),
    keyOf: ({ pushedAt, digest }: Image) => `${pushedAt} ${digest}`,
    order: 'descending',
  });

  api.get(`${path}/:reference`, {
    id: 'getImage',
    needs: ['read', 'namespace'],
    params,
    query: {
      locations: flag(
        "Add the hosts that hold the image's manifest, config and layers, and those of its child images.",
      ),
      lineage: flag(
        "Add its bases and derived images. An image derives from another if it adds layers to all of that image's layers.",
      ),
    },
    returns: ImageDetail,
    async handle(request) {
      const { locations, lineage } = request.query;
      const image = find(context, request.params);
      const isVisible = (name: string) => request.may('read', repositoryResource(name));
      return {
        ...image,
        ...(locations === 'true' && { locations: await platform.images.locations(image.repository, image.digest) }),
        ...(lineage === 'true' && { lineage: platform.images.lineage(image, isVisible) }),
      };
    },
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
