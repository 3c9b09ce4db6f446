import type { Digest } from '../../../protocol/digest.ts';
import { upstreamOf } from '../../../protocol/images/image-reference.ts';
import type { Image, ImageLineage, RelatedImage } from '../../../protocol/schemas/images/image.ts';
import { compareText } from '../../foundation/lib/core/order.ts';
import { addedLayers, type LayerChains, layerChainsOf } from './core/lineage.ts';
import { reachedFrom } from './core/sizes.ts';
import type { ImageMetadata } from './image-metadata.ts';

/** Manifests are on disk, so the search stops after this many images. */
const COMPARED_MAX = 2_000;
const RELATED_MAX = 200;

interface LineageSources {
  readonly metadata: ImageMetadata;
  readonly imagesOf: (repository: string) => readonly Image[];
  readonly isVisible: (repository: string) => boolean;
}

/** Finds an image's bases and derived images by comparing layers, so it also covers images that Shoal did not build. */
export function findLineage(image: Image, { metadata, imagesOf, isVisible }: LineageSources): ImageLineage {
  const own = chainsOf(metadata, image);
  const isBase = (name: string) => metadata.settingsOf(name)?.isBase === true;
  const withLayer = (position: number) =>
    own.flatMap((chain) => chain.at(position) ?? []).flatMap((layer) => metadata.candidatesFor(layer));
  // Every related image has the bottom layer, and every derived one the top layer. Search the likely repositories first.
  const candidates = withLayer(0);
  const likelyBases = candidates.filter((name) => isBase(name) || upstreamOf(name) !== undefined);
  const compared = new Set([...likelyBases, ...withLayer(-1), ...candidates])
    .values()
    .filter(isVisible)
    .flatMap(imagesOf)
    .take(COMPARED_MAX)
    .map((other) => ({ other, chains: chainsOf(metadata, other) }))
    .toArray();
  const related = (distanceTo: (chains: LayerChains) => number | undefined): RelatedImage[] =>
    compared
      .flatMap(({ other, chains }) => {
        const added = distanceTo(chains);
        return added === undefined ? [] : [{ ...other, isBase: isBase(other.repository), addedLayers: added }];
      })
      .sort((a, b) => a.addedLayers - b.addedLayers || compareText(b.pushedAt, a.pushedAt));
  const bases = related((chains) => addedLayers(own, chains));
  const derived = related((chains) => addedLayers(chains, own));
  return {
    bases: bases.slice(0, RELATED_MAX),
    derived: derived.slice(0, RELATED_MAX),
    isTruncated: compared.length === COMPARED_MAX || Math.max(bases.length, derived.length) > RELATED_MAX,
  };
}

function chainsOf(metadata: ImageMetadata, { repository, digest }: Image): LayerChains {
  const read = (each: Digest) => metadata.manifest(repository, each);
  const manifest = read(digest);
  return manifest === undefined ? [] : layerChainsOf(reachedFrom(manifest, read));
}
