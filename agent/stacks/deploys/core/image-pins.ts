import { extrasOf, MAIN, mapExtras, pinnedImageOf } from '../../../../protocol/extra-containers.ts';
import { parseImageReference } from '../../../../protocol/image-reference.ts';
import type { StackService } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { Version, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';

/** The image of one container. `digest` is absent if the image exists only in Docker engines. */
export interface ContainerImage {
  readonly service: string;
  readonly container: string;
  readonly image: string;
  readonly digest: string | undefined;
}

/** An image that is deployed in place of `inFile`, for as long as the files name that. */
export type ImagePin = ContainerImage & { readonly inFile: string };

type Pinned = Pick<Version, 'resolvedImage' | 'extraImages'> & { readonly spec: Version['spec'] | VersionSpec };

export const containerImagesOf = (service: string, version: Pinned): ContainerImage[] =>
  [{ name: MAIN, image: version.spec.image }, ...extrasOf<{ name: string; image: string }>(version.spec)].map(
    ({ name, image }) => ({
      service,
      container: name,
      image,
      digest: (name === MAIN ? version.resolvedImage : pinnedImageOf(version, name))?.split('@')[1],
    }),
  );

/** Pins the containers of some services to the images that have the same service and container. */
export const pinsOf = (
  services: readonly Pick<StackService, 'name' | 'spec'>[],
  images: readonly ContainerImage[],
): ImagePin[] =>
  services
    .flatMap(({ name, spec }) => containerImagesOf(name, { spec }))
    .flatMap(({ service, container, image: inFile }) =>
      images.flatMap((each) => (each.service === service && each.container === container ? { ...each, inFile } : [])),
    );

/**
 * Gives a service its pinned images, or returns undefined if it has none. `lookup` names each new image by its digest, so that it is
 * authorized and resolved like any other. The spec keeps the tag, so that a container with the same image is not replaced.
 */
export function applyPins(declared: StackService, pins: readonly ImagePin[], deployed: Version | undefined) {
  const { name, spec } = declared;
  const pinOf = (container: string, image: string) =>
    pins.find((pin) => pin.service === name && pin.container === container && pin.inFile === image);
  if (!containerImagesOf(name, { spec }).some(({ container, image }) => pinOf(container, image))) return undefined;
  const withImages = (select: (pin: ImagePin) => string): VersionSpec => {
    const imageOf = (container: string, image: string) => {
      const pin = pinOf(container, image);
      return pin ? select(pin) : image;
    };
    return {
      ...spec,
      image: imageOf(MAIN, spec.image),
      ...mapExtras(spec, (extra) => ({ ...extra, image: imageOf(extra.name, extra.image) })),
    };
  };
  const running = deployed ? containerImagesOf(name, deployed) : [];
  const lookup = withImages(({ container, image, digest }) =>
    digest === undefined ||
    running.some((each) => each.container === container && each.image === image && each.digest === digest)
      ? image
      : `${parseImageReference(image)?.name}@${digest}`,
  );
  const pinned = withImages(({ image }) => image);
  return {
    lookup,
    service: { ...declared, spec: pinned, ...(pinned.image !== spec.image && { imageInFile: spec.image }) },
  };
}
