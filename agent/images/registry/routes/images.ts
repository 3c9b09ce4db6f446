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
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { RouteContext, Routes } from '../../../foundation/http/route-context.ts';
import { force, pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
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
const tags = ['images'];
const path = '/v1/repositories/:repository/images';

export const imageRoutes: Routes<ImagesPlatform> = (app, context) => {
  const { platform } = context;

  app.get(
    path,
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'listImages',
        description:
          'Lists the images of a repository, newest first. Untagged manifests that belong to an index are left out.',
        tags,
        params: inRepository,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(Image) }),
      },
    },
    (request) => {
      const { name } = findRepository(context, request.params.repository);
      const keyOf = ({ pushedAt, digest }: Image) => `${pushedAt} ${digest}`;
      return pageOfItems(platform.images.images(name), keyOf, request.query, 'descending');
    },
  );

  app.get(
    `${path}/:reference`,
    {
      config: requires('read', 'namespace'),
      schema: { operationId: 'getImage', tags, params, response: responses({ 200: ref(ImageDetail) }) },
    },
    (request) => find(context, request.params),
  );

  app.get(
    `${path}/:reference/locations`,
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'listImageLocations',
        description:
          "Lists the hosts that hold an image's manifest, config and layers. For an index, its child images are included.",
        tags,
        params,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(BlobLocation) }),
      },
    },
    async (request) => {
      const { repository, digest } = find(context, request.params);
      const located = await platform.images.locations(repository, digest);
      const order = new Map(located.map((blob, index) => [blob, String(index).padStart(6, '0')]));
      return pageOfItems(located, (blob) => order.get(blob) ?? '', request.query);
    },
  );

  app.get(
    `${path}/:reference/lineage`,
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'getImageLineage',
        description:
          "Returns an image's bases and derived images. An image derives from another if it adds layers to all of that image's layers.",
        tags,
        params,
        response: responses({ 200: ref(ImageLineage) }),
      },
    },
    (request) =>
      platform.images.lineage(find(context, request.params), (name) => request.may('read', repositoryResource(name))),
  );

  app.get(
    '/v1/base-images',
    {
      config: requires('read', 'namespace'),
      schema: {
        operationId: 'listBaseImages',
        description: 'Lists the newest tags of the base repositories that the caller may pull, including public ones.',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(BaseImage) }),
      },
    },
    (request) => pageOfItems(platform.images.baseImages(actorOf(request)), ({ image }) => image, request.query),
  );

  app.delete(
    `${path}/:reference`,
    {
      config: requires('image.delete', 'namespace'),
      schema: {
        operationId: 'deleteImage',
        description:
          'Given a tag, deletes only the tag. The image is garbage-collected once it is unreferenced. Given a digest, deletes the ' +
          'image with its tags, signatures and attestations. This is refused if an app version or an index depends on it, unless ' +
          '`force` is set. An immutable tag and its image are never deleted.',
        tags,
        params,
        querystring: query(force),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      const { repository, reference } = request.params;
      const isForced = request.query.force === 'true';
      const command = isDigest(reference)
        ? ({ kind: 'image.delete', repository, digest: reference, force: isForced } as const)
        : ({ kind: 'image.untag', repository, tag: reference } as const);
      await run(platform, request, reply, command);
      return reply.code(204).removeHeader('etag').send();
    },
  );
};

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
