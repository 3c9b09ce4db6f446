import { ShoalError } from '../../../protocol/errors.ts';
import type { ImageUse } from '../../workloads/runtime/core/image-digests.ts';
import type { StacksDeps } from './deps.ts';
import { chunkRecords } from './records.ts';
import { readChanges } from './stored-changes.ts';

/**
 * Returns the function that lists the images of all retained deploys. A deploy is retained for as long as its change set is stored,
 * which includes one that is running and one that can be retried.
 */
export function retainedImages(deps: StacksDeps): () => Iterable<ImageUse | undefined> {
  /** By `stack/operation`. A change set never changes, and decrypting it is slow. */
  const known = new Map<string, readonly ImageUse[] | undefined>();
  return function* () {
    const names = new Set(deps.catalog.keys(chunkRecords.prefix()).map((key) => key.split('/', 3).slice(1).join('/')));
    for (const name of known.keys()) if (!names.has(name)) known.delete(name);
    for (const name of names) {
      const uses = known.get(name) ?? readImages(deps, name);
      known.set(name, uses);
      yield* uses ?? [undefined];
    }
  };
}

function readImages(deps: StacksDeps, name: string): ImageUse[] | undefined {
  const [stack = '', operationId = ''] = name.split('/');
  try {
    const { document, declared = [], source } = readChanges(deps, stack, operationId);
    const ofApps = [...document.apps, ...declared].flatMap(({ images: { resolvedImage = [], extraImages = {} } }) =>
      [resolvedImage, Object.values(extraImages)].flat(),
    );
    const built = (source?.images ?? []).map(({ image }) => image);
    return [...new Set([...ofApps, ...built])].map((image) => ({ image, resolvedImage: image }));
  } catch (error) {
    if (!(error instanceof ShoalError)) throw error;
    deps.log.warn({ stack, operationId, error }, 'cannot read a deploy, so no pushed image is garbage-collected');
    return undefined;
  }
}
