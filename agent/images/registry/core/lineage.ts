import type { Digest } from '../../../../protocol/digest.ts';
import type { ManifestRecord } from '../../../../protocol/schemas/images/image.ts';
import { isImageConfig } from './media-types.ts';

/** The layers of an image, bottom first, with one list for each platform. */
export type LayerChains = readonly (readonly Digest[])[];

/** Returns the layers of an image's manifests. Indexes and artifacts have none. */
export const layerChainsOf = (manifests: readonly ManifestRecord[]): LayerChains =>
  manifests
    .filter(({ config, layers }) => config !== undefined && isImageConfig(config.mediaType) && layers.length > 0)
    .map(({ layers }) => layers.map(({ digest }) => digest));

/** Returns how many layers an image adds on top of all layers of `base`, or undefined if it does not derive from it. */
export function addedLayers(image: LayerChains, base: LayerChains): number | undefined {
  for (const layers of image) {
    const below = base.find(
      (chain) => chain.length < layers.length && chain.every((digest, index) => digest === layers[index]),
    );
    if (below !== undefined) return layers.length - below.length;
  }
  return undefined;
}
