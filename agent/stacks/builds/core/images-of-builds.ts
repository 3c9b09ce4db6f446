import { resolvedImage } from '../../../../protocol/images/image-reference.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import type { ImageUse } from '../../../workloads/runtime/core/image-digests.ts';
import { pushRecords } from '../../deploys/git-records.ts';
import { buildRecords } from '../records.ts';

/** Lists the images that retained builds use: their bases, and what a stack has built for itself and may yet deploy or reuse. */
export function imagesOfBuilds(view: CatalogView): ImageUse[] {
  const ofBuilds = view.list(buildRecords.prefix()).flatMap(({ value: { stack, definition, repository, result } }) => {
    if (result === undefined) return [];
    if (definition !== undefined) return result.baseImages;
    // The record of a removed stack, and with it its builds, can stay for the sake of its volumes.
    if (deployStateOf(view, stack)?.isRemoved) return [];
    return [...result.baseImages, { image: resolvedImage(repository, result.digest) }];
  });
  // A push can wait for a member for longer than its builds are retained.
  const ofPushes = view.list(pushRecords.prefix()).flatMap(({ value }) => value.work?.builds ?? []);
  return [...ofBuilds, ...ofPushes.flatMap(({ image }) => image ?? [])];
}
