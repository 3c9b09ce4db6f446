import { hashedName, projectNameOf } from '../../../protocol/compose/mapping/names.ts';
import { isRepository } from '../../../protocol/images/image-reference.ts';
import type { AdoptionRequest } from '../../../protocol/schemas/fleet/adoption.ts';
import type { Session } from '../session.ts';
import { pushLocalImage } from '../stack/build-locally.ts';
import type { ProjectPlan } from './plan-project.ts';

/** Pushes the images that only this host has, and returns the parts of the request that name them. */
export async function pushImages(
  session: Session,
  { stack, request, imageIds, source }: ProjectPlan,
  missing: readonly string[],
  socket: string,
): Promise<Pick<AdoptionRequest, 'compose' | 'images'>> {
  const { id: stackId } = await (await session.api()).call('getStackId', { params: { stack } });
  const push = (key: string, repository: string) =>
    pushLocalImage(session, imageIds.get(key) ?? '', `${repository}:adopted`, socket);
  const repositoryOf = (name: string) =>
    `${projectNameOf(stackId)}/${isRepository(`stack/${name}`) ? name : hashedName(name)}`;
  const built = [];
  for (const { service } of source.loaded.builds) {
    const repository = repositoryOf(service);
    built.push({ service, image: `${repository}@${await push(service, repository)}` });
  }
  const images = [];
  for (const image of request.images) {
    const key = `${image.app}/${image.container}`;
    const repository = repositoryOf(image.container === 'main' ? image.app : image.container);
    images.push(missing.includes(image.name) ? { ...image, repository, digest: await push(key, repository) } : image);
  }
  return { compose: { ...request.compose, images: built }, images };
}
